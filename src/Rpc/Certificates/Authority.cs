using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Keelson.Rpc.Certificates;

/// <summary>
/// A certificate authority. Servers and clients have different ones, so that a client's certificate never passes for a
/// server's.
/// </summary>
public sealed class Authority : IDisposable
{
    /// <summary>id-kp-serverAuth (RFC 5280, section 4.2.1.12).</summary>
    public const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    /// <summary>id-kp-clientAuth.</summary>
    public const string ClientAuthentication = "1.3.6.1.5.5.7.3.2";

    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(3650);

    /// <summary>Tolerates differences between clocks.</summary>
    private static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(5);

    private Authority(X509Certificate2 certificate)
    {
        Certificate = certificate;
    }

    /// <summary>Includes the private key.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>A clock that shows an earlier time is not set.</summary>
    public static DateTimeOffset Epoch { get; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static Authority Create(string name, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return Create(new X500DistinguishedName($"CN={name}"), key, now);
    }

    /// <summary>
    /// The authority is valid from the epoch on, so a clock that is ahead now does no harm once it is corrected.
    /// </summary>
    public static Authority Create(X500DistinguishedName subject, ECDsa key, DateTimeOffset now)
    {
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(
            X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        DateTimeOffset from = now - ClockSkew < Epoch ? now - ClockSkew : Epoch;
        return new Authority(request.CreateSelfSigned(from, now + Lifetime));
    }

    public static Authority Load(string certificate, string key) =>
        new(X509Certificate2.CreateFromPem(certificate, key));

    /// <summary>A CA whose key is elsewhere: it can verify, not sign.</summary>
    public static Authority Of(X509Certificate2 certificate) => new(certificate);

    /// <summary>Creates a key and a certificate for it.</summary>
    /// <param name="subject">The distinguished name.</param>
    /// <param name="purpose">Object identifier of the extended key usage; empty for every purpose.</param>
    /// <param name="names">DNS names and addresses of a server; null for a client.</param>
    /// <param name="now">Beginning of the validity.</param>
    /// <param name="life">Duration of the validity, which ends with the CA's at the latest.</param>
    /// <exception cref="CryptographicException">The CA itself is not valid at that time.</exception>
    public X509Certificate2 Sign(
        X500DistinguishedName subject, string purpose, X509Extension? names, DateTimeOffset now, TimeSpan life)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        if (purpose.Length > 0)
        {
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(purpose)], critical: false));
        }

        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(Certificate, true, false));
        if (names is not null)
        {
            request.CertificateExtensions.Add(names);
        }

        // RFC 5280, section 4.1.2.2: positive, at most 20 bytes.
        byte[] serial = RandomNumberGenerator.GetBytes(16);
        serial[0] &= 0x7F;
        serial[0] |= 0x40;
        DateTimeOffset first = new(Certificate.NotBefore), last = new(Certificate.NotAfter);
        (DateTimeOffset from, DateTimeOffset to) = (now - ClockSkew < first ? first : now - ClockSkew, now + life);
        if (now - ClockSkew >= last || to <= from)
        {
            throw new CryptographicException(
                $"the CA {Certificate.Subject} is valid from {first:u} to {last:u}, and the clock says {now:u}");
        }

        using X509Certificate2 signed = request.Create(Certificate, from, to < last ? to : last, serial);
        return signed.CopyWithPrivateKey(key);
    }

    /// <summary>Whether this CA signed the certificate for a purpose and it is valid now.</summary>
    public bool HasSigned(X509Certificate2 certificate, string purpose, DateTimeOffset now)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.Add(Certificate);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.VerificationTime = now.LocalDateTime;
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(purpose));
        return chain.Build(certificate) && KeyStrength.FindFault(chain) is null;
    }

    public void Dispose() => Certificate.Dispose();
}
