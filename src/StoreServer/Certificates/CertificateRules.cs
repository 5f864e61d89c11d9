using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Certificates;

/// <summary>
/// The checks that etcd's flags add for a certificate that a trusted CA signed (3.5, pkg/transport/listener.go).
/// </summary>
internal static class CertificateRules
{
    /// <summary>Null if the certificate is accepted.</summary>
    public static string? FindError(TransportSecurity settings, RevocationList? revoked, X509Chain chain)
    {
        X509Certificate2 certificate = chain.ChainElements[0].Certificate;
        if (settings.AllowedCommonNames.Count > 0 && !settings.AllowedCommonNames.Contains(NameOf(certificate)))
        {
            return $"certificate of {certificate.Subject}: this common name is not allowed";
        }

        if (settings.AllowedHostNames.Count > 0 && !settings.AllowedHostNames.Any(
            name => certificate.MatchesHostname(name, allowCommonName: false)))
        {
            return $"certificate of {certificate.Subject}: it has no host name that is allowed";
        }

        return revoked is null ? null : FindRevoked(revoked, chain);
    }

    /// <summary>
    /// A root CA is checked only if it is the leaf itself, since its serial number may also be another certificate's.
    /// </summary>
    private static string? FindRevoked(RevocationList revoked, X509Chain chain) =>
        chain.ChainElements.Select(element => element.Certificate)
            .Where((certificate, number) => number == 0 || certificate.Subject != certificate.Issuer)
            .FirstOrDefault(revoked.Has) is { } found
            ? $"certificate serial {found.SerialNumber} revoked"
            : null;

    private static string NameOf(X509Certificate2 certificate)
    {
        try
        {
            return CertificateSubject.Read(certificate.SubjectName.RawData).Name;
        }
        catch (AsnContentException)
        {
            return "";
        }
    }
}
