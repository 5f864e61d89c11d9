using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Cluster;

namespace Keelson.Embedding.Tests.Cluster;

/// <summary>A CA, and what it signs for members and clients on this machine.</summary>
internal sealed class MemberFiles(string directory) : IDisposable
{
    private readonly X509Certificate2 _ca = CreateCA();

    /// <summary>The files of one member.</summary>
    public ClusterCertificates Issue(string name)
    {
        using X509Certificate2 signed = Sign(name);
        Directory.CreateDirectory(directory);
        var files = new ClusterCertificates(PathOf($"{name}.crt"), PathOf($"{name}.key"), PathOf($"{name}-ca.crt"));
        File.WriteAllText(files.Certificate, signed.ExportCertificatePem());
        File.WriteAllText(files.Key, signed.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(files.Authority, _ca.ExportCertificatePem());
        return files;
    }

    /// <summary>A client that trusts the CA.</summary>
    /// <param name="name">Whose certificate it shows; null for none.</param>
    public HttpClient Connect(string? name)
    {
        var handler = new SocketsHttpHandler();
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        handler.SslOptions.CertificateChainPolicy.CustomTrustStore.Add(_ca);
        if (name is not null)
        {
            handler.SslOptions.ClientCertificates = [Sign(name)];
        }

        return new HttpClient(handler);
    }

    public void Dispose() => _ca.Dispose();

    private static X509Certificate2 CreateCA()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=members", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        return request.CreateSelfSigned(DateTimeOffset.Now.AddDays(-1), DateTimeOffset.Now.AddDays(2));
    }

    private X509Certificate2 Sign(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 signed = request.Create(
            _ca, DateTimeOffset.Now.AddDays(-1), DateTimeOffset.Now.AddDays(1), Guid.NewGuid().ToByteArray());
        return signed.CopyWithPrivateKey(key);
    }

    private string PathOf(string file) => Path.Combine(directory, file);
}
