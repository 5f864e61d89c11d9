using System.Diagnostics.Metrics;
using System.Formats.Asn1;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport.Certificates;
using Keelson.Rpc.Certificates;
using Keelson.Rpc.Metrics;

namespace Keelson.ApiServer.Authentication;

/// <summary>
/// Identifies users by certificates that a client CA signed for client authentication. The result is cached with the
/// certificate, which lasts as long as the connection, until the CAs are rotated.
/// </summary>
internal sealed class ClientCertificates(ClientTrust trust, TimeProvider time, Meter meter)
{
    private readonly ConditionalWeakTable<X509Certificate2, Verification> _known = [];

    private readonly Histogram<double> _lifetimes = meter.CreateBucketed(
        "apiserver_client_certificate_expiration_seconds",
        "The time left of the certificates that authenticate requests.",
        [0, 1800, 3600, 7200, 21600, 43200, 86400, 172800, 345600, 604800, 2592000, 7776000, 15552000, 31104000]);

    /// <summary>Null if the certificate is not valid here, or has expired.</summary>
    public UserInfo? Identify(X509Certificate2 certificate)
    {
        Verification verdict = VerdictOn(certificate);
        if (verdict.User is null)
        {
            return null;
        }

        TimeSpan left = verdict.Expiry - time.GetUtcNow();
        _lifetimes.Record(left.TotalSeconds);
        return left > TimeSpan.Zero ? verdict.User : null;
    }

    /// <summary>The same for a connection that is checked again, which the metrics do not count as a request.</summary>
    public UserInfo? Find(X509Certificate2 certificate) =>
        VerdictOn(certificate) is var verdict && verdict.Expiry > time.GetUtcNow() ? verdict.User : null;

    /// <summary>The node whose certificate this was until it expired; null for every other certificate.</summary>
    public UserInfo? FindExpiredNode(X509Certificate2 certificate) =>
        VerdictOn(certificate) is { User: { } user } verdict && verdict.Expiry <= time.GetUtcNow()
        && NodeUser.TryRead(user, out _)
            ? user
            : null;

    private Verification VerdictOn(X509Certificate2 certificate)
    {
        int version = trust.Version();
        if (!_known.TryGetValue(certificate, out Verification? verdict) || verdict.TrustVersion != version)
        {
            _known.AddOrUpdate(certificate, verdict = Verify(certificate) with { TrustVersion = version });
        }

        return verdict;
    }

    /// <summary>An expired certificate is verified as of its last second. The callers check the expiry.</summary>
    private Verification Verify(X509Certificate2 certificate)
    {
        try
        {
            DateTimeOffset now = time.GetUtcNow(), expiry = new(certificate.NotAfter);
            return trust.Accepts(certificate, now < expiry ? now : expiry.AddSeconds(-1))
                ? new Verification(ToUser(certificate), expiry)
                : Verification.Rejected;
        }
        catch (AsnContentException)
        {
            return Verification.Rejected;
        }
    }

    private static UserInfo? ToUser(X509Certificate2 certificate)
    {
        (string name, IReadOnlyList<string> groups) = CertificateSubject.Read(certificate.SubjectName.RawData);
        string id = UserInfo.CertificatePrefix + UserInfo.HashOf(certificate);
        return name.Length == 0 ? null : new UserInfo(name, groups)
        {
            Extra = new Dictionary<string, List<string>> { [UserInfo.CredentialKey] = [id] },
        }.AsAuthenticated();
    }

    private sealed record Verification(UserInfo? User, DateTimeOffset Expiry)
    {
        public static readonly Verification Rejected = new(null, default);

        public int TrustVersion { get; init; }
    }
}
