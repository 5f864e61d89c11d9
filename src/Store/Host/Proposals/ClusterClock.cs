using Keelson.Base.Identity;
using Keelson.Base.Seams;

namespace Keelson.Store.Host.Proposals;

/// <summary>
/// Cluster time, in which lease deadlines are measured. It continues from the highest value in the log and stops while
/// there is no leader or the log stalls, so a lease never expires because it could not be renewed. Any thread reads it.
/// </summary>
internal sealed class ClusterClock
{
    /// <summary>
    /// While leases exist, a batch records cluster time at least this often. An embedded store, which sleeps when idle,
    /// records it less often if the first lease has a long remaining TTL.
    /// </summary>
    public const long LagMillisecondsMax = 5000;

    private const long NoLimit = long.MaxValue;

    private readonly Lock _lock = new();
    private readonly IClock _clock;
    private readonly long? _stallMilliseconds;
    private long _offsetMilliseconds;
    private long _limitMilliseconds = NoLimit;
    private LogIndex _expected;
    private LogIndex _applied;

    /// <param name="stallMilliseconds">See <see cref="EngineTuning.LeaseStallMilliseconds"/>.</param>
    public ClusterClock(IClock clock, long startMilliseconds, long? stallMilliseconds = null)
    {
        _clock = clock;
        _stallMilliseconds = stallMilliseconds;
        ResumeFrom(startMilliseconds);
    }

    /// <summary>The cluster time in milliseconds: exact on the leader, approximate elsewhere.</summary>
    /// <remarks>The limit is read first, because it rises only after a stall was taken out of the offset.</remarks>
    public long Now => Math.Min(Volatile.Read(ref _limitMilliseconds), Unlimited);

    /// <summary>Whether cluster time stands still, because nothing is applied although something waits.</summary>
    public bool IsStopped => Volatile.Read(ref _limitMilliseconds) < Unlimited;

    /// <summary>This member's monotonic clock, for local timeouts.</summary>
    public long LocalMilliseconds => _clock.MonotonicMilliseconds;

    private long Unlimited => LocalMilliseconds + Volatile.Read(ref _offsetMilliseconds);

    /// <summary>Resumes from the time in the last log entry.</summary>
    public void ResumeFrom(long milliseconds)
    {
        lock (_lock)
        {
            _expected = default;
            Continue(milliseconds);
        }
    }

    /// <summary>Called by the leader for an entry that it has appended, or will append as soon as it can.</summary>
    public void Expect(LogIndex index)
    {
        lock (_lock)
        {
            if (index > _expected)
            {
                _expected = index;
            }

            if (_limitMilliseconds == NoLimit)
            {
                SetLimit();
            }
        }
    }

    /// <summary>Called with each published state.</summary>
    public void Applied(LogIndex index)
    {
        lock (_lock)
        {
            if (index <= _applied)
            {
                return;
            }

            _applied = index;
            if (IsStopped)
            {
                Continue(_limitMilliseconds);
            }
            else
            {
                SetLimit();
            }
        }
    }

    private void Continue(long milliseconds)
    {
        Volatile.Write(ref _offsetMilliseconds, milliseconds - LocalMilliseconds);
        SetLimit();
    }

    private void SetLimit() => Volatile.Write(
        ref _limitMilliseconds, _expected > _applied && _stallMilliseconds is { } stall ? Unlimited + stall : NoLimit);
}
