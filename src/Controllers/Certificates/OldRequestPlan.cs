using Keelson.Controllers.Plans;
using Keelson.Objects.CertificatesV1;

namespace Keelson.Controllers.Certificates;

/// <summary>
/// Deletes requests for certificates that nobody needs any more (kubernetes, pkg/controller/certificates/cleaner).
/// </summary>
internal static class OldRequestPlan
{
    private static readonly TimeSpan FinishedTtl = TimeSpan.FromHours(1);
    private static readonly TimeSpan PendingTtl = TimeSpan.FromDays(1);

    public static Plan Of(CertificateSigningRequest value, Moment now) => TimesLeft(value, now).Min() switch
    {
        null => Plan.Nothing,
        { Ticks: > 0 } left => new Plan { RequeueAfter = left < PendingTtl ? left : PendingTtl },
        _ => new Plan { Writes = value.Metadata.DeletionTimestamp is null ? [new Write.Delete(value)] : [] },
    };

    /// <summary>An approved request waits for its signer however long that takes.</summary>
    private static IEnumerable<TimeSpan?> TimesLeft(CertificateSigningRequest value, Moment now)
    {
        if (value.Status.Conditions is not { Count: > 0 } conditions)
        {
            return [Left(value.Metadata.CreationTimestamp, PendingTtl)];
        }

        return conditions.SelectMany(condition => (condition.Type, value.Status.Certificate) switch
        {
            ("Denied" or "Failed", _) => [Left(condition.LastUpdateTime, FinishedTtl)],
            ("Approved", { Length: > 0 } issued) =>
                [Left(condition.LastUpdateTime, FinishedTtl), IssuedCertificates.EndOf(issued) - now.Date],
            _ => Array.Empty<TimeSpan?>(),
        });

        TimeSpan? Left(DateTimeOffset? since, TimeSpan kept) => since is { } date ? kept - now.Since(date) : null;
    }
}
