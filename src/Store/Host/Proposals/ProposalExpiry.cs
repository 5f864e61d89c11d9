using Keelson.Store.Host.Threads;

namespace Keelson.Store.Host.Proposals;

/// <summary>
/// Completes callers that timed out or were cancelled. Their requests may still be applied. One sweep every 100 ms is
/// precise enough and costs a request nothing, unlike a timer or a cancellation registration for each.
/// </summary>
/// <remarks>
/// It is a loop of its own, because every other one may block on the disk. The memory of an expired request belongs to
/// its caller again. That is safe because a waiting request is only read while the queue is locked: it either leaves
/// the queue unread, or was copied into its batch before. The response buffer is not safe to reuse: apply may still
/// write into it.
/// </remarks>
internal sealed class ProposalExpiry(ProposalPool proposals, ProposalQueue queue, ClusterClock clock)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private ILoop? _thread;

    // The loop may be started asleep.
    private volatile bool _isIdle = true;

    /// <summary>Sets the thread to wake when there may be waiting callers.</summary>
    public void RunOn(ILoop thread) => _thread = thread;

    /// <summary>Called when there may be waiting callers. Any thread.</summary>
    public void Wake()
    {
        if (_isIdle && proposals.HasOutstanding)
        {
            _isIdle = false;
            _thread?.Wake();
        }
    }

    /// <summary>One sweep. Returns how long to sleep unless woken.</summary>
    public TimeSpan Step()
    {
        queue.Abandon(proposals, clock.LocalMilliseconds);
        // Set before the check, so that a new caller either is seen here or sees the flag and wakes this thread.
        _isIdle = true;
        Interlocked.MemoryBarrier();
        if (!proposals.HasOutstanding)
        {
            return Timeout.InfiniteTimeSpan;
        }

        _isIdle = false;
        return Interval;
    }
}
