using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Tests.Certificates;

/// <summary>Requests for certificates, all for one key.</summary>
internal static class RequestSamples
{
    public const string Node = "CN=system:node:a, O=system:nodes";

    public static ECDsa Key { get; } = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    /// <param name="signer">After "kubernetes.io/".</param>
    /// <param name="subject">The distinguished name.</param>
    /// <param name="usages">With commas between.</param>
    /// <param name="host">An alternative name; empty for none.</param>
    public static CertificateSigningRequest Request(string signer, string subject, string usages, string host = "")
    {
        var request = new CertificateRequest(subject, Key, HashAlgorithmName.SHA256);
        // No signer may give that.
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        if (host.Length > 0)
        {
            var names = new SubjectAlternativeNameBuilder();
            (host.Contains('@') ? names.AddEmailAddress : (Action<string>)names.AddDnsName)(host);
            request.CertificateExtensions.Add(names.Build());
        }

        return new CertificateSigningRequest
        {
            Metadata = new ObjectMeta { Name = "asked", CreationTimestamp = Samples.Now.AddMinutes(-1) },
            Spec = new CertificateSigningRequestSpec
            {
                SignerName = $"kubernetes.io/{signer}",
                Usages = [.. usages.Split(',')],
                Request = Encoding.ASCII.GetBytes(request.CreateSigningRequestPem()),
            },
        };
    }

    public static CertificateSigningRequest With(this CertificateSigningRequest request, string conditions)
    {
        request.Status.Conditions =
        [
            .. conditions.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static type =>
                new CertificateSigningRequestCondition { Type = type, Status = "True", LastUpdateTime = Samples.Now }),
        ];
        return request;
    }
}
