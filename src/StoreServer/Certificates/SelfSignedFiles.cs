using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Base.Codec;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Certificates;

/// <summary>
/// The certificates that --auto-tls and --peer-auto-tls make, in the files that etcd has (3.5,
/// client/pkg/transport/listener.go: SelfCert). Unlike etcd, it replaces one that has expired.
/// </summary>
internal static class SelfSignedFiles
{
    private const string Subject = "O=etcd";
    private const int DaysPerYear = 365;
    private const long YearsMax = 1000;

    /// <param name="settings">Settings without a certificate.</param>
    /// <param name="folder">Where the files are, or will be.</param>
    /// <param name="urls">The hosts that the certificate names.</param>
    /// <param name="years">How long the certificate lasts.</param>
    /// <param name="now">The time at which it must be valid.</param>
    /// <returns>The same settings with the files' paths.</returns>
    public static TransportSecurity Prepare(
        TransportSecurity settings, string folder, IEnumerable<EndpointUrl> urls, long years, DateTimeOffset now)
    {
        string certificate = Path.Combine(folder, "cert.pem");
        string key = Path.Combine(folder, "key.pem");
        if (NeedsNewPair(certificate, key, now))
        {
            PrivateFiles.CreateDirectory(folder);
            TimeSpan lifetime = TimeSpan.FromDays(DaysPerYear * Math.Min(years, YearsMax));
            using X509Certificate2 made = Create(urls, now, lifetime);
            // The certificate comes last, because its date says whether both are there.
            PrivateFiles.Write(key, made.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
            PrivateFiles.Write(certificate, made.ExportCertificatePem());
        }

        return settings with { CertificateFile = certificate, KeyFile = key };
    }

    /// <summary>A certificate that somebody else put there is used as it is, as etcd does.</summary>
    private static bool NeedsNewPair(string certificate, string key, DateTimeOffset now)
    {
        if (!File.Exists(certificate))
        {
            return true;
        }

        using X509Certificate2 kept = X509CertificateLoader.LoadCertificateFromFile(certificate);
        bool isOwn = kept.Subject == Subject && kept.Issuer == Subject;
        return isOwn && (!File.Exists(key) || now >= new DateTimeOffset(kept.NotAfter));
    }

    private static X509Certificate2 Create(IEnumerable<EndpointUrl> urls, DateTimeOffset now, TimeSpan lifetime)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(Subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(
            [new Oid(Authority.ServerAuthentication), new Oid(Authority.ClientAuthentication)], critical: false));
        request.CertificateExtensions.Add(Names(urls));
        return request.CreateSelfSigned(now, now + lifetime);
    }

    private static X509Extension Names(IEnumerable<EndpointUrl> urls)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (string host in urls.Select(url => url.IsUnix ? "localhost" : url.Host).Distinct())
        {
            if (IPText.TryParse(host, out IPAddress? address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        return names.Build();
    }
}
