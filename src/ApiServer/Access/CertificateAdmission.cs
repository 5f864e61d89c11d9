using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.Credentials;

namespace Keelson.ApiServer.Access;

/// <summary>
/// Who approves or signs a request for a certificate needs that right for its signer, and nobody gets a certificate of
/// the group that no rule restricts (kubernetes, plugin/pkg/admission/certificates: approval, signing and
/// subjectrestriction).
/// </summary>
internal sealed class CertificateAdmission(PolicyView policy) : IAdmissionPlugin
{
    private const string ClientSigner = "kubernetes.io/kube-apiserver-client";

    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request)
    {
        if (request.IsDelete || request.Value is not CertificateSigningRequest value)
        {
            return default;
        }

        string? fault = (request.Before, request.Write.Subresource) switch
        {
            (null, _) when value.Spec.SignerName == ClientSigner => FindFault(SigningRequest.Read(value.Spec.Request)),
            (CertificateSigningRequest before, "approval") => Demand(request.Write.User, "approve", before),
            (CertificateSigningRequest before, "status") when !value.Status.DeepEquals(before.Status) =>
                Demand(request.Write.User, "sign", before),
            _ => null,
        };
        return new(fault is null ? null : request.Forbid(fault));
    }

    private static string? FindFault(SigningRequest? request) =>
        request is null ? "failed to parse CSR: spec.request is no certificate request in PEM form"
        : request.Organizations.Contains(UserInfo.Masters)
            ? $"use of {ClientSigner} signer with {UserInfo.Masters} group is not allowed"
        : null;

    /// <summary>A right for "example.com/*" is one for all signers of that domain.</summary>
    private string? Demand(UserInfo user, string verb, CertificateSigningRequest request)
    {
        string signer = request.Spec.SignerName;
        var question = new AccessRequest(user, verb)
        {
            IsResource = true,
            Group = request.Kind.Group,
            Resource = "signers",
            Name = signer,
        };
        return Authorizer.Decide(policy.Current, question).IsAllowed
            || Authorizer.Decide(policy.Current, question with { Name = $"{signer.Split('/')[0]}/*" }).IsAllowed
            ? null
            : $"user not permitted to {verb} requests with signerName \"{signer}\"";
    }
}
