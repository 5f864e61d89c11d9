using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Keelson.Bench.Scale.Servers;

/// <summary>Issues client certificates from a folder with the files of Keelson's <c>pki</c>.</summary>
internal sealed class ClusterPki(string folder) : IDisposable
{
    private readonly X509Certificate2 _clientCa =
        X509Certificate2.CreateFromPemFile($"{folder}/client-ca.crt", $"{folder}/client-ca.key");

    private readonly X509Certificate2 _servingCa =
        X509CertificateLoader.LoadCertificateFromFile($"{folder}/serving-ca.crt");

    /// <summary>Fills such a folder for Kubernetes, with keys of the kinds that Keelson has.</summary>
    public static void Create(string folder)
    {
        foreach (string name in (string[])["client-ca", "serving-ca"])
        {
            using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            CertificateRequest request = new($"CN={name}", key, HashAlgorithmName.SHA256);
            SubjectAlternativeNameBuilder names = new();
            names.AddIpAddress(IPAddress.Loopback);
            request.CertificateExtensions.Add(names.Build());
            request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
            using X509Certificate2 certificate =
                request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(30));
            File.WriteAllText($"{folder}/{name}.crt", certificate.ExportCertificatePem());
            File.WriteAllText($"{folder}/{name}.key", key.ExportPkcs8PrivateKeyPem());
        }

        using RSA tokenKey = RSA.Create(2048);
        File.WriteAllText($"{folder}/service-accounts.key", tokenKey.ExportRSAPrivateKeyPem());
    }

    public X509Certificate2 Issue(string subject)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new(subject, key, HashAlgorithmName.SHA256);
        Oid clientAuthentication = new("1.3.6.1.5.5.7.3.2");
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([clientAuthentication], critical: false));
        using X509Certificate2 certificate =
            request.Create(_clientCa, _clientCa.NotBefore, _clientCa.NotAfter, RandomNumberGenerator.GetBytes(16));
        return certificate.CopyWithPrivateKey(key);
    }

    /// <summary>Without resumption: every connection costs the server a whole handshake.</summary>
    public SslClientAuthenticationOptions TlsFor(X509Certificate2 certificate) => new()
    {
        AllowTlsResume = false,
        ClientCertificateContext = SslStreamCertificateContext.Create(
            certificate, null, offline: true, SslCertificateTrust.CreateForX509Collection([_clientCa])),
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { _servingCa },
            RevocationMode = X509RevocationMode.NoCheck,
        },
    };

    public void Dispose()
    {
        _clientCa.Dispose();
        _servingCa.Dispose();
    }
}
