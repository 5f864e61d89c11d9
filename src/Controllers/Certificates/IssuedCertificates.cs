using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.Objects.Credentials;

namespace Keelson.Controllers.Certificates;

/// <summary>Makes certificates (kubernetes, pkg/controller/certificates/authority).</summary>
internal static class IssuedCertificates
{
    private const string Purpose = "1.3.6.1.5.5.7.3.";

    private static readonly Dictionary<string, X509KeyUsageFlags> KeyUsages = new(StringComparer.Ordinal)
    {
        ["signing"] = X509KeyUsageFlags.DigitalSignature,
        ["digital signature"] = X509KeyUsageFlags.DigitalSignature,
        ["content commitment"] = X509KeyUsageFlags.NonRepudiation,
        ["key encipherment"] = X509KeyUsageFlags.KeyEncipherment,
        ["key agreement"] = X509KeyUsageFlags.KeyAgreement,
        ["data encipherment"] = X509KeyUsageFlags.DataEncipherment,
        ["cert sign"] = X509KeyUsageFlags.KeyCertSign,
        ["crl sign"] = X509KeyUsageFlags.CrlSign,
        ["encipher only"] = X509KeyUsageFlags.EncipherOnly,
        ["decipher only"] = X509KeyUsageFlags.DecipherOnly,
    };

    private static readonly Dictionary<string, string> Purposes = new(StringComparer.Ordinal)
    {
        ["any"] = "2.5.29.37.0",
        ["server auth"] = Purpose + 1,
        ["client auth"] = Purpose + 2,
        ["code signing"] = Purpose + 3,
        ["email protection"] = Purpose + 4,
        ["s/mime"] = Purpose + 4,
        ["ipsec end system"] = Purpose + 5,
        ["ipsec tunnel"] = Purpose + 6,
        ["ipsec user"] = Purpose + 7,
        ["timestamping"] = Purpose + 8,
        ["ocsp signing"] = Purpose + 9,
        ["microsoft sgc"] = "1.3.6.1.4.1.311.10.3.3",
        ["netscape sgc"] = "2.16.840.1.113730.4.1",
    };

    /// <summary>In PEM form. Never a CA certificate.</summary>
    public static byte[] Sign(
        SigningRequest requested, List<string> usages, X509Certificate2 ca,
        DateTimeOffset from, DateTimeOffset to)
    {
        var request = new CertificateRequest(requested.WriteSubject(), requested.Key, HashAlgorithmName.SHA256);
        foreach (X509Extension extension in ExtensionsOf(requested, usages, ca).OfType<X509Extension>())
        {
            request.CertificateExtensions.Add(extension);
        }

        using RSA? rsa = ca.GetRSAPrivateKey();
        using ECDsa? curve = ca.GetECDsaPrivateKey();
        X509SignatureGenerator generator = rsa is null
            ? X509SignatureGenerator.CreateForECDsa(curve!)
            : X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pkcs1);
        using X509Certificate2 signed =
            request.Create(ca.SubjectName, generator, from, to, RandomNumberGenerator.GetBytes(16));
        return Encoding.ASCII.GetBytes(signed.ExportCertificatePem() + "\n");
    }

    /// <summary>The expiry of the first certificate in a chain; null if it cannot be read.</summary>
    public static DateTimeOffset? EndOf(byte[] pem)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(Encoding.UTF8.GetString(pem));
            return new DateTimeOffset(certificate.NotAfter);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private static X509Extension?[] ExtensionsOf(
        SigningRequest requested, List<string> usages, X509Certificate2 ca)
    {
        X509KeyUsageFlags flags =
            usages.Aggregate(X509KeyUsageFlags.None, static (all, one) => all | KeyUsages.GetValueOrDefault(one));
        OidCollection purposes =
            [.. usages.Select(Purposes.GetValueOrDefault).OfType<string>().Distinct().Select(static id => new Oid(id))];
        return
        [
            flags == X509KeyUsageFlags.None ? null : new X509KeyUsageExtension(flags, critical: true),
            purposes.Count == 0 ? null : new X509EnhancedKeyUsageExtension(purposes, critical: false),
            new X509BasicConstraintsExtension(false, false, 0, critical: true),
            ca.Extensions.OfType<X509SubjectKeyIdentifierExtension>()
                .Select(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier).FirstOrDefault(),
            requested.WriteNames(),
        ];
    }
}
