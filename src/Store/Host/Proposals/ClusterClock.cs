using Keelson.Base.Seams;

namespace Keelson.Store.Host.Proposals;

/// <summary>
/// Cluster time, in which lease deadlines are measured. It continues from the highest value in the log and stops while
/// there is no leader, so a lease never expires early. Any thread reads it.
/// </summary>
internal sealed class ClusterClock
{
    /// <summary>
    /// While leases exist, a batch records cluster time at least this often. An embedded store, which sleeps when idle,
    /// records it less often if the first lease has a long remaining TTL.
    /// </summary>
    public const long LagMillisecondsMax = 5000;

    private readonly IClock _clock;
    private long _offsetMilliseconds;

    public ClusterClock(IClock clock, long startMilliseconds)
    {
        _clock = clock;
        ResumeFrom(startMilliseconds);
    }

    /// <summary>The cluster time in milliseconds: exact on the leader, approximate elsewhere.</summary>
    public long Now => LocalMilliseconds + Volatile.Read(ref _offsetMilliseconds);

    /// <summary>This member's monotonic clock, for local timeouts.</summary>
    public long LocalMilliseconds => _clock.MonotonicMilliseconds;

    /// <summary>Resumes from the time in the last log entry.</summary>
    public void ResumeFrom(long milliseconds) =>
        Volatile.Write(ref _offsetMilliseconds, milliseconds - LocalMilliseconds);
}
