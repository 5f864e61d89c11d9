using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.ApiServer.Registry.Strategies;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>Goal: storing a certificate that does not match its key gives a warning.</summary>
public sealed class KeyPairTests
{
    private static readonly (string Certificate, string Key) First = Create();
    private static readonly (string Certificate, string Key) Second = Create();

    private static IEnumerable<TestCaseData> Pairs =>
    [
        new(First.Certificate, First.Key, null),
        new(First.Certificate, Second.Key, "tls: private key does not match public key"),
        new("", First.Key, "tls: failed to find any PEM data in certificate input"),
        new(First.Certificate, "", "tls: failed to find any PEM data in key input"),
        new(First.Key, First.Certificate,
            "tls: failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may "
                + "have been switched"),
        new(First.Certificate, First.Certificate,
            "tls: found a certificate rather than a key in the PEM for the private key"),
        new(PemEncoding.WriteString("CERTIFICATE", [1]), First.Key, "x509: malformed certificate"),
    ];

    [TestCaseSource(nameof(Pairs))]
    public void FaultOf_Pair_IsTold(string certificate, string key, string? error) => Assert.That(
        KeyPairs.Validate(Encoding.UTF8.GetBytes(certificate), Encoding.UTF8.GetBytes(key)), Is.EqualTo(error));

    private static (string Certificate, string Key) Create()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256);
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using X509Certificate2 certificate = request.CreateSelfSigned(now, now.AddDays(1));
        return (certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }
}
