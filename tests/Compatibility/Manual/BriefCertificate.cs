using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Keelson.Compatibility.Manual;

/// <summary>A node's certificate that expires within a test. The cluster's signer issues none so short.</summary>
/// <param name="Pem">With its key.</param>
internal sealed record BriefCertificate(string Pem, DateTimeOffset End)
{
    /// <summary>Signs with the master's CA. The cluster records it as the response to a request.</summary>
    public static BriefCertificate Issue(PageMachine master, string node, TimeSpan lifetime)
    {
        const string Files = "/var/lib/keelson/pki/client-ca";
        using var ca = X509Certificate2.CreateFromPem(master.Run($"cat {Files}.crt"), master.Run($"cat {Files}.key"));
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256), signer = ca.GetECDsaPrivateKey()!;
        var request = new CertificateRequest($"O=system:nodes, CN=system:node:{node}", key, HashAlgorithmName.SHA256);
        master.Write("request.yaml", $$"""
            apiVersion: certificates.k8s.io/v1
            kind: CertificateSigningRequest
            metadata: {generateName: brief-}
            spec:
              signerName: kubernetes.io/kube-apiserver-client
              usages: [client auth]
              request: {{Encode(request.CreateSigningRequestPem())}}
            """);
        string name = master.Run("kubectl create -f request.yaml -o name").Trim();
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using X509Certificate2 signed = request.Create(
            ca.SubjectName, X509SignatureGenerator.CreateForECDsa(signer), now.AddSeconds(-1), now + lifetime, [1]);
        string status = $$"""{"status":{"certificate":"{{Encode(signed.ExportCertificatePem())}}"} }""";
        master.Run($"kubectl patch {name} --subresource status --type merge -p '{status}'");
        return new($"{signed.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n", new(signed.NotAfter));
    }

    private static string Encode(string pem) => Convert.ToBase64String(Encoding.ASCII.GetBytes(pem));
}
