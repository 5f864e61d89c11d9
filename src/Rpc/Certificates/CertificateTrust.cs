using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Keelson.Rpc.Certificates;

/// <summary>Decides whether the certificate of the other side of a connection is trusted.</summary>
/// <param name="authorities">The trusted CAs; null for the machine's.</param>
/// <remarks>
/// As in Go, every certificate of the CAs can end a chain, an intermediate one too. .NET wants a chain up to a
/// root, so it is told to accept other ends, and they are checked here.
/// </remarks>
public sealed class CertificateTrust(X509Certificate2Collection? authorities)
{
    /// <summary>The settings with which .NET builds the chain for <see cref="FindFault"/>.</summary>
    public X509ChainPolicy CreatePolicy()
    {
        var policy = new X509ChainPolicy
        {
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        if (authorities is not null)
        {
            policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            policy.CustomTrustStore.AddRange(authorities);
            policy.VerificationFlags = X509VerificationFlags.AllowUnknownCertificateAuthority;
        }

        return policy;
    }

    /// <summary>
    /// Why the certificate is not trusted, or null if it is. The parameters are those of .NET's callback.
    /// </summary>
    public string? FindFault(X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        FindRefusal(certificate, chain, errors)?.Message;

    /// <summary>Like <see cref="FindFault"/>, as the exception that a callback throws.</summary>
    internal AuthenticationException? FindRefusal(
        X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (certificate is null || chain is null || errors.HasFlag(SslPolicyErrors.RemoteCertificateNotAvailable))
        {
            return new("no certificate was presented");
        }

        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors))
        {
            return new($"certificate of {certificate.Subject}: {string.Join(' ', chain.ChainStatus.Select(Describe))}");
        }

        if (!EndsAtCA(chain))
        {
            return new UnknownAuthorityException($"certificate of {certificate.Subject}: signed by unknown authority");
        }

        return errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
            ? new($"certificate of {certificate.Subject}: not valid for this server's name or address")
            : null;
    }

    private static string Describe(X509ChainStatus status) => status.Status == X509ChainStatusFlags.NotValidForUsage
        ? "it was not made for this use (extended key usage)"
        : status.StatusInformation.Trim();

    private bool EndsAtCA(X509Chain chain) =>
        authorities is null || chain.ChainElements.Any(element => authorities.Any(each => IsSame(each, element)));

    // .NET's Equals compares only issuer and serial number, which anybody can choose.
    private static bool IsSame(X509Certificate2 one, X509ChainElement other) =>
        one.RawDataMemory.Span.SequenceEqual(other.Certificate.RawDataMemory.Span);
}
