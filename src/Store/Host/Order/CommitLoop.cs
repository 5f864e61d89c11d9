using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Order;

/// <summary>
/// Collects waiting requests into batches, has each batch replicated or written to the log as one entry, and passes
/// committed batches to the apply loop. All writes go through it.
/// </summary>
/// <remarks>
/// <para>
/// There is no batching timer. While one batch is being written to the log, new requests queue up, and together they
/// become the next batch. Example: a single client gets batches of one request. If 64 clients write at the same time,
/// the first request travels alone, and the other 63 share the next batch and its disk write. A full apply queue, or a
/// log that checkpoints cannot keep up with, delays the next batch.
/// </para>
/// <para>
/// Without requests, a batch is only proposed to move cluster time forward, so that leases expire.
/// </para>
/// </remarks>
internal sealed class CommitLoop(
    ProposalQueue queue, BatchPool batches, IBatchOrder order, ClusterClock clock, ApplyLoop apply)
{
    /// <summary>The longest sleep while something is due, so that a clock that jumped is noticed.</summary>
    public static readonly TimeSpan SleepMax = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a batch may be in flight before an expired lease causes another one. Also the idle time before the last
    /// log write is settled.
    /// </summary>
    private const long SettleMilliseconds = 100;

    /// <summary>
    /// A store that sleeps when idle records cluster time after the first lease's remaining time divided by this. A
    /// crash extends the lease by at most that lag, and an idle disk is rarely written to.
    /// </summary>
    private const int TimeLagDivisor = 16;

    /// <summary>This is more than one sleep, because a follower's batch can also make a lease expire.</summary>
    private const long JumpLeadMilliseconds = 2000;

    private Batch? _gathering;
    private long _nextJumpLocalMilliseconds = long.MinValue;
    private long _lastProposedMilliseconds;
    private long _lastProposedLocalMilliseconds;
    private long _rounds;
    private volatile bool _isBatchWanted;

    /// <summary>Delays batches while checkpoints cannot keep up.</summary>
    public required ProposalThrottle Throttle { get; init; }

    /// <summary>Completes callers whose timeout has passed, also while this loop waits for the disk.</summary>
    public required ProposalExpiry Expiry { get; init; }

    /// <summary>Decides when a full disk fails the waiting requests, even those without a timeout.</summary>
    public required FullDiskMonitor FullDisk { get; init; }

    /// <summary>Adds a request for the <see cref="RevisionJump"/> to the queue.</summary>
    public required Action RequestJump { get; init; }

    /// <summary>How long to sleep when nothing is due.</summary>
    public TimeSpan IdleSleep { get; init; } = SleepMax;

    /// <summary>The number of completed rounds. Any thread.</summary>
    public long Rounds => Volatile.Read(ref _rounds);

    /// <summary>Requests a batch even if no request waits. Any thread; wake this loop afterwards.</summary>
    public void WantBatch() => _isBatchWanted = true;

    /// <summary>
    /// Called before a stop, to record cluster time: leases resume from the last recorded time, so frequent restarts
    /// would otherwise keep them alive.
    /// </summary>
    public void WantTime() =>
        _isBatchWanted |= SleepsWhenIdle && apply.NextLeaseDeadline != ApplyLoop.NoLease
            && clock.Now >= RecordedMilliseconds + ClusterClock.LagMillisecondsMax;

    /// <summary>One round; how long to sleep unless woken.</summary>
    public TimeSpan Step()
    {
        Expiry.Wake();
        TimeSpan sleep = Round();
        Volatile.Write(ref _rounds, _rounds + 1);
        return sleep;
    }

    private TimeSpan Round()
    {
        DispatchCommitted();
        JumpBeforeExpiry();
        if (queue.WaitingBytes >= BatchBytesMin(Throttle.Wait(clock)) && TryGather())
        {
            Propose();
            DispatchCommitted();
        }
        else if (queue.WaitingBytes > 0 && !_isBatchWanted && order.KeepsTime)
        {
            // Renewals may be among the requests that wait. The batch ends the wait even if they all time out.
            _isBatchWanted = true;
            clock.Expect(apply.State.AppliedIndex.Next);
        }

        SettleWhenIdle();
        RefuseWhenFull();
        long delay = Throttle.Wait(clock);
        return queue.WakeFrom(BatchBytesMin(delay)) ? SleepTime(delay) : TimeSpan.Zero;
    }

    /// <summary>A lease that expires deletes keys without a request, and must not repeat revisions either.</summary>
    private void JumpBeforeExpiry()
    {
        if (apply.State.Jump == JumpTime.FirstWrite && order.KeepsTime
            && apply.NextLeaseDeadline <= clock.Now + JumpLeadMilliseconds
            && clock.LocalMilliseconds >= _nextJumpLocalMilliseconds)
        {
            _nextJumpLocalMilliseconds = clock.LocalMilliseconds + SettleMilliseconds;
            RequestJump();
        }
    }

    /// <summary>Refuses waiting requests when the disk stays full. None is in the log, so none takes effect.</summary>
    private void RefuseWhenFull()
    {
        FullDisk.Check(order.WaitsForSegment, Throttle.IsStopped, clock.LocalMilliseconds);
        if (FullDisk.IsOverdue)
        {
            var refusal = new RequestOutcome(StoreError.NoSpace, apply.State.Revision, apply.State.AppliedTerm);
            foreach (Proposal proposal in order.Withdraw().Concat(queue.TakeAll()))
            {
                proposal.Outcome = refusal;
                proposal.Complete();
            }
        }
    }

    private void DispatchCommitted()
    {
        order.Poll();
        while (apply.CanTake && order.TryTakeCommitted(out Batch? committed))
        {
            apply.Enqueue(committed);
            if (order.IsIdle && queue.WaitingBytes == 0)
            {
                apply.StepInline();
            }
            else if (order.MayBlock)
            {
                apply.Wake();
            }
            else
            {
                apply.StepSoon();
            }
        }
    }

    private long BatchBytesMin(long delay) => delay == 0 && apply.HasCapacity ? order.BatchBytesMin : long.MaxValue;

    /// <summary>
    /// Writes one more log record, which proves that the records before it were durable. Later damage to them is then
    /// not mistaken for a torn write at the end of the log. Only when idle: under load the next batch does the same.
    /// </summary>
    private void SettleWhenIdle()
    {
        if (order.NeedsSettling && clock.LocalMilliseconds >= SettleDueMilliseconds)
        {
            order.Settle();
        }
    }

    private long SettleDueMilliseconds => _lastProposedLocalMilliseconds + SettleMilliseconds;

    private bool TryGather()
    {
        _gathering ??= batches.Rent();
        return queue.TryFill(_gathering) || _isBatchWanted || IsTimeDue();
    }

    private void Propose()
    {
        Batch batch = _gathering!;
        _gathering = null;
        _isBatchWanted = false;
        _lastProposedMilliseconds = clock.Now;
        _lastProposedLocalMilliseconds = clock.LocalMilliseconds;
        apply.Expect(batch);
        order.Propose(batch, _lastProposedMilliseconds);
        Throttle.Proposed(_lastProposedLocalMilliseconds);
    }

    /// <summary>
    /// True when cluster time must advance: a lease has expired, or leases exist and no batch was written for long.
    /// </summary>
    private bool IsTimeDue() => order.KeepsTime && clock.Now >= NextTimeMilliseconds();

    private long NextTimeMilliseconds()
    {
        long deadline = apply.NextLeaseDeadline;
        if (deadline == ApplyLoop.NoLease)
        {
            return long.MaxValue;
        }

        // A batch in flight may remove the expired lease, so this checks again soon instead of proposing another one.
        bool settled = apply.State.ClusterTimeMilliseconds >= _lastProposedMilliseconds;
        long wanted = settled ? deadline : Math.Max(deadline, _lastProposedMilliseconds + SettleMilliseconds);
        long timeLag = SleepsWhenIdle ? (deadline - RecordedMilliseconds) / TimeLagDivisor : 0;
        return Math.Min(
            wanted, RecordedMilliseconds + Math.Max(timeLag, ClusterClock.LagMillisecondsMax));
    }

    private bool SleepsWhenIdle => IdleSleep == Timeout.InfiniteTimeSpan;

    /// <summary>
    /// Cluster time in the last batch. A run that only reads uses the time recorded by an earlier run.
    /// </summary>
    private long RecordedMilliseconds => SleepsWhenIdle
        ? Math.Max(_lastProposedMilliseconds, apply.State.ClusterTimeMilliseconds)
        : _lastProposedMilliseconds;

    /// <summary>While batches are delayed, lease expiry waits with them.</summary>
    private TimeSpan SleepTime(long delay)
    {
        long now = clock.LocalMilliseconds;
        long next = Math.Min(order.DueMilliseconds, delay > 0 ? now + delay : NextTimeLocalMilliseconds(now));
        if (order.NeedsSettling)
        {
            next = Math.Min(next, SettleDueMilliseconds);
        }

        if (FullDisk.IsWatching)
        {
            next = Math.Min(next, now + SettleMilliseconds);
        }

        if (next == long.MaxValue)
        {
            return apply.IsIdle ? IdleSleep : SleepMax;
        }

        // A store that sleeps when idle uses a timer on the same clock. Some timers cannot run longer than weeks.
        TimeSpan longest = SleepsWhenIdle ? TimeSpan.FromDays(1) : SleepMax;
        return TimeSpan.FromMilliseconds(Math.Clamp(next - now, 1, (long)longest.TotalMilliseconds));
    }

    private long NextTimeLocalMilliseconds(long now)
    {
        long next = order.KeepsTime ? NextTimeMilliseconds() : long.MaxValue;
        return next == long.MaxValue ? next : next - clock.Now + now;
    }
}
