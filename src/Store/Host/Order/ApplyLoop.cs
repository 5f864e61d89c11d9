using Keelson.Base;
using Keelson.Base.Memory;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Order;

/// <summary>
/// Applies committed batches in log order, publishes the new state after each, and completes its callers. Between
/// batches it writes large deletions, and removes compacted versions from the tree, in small slices. It alone changes
/// the trees and appends to the history.
/// </summary>
internal sealed class ApplyLoop
{
    public const long NoLease = long.MaxValue;

    /// <summary>
    /// With this many batches in flight, proposing pauses; requests queue up and are rejected once the queue is full.
    /// </summary>
    private const int ExpectedBatchesMax = 64;

    /// <summary>Entries per trimming slice: well below 200 µs, so that puts are not delayed noticeably.</summary>
    private const int TrimEntriesPerSlice = 128;

    /// <summary>
    /// While a large deletion is written, it gets a slice after this many batches, so that it ends under any load.
    /// </summary>
    private const int BatchesPerDeletionSlice = 2;

    /// <summary>The end of a checkpoint may not wake this loop. One that batches wait for takes far longer.</summary>
    private static readonly TimeSpan CheckpointPoll = TimeSpan.FromMilliseconds(10);

    private readonly StateMachine _machine;
    private readonly EpochGate _epochs;
    private readonly BatchPool _batches;
    private readonly Action<StoreState> _published;
    private readonly Action _commitIsAwaited;
    private readonly Action<Proposal, LateResponse> _completeLate;
    private readonly LeaseDeadlines _deadlines;
    private readonly Action<Batch> _answered;
    private readonly Lock _lock = new();
    private readonly Queue<Batch> _waiting = new();
    private volatile StoreState _state;
    private long _nextLeaseDeadline;
    private Action<StoreState>? _afterBatch;
    private readonly Func<long> _oldestReader;
    private readonly TrimTiming _trimTiming;
    private readonly Func<bool> _mayApply;
    private readonly Func<bool> _mayTrim;
    private readonly Func<bool> _mayDelete;
    private readonly Func<bool> _isSpillDue;
    private readonly IEngineThreads _threads;
    private ILoop? _thread;
    private int _expected;
    private int _queued;
    private volatile bool _finishesDeletions;

    public ApplyLoop(
        StateMachine machine, StoreState state, EpochGate epochs, BatchPool batches, ApplyEvents events)
    {
        _machine = machine;
        _state = state;
        _epochs = epochs;
        _batches = batches;
        _published = events.Published;
        _commitIsAwaited = events.CommitIsAwaited;
        _completeLate = events.CompleteLate;
        _oldestReader = events.OldestReader;
        _trimTiming = new TrimTiming(events.Observer);
        _mayApply = events.MayApply;
        _mayTrim = events.MayTrim;
        _mayDelete = events.MayDelete;
        _isSpillDue = events.IsSpillDue;
        _threads = events.Threads;
        Trimming = new TrimProgress(_threads);
        _deadlines = new LeaseDeadlines(events.Pages);
        _answered = Answered;
        _nextLeaseDeadline = _deadlines.First(state);
    }

    /// <summary>The published root.</summary>
    public StoreState State => _state;

    /// <summary>Cluster time at which the next lease ends; <see cref="NoLease"/> without leases.</summary>
    public long NextLeaseDeadline => Volatile.Read(ref _nextLeaseDeadline);

    /// <summary>How many versions of a large deletion one slice writes.</summary>
    public required int DeletionStepVersions { get; init; }

    /// <summary>
    /// Whether the next batch waits. This member's own do not: their number is limited already, and linearizable reads
    /// would wait with them. The exception is a backlog of expired leases, of which even an empty batch deletes
    /// thousands of keys. Any thread.
    /// </summary>
    public bool WaitsForCheckpoint
    {
        get
        {
            if (_mayApply())
            {
                return false;
            }

            bool isExpiring = NextLeaseDeadline <= _state.ClusterTimeMilliseconds;
            lock (_lock)
            {
                return _waiting.TryPeek(out Batch? next) && (!next.IsExpected || isExpiring);
            }
        }
    }

    /// <summary>Whether batches wait, for a checkpoint or for the end of overdue deletions. Any thread.</summary>
    public bool HoldsBatches => _finishesDeletions || WaitsForCheckpoint;

    /// <summary>True when all proposed batches are completed and written.</summary>
    public bool IsIdle =>
        Volatile.Read(ref _expected) == 0 && _state.Before is null && !_machine.LateReads.AreOpen;

    public bool HasCapacity => Volatile.Read(ref _expected) < ExpectedBatchesMax;

    /// <summary>The progress of trimming. Any thread.</summary>
    public TrimProgress Trimming { get; }

    /// <summary>Which thread to wake when there is work.</summary>
    public void RunOn(ILoop thread) => _thread = thread;

    /// <summary>Wakes the loop, for example because trimming may continue.</summary>
    public void Wake() => _thread?.Wake();

    /// <inheritdoc cref="ILoop.StepInline"/>
    public void StepInline() => _thread?.StepInline();

    /// <inheritdoc cref="ILoop.StepSoon"/>
    public void StepSoon() => _thread?.StepSoon();

    /// <summary>Announces a proposed batch.</summary>
    public void Expect(Batch batch)
    {
        batch.IsExpected = true;
        Interlocked.Increment(ref _expected);
    }

