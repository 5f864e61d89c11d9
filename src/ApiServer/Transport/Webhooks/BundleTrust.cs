using System.Formats.Asn1;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.Client.Connections;
using Keelson.Rpc.Certificates;

namespace Keelson.ApiServer.Transport.Webhooks;

/// <summary>
/// Verifies a server against a caBundle as Go does (crypto/x509: Verify). In Go every certificate of the bundle is a
/// trust anchor, even one that is not self-signed. And a certificate may have the same subject as its CA, as those of
/// Knative's and Tekton's webhooks do; OpenSSL treats such a certificate as self-signed.
/// </summary>
internal sealed class BundleTrust
{
    private const string NameConstraints = "2.5.29.30";

    private const X509ChainStatusFlags Unanchored =
        X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;

    private readonly X509Certificate2Collection _anchors = [];

    private BundleTrust(byte[] bundle)
    {
        try
        {
            _anchors.ImportFromPem(Encoding.ASCII.GetString(bundle));
        }
        catch (CryptographicException)
        {
            _anchors.Clear();
        }
    }

    /// <summary>Without a bundle the system's roots are used. With an unreadable bundle no server is trusted.</summary>
    public static SslClientAuthenticationOptions Apply(byte[]? bundle, SslClientAuthenticationOptions tls)
    {
        var trust = new BundleTrust(bundle ?? []);
        X509Certificate2Collection? roots = bundle is { Length: > 0 } ? trust._anchors : MachineRoots.Deferred;
        tls.RemoteCertificateValidationCallback = trust.Check;
        tls.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = roots is not null ? X509ChainTrustMode.CustomRootTrust : X509ChainTrustMode.System,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            ApplicationPolicy = { new Oid(Authority.ServerAuthentication) },
        };
        tls.CertificateChainPolicy.CustomTrustStore.AddRange(roots ?? []);
        return tls;
    }

    private static AuthenticationException Refuse(string why) => new($"tls: failed to verify certificate: x509: {why}");

    private static string DescribeMismatch(X509Certificate2 presented, string? host, bool isCommonName)
    {
        bool isAddress = Uri.CheckHostName(host) is UriHostNameType.IPv4 or UriHostNameType.IPv6;
        string names = string.Join(", ", presented.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(
            extension => isAddress
                ? extension.EnumerateIPAddresses().Select(static ip => $"{ip}")
                : extension.EnumerateDnsNames()));
        return names.Length > 0 ? $"certificate is valid for {names}, not {host}"
            : isAddress ? $"cannot validate certificate for {host} because it doesn't contain any IP SANs"
            : isCommonName ? "certificate relies on legacy Common Name field, use SANs instead"
            : $"certificate is not valid for any names, but wanted to match {host}";
    }

    private static X509ChainStatusFlags ErrorsOf(X509ChainStatus[] all) =>
        all.Aggregate(X509ChainStatusFlags.NoError, static (sum, one) => sum | one.Status);

    private static bool MaySign(X509Certificate2 anchor, DateTime now) =>
        anchor.NotBefore <= now && now <= anchor.NotAfter
        && anchor.Extensions[NameConstraints] is null
        && anchor.Extensions.OfType<X509BasicConstraintsExtension>()
            .Any(static extension => extension.CertificateAuthority)
        && anchor.Extensions.OfType<X509KeyUsageExtension>()
            .All(static extension => extension.KeyUsages.HasFlag(X509KeyUsageFlags.KeyCertSign));

    private static bool HasSigned(X509Certificate2 anchor, X509Certificate2 presented)
    {
        AsnReader parts = new AsnReader(presented.RawDataMemory, AsnEncodingRules.BER).ReadSequence();
        ReadOnlySpan<byte> signed = parts.ReadEncodedValue().Span;
        string algorithm = parts.ReadSequence().ReadObjectIdentifier();
        byte[] signature = parts.ReadBitString(out _);
        HashAlgorithmName? hash = algorithm switch
        {
            "1.2.840.10045.4.3.2" or "1.2.840.113549.1.1.11" => HashAlgorithmName.SHA256,
            "1.2.840.10045.4.3.3" or "1.2.840.113549.1.1.12" => HashAlgorithmName.SHA384,
            "1.2.840.10045.4.3.4" or "1.2.840.113549.1.1.13" => HashAlgorithmName.SHA512,
            _ => null,
        };
        using ECDsa? curve = anchor.GetECDsaPublicKey();
        using RSA? rsa = anchor.GetRSAPublicKey();
        return hash is { } known && anchor.SubjectName.RawData.AsSpan().SequenceEqual(presented.IssuerName.RawData)
            && (curve?.VerifyData(signed, signature, known, DSASignatureFormat.Rfc3279DerSequence)
                ?? rsa?.VerifyData(signed, signature, known, RSASignaturePadding.Pkcs1)
                ?? false);
    }

    /// <exception cref="AuthenticationException">Instead of false, which would not say why.</exception>
    private bool Check(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (certificate is not X509Certificate2 presented || chain is null)
        {
            throw Refuse("the server presented no certificate");
        }

        bool isMismatch = errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch);
        if (isMismatch || !TransportDefaults.NamesHost(presented, sender))
        {
            throw Refuse(DescribeMismatch(presented, (sender as SslStream)?.TargetHostName, !isMismatch));
        }

        if (errors == SslPolicyErrors.None)
        {
            return true;
        }

        X509ChainStatusFlags failures = ErrorsOf(chain.ChainStatus);
        return failures.HasFlag(X509ChainStatusFlags.NotTimeValid)
                ? throw Refuse("certificate has expired or is not yet valid")
            : failures.HasFlag(X509ChainStatusFlags.NotValidForUsage)
                ? throw Refuse("certificate specifies an incompatible key usage")
            : (failures & ~Unanchored) == 0 && HasAnchor(chain) ? true
            // OpenSSL took the certificate for self-signed, and checked the signature with the certificate's own key.
            : (failures & ~(Unanchored | X509ChainStatusFlags.NotSignatureValid)) == 0 && IsSigned(presented) ? true
            : throw Refuse("certificate signed by unknown authority");
    }

    private bool HasAnchor(X509Chain chain) => _anchors.Any(anchor =>
        chain.ChainElements.Any(link => link.Certificate.RawDataMemory.Span.SequenceEqual(anchor.RawDataMemory.Span)));

    private bool IsSigned(X509Certificate2 presented) =>
        _anchors.Any(
            anchor => MaySign(anchor, TimeProvider.System.GetLocalNow().DateTime) && HasSigned(anchor, presented));
}
