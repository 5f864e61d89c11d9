using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Rpc.Certificates;

namespace Keelson.Wire;

/// <summary>
/// A directory with the files that etcd's TLS flags name: an authority, and certificates that it signed.
/// </summary>
public sealed class CertificateFolder : IDisposable
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(1);

    private readonly string _path = Directory.CreateTempSubdirectory("keelson-certificates-").FullName;
    private Authority _authority;

    public CertificateFolder()
    {
        _authority = Renew();
    }

    /// <summary>The authority's certificate.</summary>
    public string AuthorityFile => PathOf("ca.crt");

    public string PathOf(string file) => Path.Combine(_path, file);

    /// <summary>Replaces the authority. Certificates of the former one stay as they are.</summary>
    /// <param name="isGradual">Whether the former one stays trusted until <see cref="EndRenewal"/>.</param>
    public Authority Renew(bool isGradual = false)
    {
        string former = isGradual ? File.ReadAllText(AuthorityFile) + "\n" : "";
        _authority?.Dispose();
        _authority = Authority.Create("test-ca", DateTimeOffset.Now);
        PrivateFiles.Write(AuthorityFile, former + _authority.Certificate.ExportCertificatePem());
        return _authority;
    }

    public void EndRenewal() => PrivateFiles.Write(AuthorityFile, _authority.Certificate.ExportCertificatePem());

    /// <summary>
    /// Writes <c>NAME.crt</c> and <c>NAME.key</c>, for the loopback address, and returns the certificate.
    /// </summary>
    /// <param name="name">The base name of the files, and the common name.</param>
    /// <param name="purpose">As in <see cref="Authority.Sign"/>.</param>
    /// <param name="address">The address in the certificate, if it is another one.</param>
    /// <param name="life">How long it lasts; negative if it has expired.</param>
    public X509Certificate2 Add(string name, string purpose = "", string address = "127.0.0.1", TimeSpan? life = null)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse(address));
        if (address == "127.0.0.1")
        {
            names.AddDnsName("localhost");
        }

        X509Certificate2 made = _authority.Sign(
            new X500DistinguishedName($"CN={name}"), purpose, names.Build(), DateTimeOffset.Now, life ?? Lifetime);
        PrivateFiles.Write(PathOf($"{name}.crt"), made.ExportCertificatePem());
        PrivateFiles.Write(PathOf($"{name}.key"), made.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        return made;
    }

    /// <summary>Writes <c>NAME.crt</c> and <c>NAME.key</c>, with a key of 1,024 bits.</summary>
    public void AddWeak(string name)
    {
        using var key = RSA.Create(1024);
        var request = new CertificateRequest(
            $"CN={name}", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        using X509Certificate2 signed = request.Create(
            _authority.Certificate.SubjectName,
            X509SignatureGenerator.CreateForECDsa(_authority.Certificate.GetECDsaPrivateKey()!),
            DateTimeOffset.Now.AddMinutes(-1),
            DateTimeOffset.Now + Lifetime,
            [1, 2, 3]);
        PrivateFiles.Write(PathOf($"{name}.crt"), signed.ExportCertificatePem());
        PrivateFiles.Write(PathOf($"{name}.key"), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>
    /// Writes <c>NAME.crt</c> and <c>NAME.key</c>: a client's certificate and the intermediate that signed it. Its root
    /// is trusted from now on.
    /// </summary>
    public void AddBehindIntermediate(string name)
    {
        using X509Certificate2 root = CreateAuthority("root", null);
        using X509Certificate2 intermediate = CreateAuthority("intermediate", root);
        using X509Certificate2 made = Authority.Of(intermediate).Sign(
            new X500DistinguishedName($"CN={name}"), "", null, DateTimeOffset.Now, Lifetime);
        PrivateFiles.Write(AuthorityFile, File.ReadAllText(AuthorityFile) + "\n" + root.ExportCertificatePem());
        PrivateFiles.Write(
            PathOf($"{name}.crt"), made.ExportCertificatePem() + "\n" + intermediate.ExportCertificatePem());
        PrivateFiles.Write(PathOf($"{name}.key"), made.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
    }

    private static X509Certificate2 CreateAuthority(string name, X509Certificate2? signer)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name} {Guid.NewGuid()}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        DateTimeOffset now = DateTimeOffset.Now;
        if (signer is null)
        {
            return request.CreateSelfSigned(now - Lifetime, now + Lifetime + Lifetime);
        }

        byte[] serial = Guid.NewGuid().ToByteArray();
        using X509Certificate2 signed = request.Create(signer, signer.NotBefore, signer.NotAfter, serial);
        return signed.CopyWithPrivateKey(key);
    }

    /// <summary>Writes <c>revoked.crl</c> with these certificates.</summary>
    public string Revoke(params X509Certificate2[] certificates)
    {
        var list = new CertificateRevocationListBuilder();
        Array.ForEach(certificates, certificate => list.AddEntry(certificate));
        byte[] encoded = list.Build(
            _authority.Certificate, 1, DateTimeOffset.Now.AddDays(1), HashAlgorithmName.SHA256);
        File.WriteAllBytes(PathOf("revoked.crl"), encoded);
        return PathOf("revoked.crl");
    }

    /// <summary>TLS settings of a client that trusts the authority.</summary>
    /// <param name="certificate">The client certificate; null for none.</param>
    public SslClientAuthenticationOptions Client(X509Certificate2? certificate)
    {
        var trust = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        trust.CustomTrustStore.Add(X509CertificateLoader.LoadCertificate(_authority.Certificate.RawData));
        return new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = trust,
            // Unlike a certificate from a collection, this one is presented even if it is meant for another purpose.
            ClientCertificateContext = certificate is null
                ? null
                : SslStreamCertificateContext.Create(certificate, additionalCertificates: null, offline: true),
        };
    }

    public void Dispose()
    {
        _authority.Dispose();
        Directory.Delete(_path, recursive: true);
    }
}
