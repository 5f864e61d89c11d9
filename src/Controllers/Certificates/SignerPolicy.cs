using Keelson.Objects.CertificatesV1;
using Keelson.Objects.Credentials;

namespace Keelson.Controllers.Certificates;

/// <summary>
/// What the signers of Kubernetes refuse, even if it was approved (kubernetes, pkg/apis/certificates/helpers.go and
/// pkg/controller/certificates/signer).
/// </summary>
internal static class SignerPolicy
{
    public const string ApiServerClient = "kubernetes.io/kube-apiserver-client";
    public const string NodeClient = "kubernetes.io/kube-apiserver-client-kubelet";
    public const string NodeServer = "kubernetes.io/kubelet-serving";

    private const string Client = "client auth";
    private const string Signature = "digital signature";
    private const string Encipherment = "key encipherment";

    /// <summary>Null if the signer accepts the request.</summary>
    public static string? FindError(CertificateSigningRequestSpec spec, SigningRequest request) =>
        spec.SignerName switch
        {
            ApiServerClient => OfClient(spec.Usages ?? []),
            NodeClient => OfGroup(request)
                ?? OfNames(
                    request, SigningRequest.Dns, SigningRequest.Email, SigningRequest.Address, SigningRequest.Uri)
                ?? OfUser(request) ?? OfUsages(spec, Client),
            NodeServer => OfGroup(request)
                ?? (request.HasNames(SigningRequest.Dns) || request.HasNames(SigningRequest.Address)
                    ? OfNames(request, SigningRequest.Email, SigningRequest.Uri)
                    : "DNS or IP subjectAltName is required")
                ?? OfUsages(spec, "server auth") ?? OfUser(request),
            _ => null,
        };

    private static string? OfClient(List<string> usages) =>
        usages.Find(static usage => usage is not (Client or Signature or Encipherment)) is { } other
            ? $"invalid usage for client certificate: {other}"
        : usages.Contains(Client) ? null
        : $"missing required usage for client certificate: {Client}";

    private static string? OfGroup(SigningRequest request) =>
        request.Organizations.SequenceEqual(["system:nodes"]) ? null : "subject organization is not system:nodes";

    private static string? OfUser(SigningRequest request) =>
        request.CommonName.StartsWith("system:node:", StringComparison.Ordinal)
            ? null
            : "subject common name does not begin with system:node:";

    private static string? OfNames(SigningRequest request, params int[] forbidden) => forbidden.Where(request.HasNames)
        .Select(static tag => tag switch
        {
            SigningRequest.Dns => "DNS",
            SigningRequest.Email => "Email",
            SigningRequest.Address => "IP",
            _ => "URI",
        })
        .Select(static kind => $"{kind} subjectAltNames are not allowed").FirstOrDefault();

    /// <summary>Only RSA keys encipher, so that usage may be left out.</summary>
    private static string? OfUsages(CertificateSigningRequestSpec spec, string purpose)
    {
        string[] all = [Signature, Encipherment, purpose];
        return new HashSet<string>(all).SetEquals((spec.Usages ?? []).Append(Encipherment))
            ? null
            : $"usages did not match [{string.Join(' ', all.Order(StringComparer.Ordinal))}]";
    }
}