    /// <summary>
    /// False while too many committed batches wait to be applied. A member that applies slowly then leaves further ones
    /// in its log.
    /// </summary>
    public bool CanTake => Volatile.Read(ref _queued) < ExpectedBatchesMax;

    /// <summary>Adds a committed batch. The caller then wakes the loop.</summary>
    public void Enqueue(Batch batch)
    {
        lock (_lock)
        {
            _waiting.Enqueue(batch);
            _queued = _waiting.Count;
        }
    }

    /// <summary>Fails every committed batch that was not applied; the loop has ended.</summary>
    public void Abandon(Exception failure)
    {
        while (TryTake(out Batch? batch))
        {
            batch!.Fail(failure);
        }
    }

    /// <summary>
    /// Runs an action once on the apply thread, between batches, when no large deletion is partly written or a spill is
    /// due.
    /// </summary>
    public void RunBetweenBatches(Action<StoreState> action)
    {
        Interlocked.Exchange(ref _afterBatch, action);
        _thread?.Wake();
    }

    /// <summary>
    /// Applies waiting batches, then writes a slice of a large deletion or trims one. Returns how long to sleep unless
    /// woken.
    /// </summary>
    public TimeSpan Step()
    {
        // All waiting batches are applied before the next slice: with one batch per slice, up to 64 batches would queue
        // up behind a long compaction.
        for (int count = 0; count < ExpectedBatchesMax && !HoldsBatches && TryTake(out Batch? batch); count++)
        {
            Apply(batch!);
            if (_state.Before is not null && count >= BatchesPerDeletionSlice - 1)
            {
                break;
            }
        }

        if (_state.Before is not null)
        {
            return StepDeletions();
        }

        Interlocked.Exchange(ref _afterBatch, null)?.Invoke(_state);
        if (Trim())
        {
            return TimeSpan.Zero;
        }

        if (Volatile.Read(ref _queued) > 0)
        {
            return WaitsForCheckpoint ? CheckpointPoll : TimeSpan.Zero;
        }

        // Reading the oldest pin also expires pins that are overdue, so it is read again even without new writes.
        return Trimming.TrimmedTo < _state.CompactRevision ? RetryDelays.AfterFailure : Timeout.InfiniteTimeSpan;
    }

    private TimeSpan StepDeletions()
    {
        bool mayDelete = _mayDelete();
        if (mayDelete)
        {
            WriteDeletions();
        }

        // The next batch may begin another deletion, so a checkpoint takes its chance now.
        if (_state.Before is null || _isSpillDue())
        {
            Interlocked.Exchange(ref _afterBatch, null)?.Invoke(_state);
        }

        return mayDelete || (Volatile.Read(ref _queued) > 0 && !HoldsBatches) ? TimeSpan.Zero : CheckpointPoll;
    }

    private void Apply(Batch batch)
    {
        try
        {
            Publish(Decide(batch));
        }
        catch (Exception exception)
        {
            batch.Fail(exception);
            throw;
        }

        batch.PassLate(_completeLate);
        batch.Respond(_threads, _answered);
    }

    private void Answered(Batch batch)
    {
        bool expected = batch.IsExpected;
        _batches.Return(batch);
        if (expected && Interlocked.Decrement(ref _expected) == ExpectedBatchesMax - 1)
        {
            _commitIsAwaited();
        }
    }

    private StoreState Decide(Batch batch)
    {
        batch.BeginApply();
        return _machine.Apply(batch.Index, batch.Term, batch.Payload, batch);
    }

    private void WriteDeletions()
    {
        using (EpochPin pin = _epochs.Enter())
        {
            _machine.LargeDeletions.Step(DeletionStepVersions);
        }

        Publish(_machine.PublishPart());
        _machine.LargeDeletions.Release();
    }

    private bool Trim()
    {
        long readableFrom = Math.Min(_state.CompactRevision, _oldestReader());
        if (!_machine.Trimmer.HasWork(readableFrom))
        {
            _trimTiming.Finish();
            Trimming.Set(readableFrom);
            return false;
        }

        if (!_mayTrim())
        {
            return false;
        }

        _trimTiming.BeginSlice();
        if (TrimSlice(readableFrom))
        {
            Publish(_machine.PublishPart());
        }

        _trimTiming.EndSlice();
        return true;
    }

    private bool TrimSlice(long readableFrom)
    {
        using EpochPin pin = _epochs.Enter();
        return _machine.Trimmer.Step(readableFrom, TrimEntriesPerSlice);
    }

    private void Publish(StoreState state)
    {
        _state = state;
        _finishesDeletions = state.Before is not null && (_finishesDeletions || _machine.LargeDeletions.AreOverdue);
        _epochs.Collect();
        _published(state);
        long deadline = _deadlines.First(state);
        bool isSooner = deadline < _nextLeaseDeadline;
        Volatile.Write(ref _nextLeaseDeadline, deadline);
        if (isSooner)
        {
            _commitIsAwaited();
        }
    }

    private bool TryTake(out Batch? batch)
    {
        bool freesCapacity;
        bool taken;
        lock (_lock)
        {
            taken = _waiting.TryDequeue(out batch);
            freesCapacity = taken && _queued == ExpectedBatchesMax;
            _queued = _waiting.Count;
        }

        if (freesCapacity)
        {
            _commitIsAwaited();
        }

        return taken;
    }
}
