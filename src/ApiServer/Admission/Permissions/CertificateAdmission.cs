using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.Credentials;

namespace Keelson.ApiServer.Admission.Permissions;

/// <summary>
/// Approving or signing a CSR needs that permission for its signer, and nobody may request a client certificate for
/// system:masters (kubernetes, plugin/pkg/admission/certificates: approval, signing and subjectrestriction).
/// </summary>
internal sealed class CertificateAdmission(Authorizer authorizer, AdmissionOptions options) : IAdmissionPlugin
{
    private const string ClientSigner = "kubernetes.io/kube-apiserver-client";

    public async ValueTask<StatusError?> ValidateAsync(AdmissionRequest request)
    {
        if (request.IsDelete || request.Value is not CertificateSigningRequest value)
        {
            return null;
        }

        string? error = (request.Before, request.Write.Subresource) switch
        {
            (null, _) when value.Spec.SignerName == ClientSigner && options.Runs("CertificateSubjectRestriction") =>
                FindError(SigningRequest.Read(value.Spec.Request)),
            (CertificateSigningRequest before, "approval") when options.Runs("CertificateApproval") =>
                await AuthorizeAsync(request.Write, "approve", before),
            (CertificateSigningRequest before, "status")
                when options.Runs("CertificateSigning") && !value.Status.DeepEquals(before.Status) =>
                await AuthorizeAsync(request.Write, "sign", before),
            _ => null,
        };
        return error is null ? null : request.Forbid(error);
    }

    private static string? FindError(SigningRequest? request) =>
        request is null ? "failed to parse CSR: spec.request is not a PEM-encoded certificate request"
        : request.Organizations.Contains(UserInfo.Masters)
            ? $"use of {ClientSigner} signer with {UserInfo.Masters} group is not allowed"
        : null;

    /// <summary>A right for "example.com/*" is one for all signers of that domain.</summary>
    private async ValueTask<string?> AuthorizeAsync(WriteRequest write, string verb, CertificateSigningRequest request)
    {
        string signer = request.Spec.SignerName;
        var attributes = new AccessRequest(write.User, verb)
        {
            IsResource = true,
            Group = request.Kind.Group,
            Resource = "signers",
            Name = signer,
        };
        AccessRequest forDomain = attributes with { Name = $"{signer.Split('/')[0]}/*" };
        return (await authorizer.DecideAsync(attributes, write.Cancellation)).IsAllowed
            || (await authorizer.DecideAsync(forDomain, write.Cancellation)).IsAllowed
            ? null
            : $"user not permitted to {verb} requests with signerName \"{signer}\"";
    }
}
