using Keelson.Store.Host.Proposals;

namespace Keelson.Store.Host.Order;

/// <summary>
/// Slows writes down when checkpoints cannot keep up, so that the log to replay at a start stays bounded. Used by the
/// commit loop.
/// </summary>
/// <remarks>
/// The unit is the amount of log that makes a checkpoint due. Up to 2 units there is no delay. From 2 to 4 units the
/// delay between batches grows from 0 to 100 ms; at 3 units it is 25 ms. At 4 units no batch is proposed until a
/// checkpoint is complete. Up to 64 batches that are already in flight come on top.
/// </remarks>
internal sealed class ProposalThrottle(ReplayBacklog tail)
{
    /// <summary>The backlog at which delays begin.</summary>
    private const double SlowTails = 2;

    /// <summary>The longest delay between batches.</summary>
    private const double DelayMillisecondsMax = 100;

    /// <summary>A checkpoint wakes the loop; this only bounds how late a missed one is noticed.</summary>
    private const long StopMilliseconds = 1000;

    /// <summary>Starts at 0 and times are never negative, so the first batch after a start does not wait.</summary>
    private long _nextMilliseconds;

    /// <summary>True while nothing may be proposed until a checkpoint is written. Any thread.</summary>
    public bool IsStopped => tail.Checkpoints >= ReplayBacklog.TailsMax;

    /// <summary>Milliseconds until the next batch may be proposed; 0 when it may be now.</summary>
    public long Wait(ClusterClock clock)
    {
        double length = tail.Checkpoints;
        if (length < SlowTails)
        {
            return 0;
        }

        return length >= ReplayBacklog.TailsMax
            ? StopMilliseconds
            : Math.Max(0, _nextMilliseconds - clock.LocalMilliseconds);
    }

    /// <summary>Records that a batch was proposed, and calculates when the next one may be.</summary>
    public void Proposed(long nowMilliseconds)
    {
        double zone = Math.Clamp((tail.Checkpoints - SlowTails) / (ReplayBacklog.TailsMax - SlowTails), 0, 1);
        // Squared, so that the delay is short at first and grows fast near the limit.
        _nextMilliseconds = nowMilliseconds + (long)(zone * zone * DelayMillisecondsMax);
    }
}
