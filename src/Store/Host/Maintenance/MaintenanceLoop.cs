using System.Collections.Frozen;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Scrubbing;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Maintenance;

/// <summary>The store's background work: checkpoints, log segments, space reclaim and cache eviction.</summary>
internal sealed class MaintenanceLoop
{
    /// <summary>
    /// A store rests this long before its tree is rewritten. Two rounds can also fall between two writes of a load.
    /// </summary>
    private const long RestMilliseconds = 5000;

    /// <summary>The apply thread handles a checkpoint request within a batch.</summary>
    private static readonly TimeSpan CheckpointPoll = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// The interval between checkpoints that free space. Trimming, which a pass waits for, does not wake this loop.
    /// </summary>
    private static readonly TimeSpan RecoveryInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Between the steps in which a log segment is prewritten: five seconds for the largest.</summary>
    private static readonly TimeSpan PrewriteInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Less garbage than this fraction of a history segment is not worth a pass.</summary>
    private const int GarbageDivisor = 4;

    private readonly StoreParts _parts;
    private readonly ApplyLoop _apply;
    private readonly SegmentMaintenance _segments;
    private readonly Func<Revision> _watchesReadFrom;
    private readonly Checkpointer _checkpointer;
    private readonly Reclaimer _reclaimer;
    private readonly GrowthLimits _limits;
    private readonly DiskReserve _reserve;
    private readonly SpaceRecovery _recovery;
    private readonly ReclaimPass _pass;
    private readonly SlowWrites _slowWrites;
    private readonly UnusedCaches _unusedCaches;
    private readonly long _openedAt;
    private volatile Box _sizes;
    private StoreState? _lastState;
    private Revision _lastPass;
    private volatile bool _isAsleep;
    private bool _isIdle;
    private bool _hasReclaimed;
    private CheckpointStart? _started;
    private long _changedAt;
    private bool _requested;
    private bool _mayHaveDamagedFiles = true;

    /// <param name="limits">What makes checkpoints due.</param>
    /// <param name="watchesReadFrom">The oldest revision that watches may still read.</param>
    public MaintenanceLoop(
        StoreParts parts,
        ApplyLoop apply,
        SegmentMaintenance segments,
        GrowthLimits limits,
        Func<Revision> watchesReadFrom)
    {
        _reserve = limits.Reserve;
        _limits = limits;
        _recovery = new SpaceRecovery(_reserve, segments, apply);
        _watchesReadFrom = watchesReadFrom;
        _parts = parts;
        _apply = apply;
        _segments = segments;
        _checkpointer = new Checkpointer(parts, betweenPieces: segments.Run);
        if (!parts.HasSpilledInReplay)
        {
            _checkpointer.RemoveUnnamedFiles(guarded: []);
        }

        _reclaimer = new Reclaimer(parts, () => apply.State.Whole, _reserve, betweenPieces: segments.Run);
        _pass = new ReclaimPass(parts.Observer);
        _slowWrites = new SlowWrites(parts);
        _unusedCaches = new UnusedCaches(parts);
        _sizes = new Box(StoreSizes.Count(parts));
        segments.ReleaseThrough(_checkpointer.LogNeededAfter);
        _isAsleep = parts.Tuning.SleepsWhenIdle;
    }

    /// <summary>Requests an empty batch, which closes the open history segment and frees replaced pages.</summary>
    public required Action WantBatch { get; init; }

    public required Scrubber Scrubber { get; init; }

    public required IClock Clock
    {
        get;
        init => (field, _openedAt) = (value, value.MonotonicMilliseconds);
    }

    /// <inheritdoc cref="Checkpointer.Roots"/>
    public IReadOnlyList<RootRecord> Roots => _checkpointer.Roots;

    /// <summary>
    /// Reclaim passes that were requested explicitly. Any thread may request one and then wakes maintenance.
    /// </summary>
    public ReclaimPass Pass => _pass;

    /// <inheritdoc cref="Checkpointer.NewestRoot"/>
    public RootRecord? NewestRoot => _checkpointer.NewestRoot;

    /// <summary>The store's size at the last count. Any thread.</summary>
    public StoreSizes Sizes => _sizes.Value;

    /// <summary>Whether this loop has to be woken by the next write. Any thread.</summary>
    public bool IsAsleep => _isAsleep;

    /// <summary>
    /// The tree decides which frames are live, so it must be trimmed. A requested pass also waits until the apply
    /// thread has closed the open segment.
    /// </summary>
    private bool MayBeginCopy => _apply.Trimming.TrimmedTo == _apply.State.CompactRevision
        && !(_pass.IsRunning && _parts.History.IsCloseRequested);

    /// <summary>One round; how long to sleep unless woken.</summary>
    public TimeSpan Step()
    {
        _isAsleep = false;
        _segments.Run();
        _pass.BeginIfRequested();
        CheckpointStart? start = Interlocked.Exchange(ref _started, null);
        switch (Observe(hasPinnedState: start is not null).Decide())
        {
            case MaintenanceStep.WriteCheckpoint:
                WriteRequested(start!);
                break;
            case MaintenanceStep.RequestCheckpoint:
                RequestCheckpoint();
                break;
            case MaintenanceStep.Reclaim:
                Reclaim();
                break;
            default:
                break;
        }

        if (!_requested)
        {
            Cleanup();
            Scrubber.Step();
        }

        return Scrubber.Limit(SleepTime());
    }

    private MaintenanceFacts Observe(bool hasPinnedState)
    {
        if (_requested)
        {
            return new MaintenanceFacts { HasRequested = true, HasPinnedState = hasPinnedState };
        }

        // The recovery of space counts the rounds in which reclaim could run, so it is asked only in those.
        bool isDue = _limits.IsCheckpointDue;
        bool mayReclaim = !isDue && !_reclaimer.IsCopying;
        return new MaintenanceFacts
        {
            IsCheckpointDue = isDue,
            IsDiskLow = _reserve.IsLow,
            WantsMemory = _slowWrites.WantsCheckpoint,
            WantsSpace = _pass.WantsCheckpoint || (mayReclaim && _recovery.WantsRoot(_reclaimer.Passes)),
            HasDiscardedFiles = _parts.HasDiscardedFiles,
            HasReplacedFiles = _reclaimer.AwaitsCheckpoints,
            IsIdle = _isIdle,
            CheckpointFits = _reserve.Fits(0),
        };
    }

    private void RequestCheckpoint()
    {
        _requested = true;
        IReadOnlySet<int> sparse = _reclaimer.SparseTreeSegments(_pass.IsRunning);
        // Other stores free the emptied files with their later checkpoints.
        if (sparse.Count > 0 && _parts.Tuning.SleepsWhenIdle)
        {
            _pass.NoteMovedPages();
        }

        _apply.RunBetweenBatches(state => Begin(state, sparse));
    }

    private void WriteRequested(CheckpointStart start)
    {
        Write(start);
        _requested = false;
        // Under heavy load the next checkpoint is always due, and garbage would pile up if that came first.
        if (_limits.IsCheckpointDue && !_pass.WantsCheckpoint && !start.IsSpill)
        {
            Reclaim();
        }
    }

    private void Reclaim()
    {
        if (!_reclaimer.IsCopying)
        {
            if (!MayBeginCopy)
            {
                return;
            }

            // A compaction may have come since that check. Only trimming waits for the pins of state transfers.
            var neededFrom = new Revision(Math.Min(_watchesReadFrom().Value, _apply.Trimming.TrimmedTo));
            _reclaimer.BeginPass(neededFrom, _pass.IsRunning);
        }

        if (_reclaimer.TryFinishPass(Clock, out bool hasReplaced))
        {
            EndRound(hasReplaced);
        }
    }

    private void EndRound(bool found)
    {
        if (_pass.IsRunning
            && (_parts.History.RequestClose() || (_parts.Pages.LastBatchKeepsAFile && _pass.TryAwaitBatch())))
        {
            WantBatch();
            found = true;
        }

        _hasReclaimed = found;
        _pass.EndRound(
            found || _reclaimer.AwaitsCheckpoints || _reclaimer.SparseTreeSegments(_pass.IsRunning).Count > 0);
    }

    /// <summary>Skipped while polling for the apply thread.</summary>
    private void Cleanup()
    {
        _slowWrites.Measure(Clock.MonotonicMilliseconds);
        _parts.History.Trim(_pass.IsRunning, _slowWrites.TailBytesMax);
        _unusedCaches.SweepIfDue(Clock.MonotonicMilliseconds);
        _parts.Pages.Evict();
        _sizes = new Box(StoreSizes.Count(_parts));
        if (_mayHaveDamagedFiles && _reserve.IsLow)
        {
            _mayHaveDamagedFiles = false;
            DamagedFiles.DeleteAll(_parts.Disk);
        }

        _reserve.Measure(_checkpointer.LastWrittenBytes);
        if (_apply.Trimming.TrimmedTo < _apply.State.CompactRevision || _apply.State.Before is not null)
        {
            // Trimming or a large deletion may have waited for clean pages or disk space.
            _apply.Wake();
        }
    }

    /// <summary>Called at a clean stop, after all other threads ended: the next start has nothing to replay.</summary>
    public void WriteLastCheckpoint()
    {
        // The apply thread may have started a checkpoint that was never written.
        if (Interlocked.Exchange(ref _started, null) is { } begun)
        {
            Write(begun);
        }

        // A program that runs only briefly would otherwise begin the same pass each time.
        if (_parts.Tuning.SleepsWhenIdle)
        {
            _reclaimer.FinishPass(Clock);
        }

        StoreState state = _apply.State;
        // Without disk space, or with a large deletion that is not written, the next start replays the log instead.
        if (state.AppliedIndex > _checkpointer.CheckpointedIndex && state.Before is null && _reserve.Fits(0))
        {
            Write(_checkpointer.Begin(state, FrozenSet<int>.Empty));
        }

        if (_parts.Tuning.SleepsWhenIdle)
        {
            ShrinkTree(state);
            DoUnlessFull(ShrinkLog);
        }
    }

    /// <summary>Moves the live pages to a new file, and writes roots until none names the old ones.</summary>
    private void ShrinkTree(StoreState state)
    {
        if (state.AppliedIndex != _checkpointer.CheckpointedIndex || state.Before is not null
            || !_reclaimer.IsTreeWorthRewriting(_checkpointer.WrittenBytes))
        {
            return;
        }

        // The pages that the last batch has replaced keep their files until the next batch ends.
        _parts.Pages.Freeze();
        try
        {
            for (int round = 0; round < ReclaimPass.CheckpointsPerRound && _reserve.Fits(0); round++)
            {
                _parts.Pages.Evict();
                Write(_checkpointer.Begin(state, _reclaimer.SparseTreeSegments(thorough: true)));
            }
        }
        catch (Exception exception) when (StoreDamageException.Find(exception) is not null)
        {
            // All writes are saved. Reads and the scrubber report the damage, while the store can still be repaired.
            _checkpointer.Abandon();
        }
    }

    /// <summary>
    /// Frees the log's disk space, since the program may not run again for a long time. A small log is not worth the
    /// syncs.
    /// </summary>
    private void ShrinkLog()
    {
        // A slow disk may have completed the last entries too late to be applied; they are then only in the log.
        bool isSaved = _checkpointer.NewestRoot?.State.AppliedIndex == _parts.Log.LastIndex && _parts.Log.IsIdle;
        if (isSaved && _parts.Log.FileBytes > _parts.Tuning.KeptLogBytes && _reserve.Fits(0))
        {
            _checkpointer.RepeatRoot();
            _checkpointer.RemoveUnnamedFiles(_reclaimer.GuardedFiles);
            _parts.Log.Shrink(_parts.Disk);
        }
    }

    /// <summary>The last step of a clean stop: the next start need not search for the end of the log.</summary>
    public void WriteLogEnd()
    {
        if (_reserve.Fits(0) && _parts.Log.IsIdle)
        {
            DoUnlessFull(() => CleanShutdownMarker.Write(_parts.Disk, _parts.Log));
        }
    }

    /// <summary>Runs work that the next start can do without, and gives up if the disk is full.</summary>
    private static void DoUnlessFull(Action work)
    {
        try
        {
            work();
        }
        catch (DiskException exception) when (exception.Error == DiskError.Full)
        {
            // The next start recovers from the log, and does not need this work.
        }
    }

    private TimeSpan SleepTime()
    {
        if (_requested || _reclaimer.IsCopying || (_pass.WantsCheckpoint && _reserve.Fits(0)))
        {
            return CheckpointPoll;
        }

        if (_segments.IsPrewriting)
        {
            _isIdle = false;
            return PrewriteInterval;
        }

        if (TrySleep())
        {
            return Timeout.InfiniteTimeSpan;
        }

        TimeSpan interval = _parts.Tuning.MaintenanceInterval;
        return (_recovery.IsBusy || _pass.IsRunning) && interval > RecoveryInterval ? RecoveryInterval : interval;
    }

    /// <summary>
    /// True after two rounds without a change between them, if nothing is left to trim or free and the store sleeps
    /// when idle. A concurrent write is either seen here, or sees the sleep flag and wakes this loop.
    /// </summary>
    private bool TrySleep()
    {
        StoreState state = _apply.State;
        bool isUnchanged = ReferenceEquals(_lastState, state);
        if (!isUnchanged)
        {
            _changedAt = Clock.MonotonicMilliseconds;
        }

        _isIdle = isUnchanged && _apply.Trimming.TrimmedTo == state.CompactRevision
            && !_hasReclaimed && !_pass.IsRunning && !_limits.IsCheckpointDue
            && !_reserve.IsLow && !_recovery.IsBusy && !_segments.IsOutOfSpace;
        _lastState = state;
        _isAsleep = _isIdle && _parts.Tuning.SleepsWhenIdle && !_reclaimer.AwaitsCheckpoints && !AwaitsPass(state);
        Interlocked.MemoryBarrier();
        return _isAsleep && ReferenceEquals(_apply.State, state);
    }

    /// <summary>
    /// Regular maintenance skips whatever is newer than the last checkpoint and waits for the next one. An idle store
    /// may get no write, and so no checkpoint, for a long time. So this begins a pass, or waits for its time.
    /// </summary>
    private bool AwaitsPass(StoreState state)
    {
        long garbageMin = Math.Max(_sizes.Value.InUseBytes, _parts.History.Options.SegmentBytesMax / GarbageDivisor);
        bool hasGarbage = _sizes.Value.OnDiskBytes - _sizes.Value.InUseBytes > garbageMin;
        if (state.Revision == _lastPass || !(hasGarbage || _reclaimer.IsTreeWorthRewriting(_checkpointer.WrittenBytes)))
        {
            return false;
        }

        if (hasGarbage || Clock.MonotonicMilliseconds - _changedAt >= RestMilliseconds)
        {
            _lastPass = state.Revision;
            _pass.Request();
        }

        return true;
    }

    /// <summary>Runs on the apply thread.</summary>
    private void Begin(StoreState state, IReadOnlySet<int> sparse) => Volatile.Write(
        ref _started, state.Before is null ? _checkpointer.Begin(state, sparse) : _checkpointer.BeginSpill(state));

    private void Spill(CheckpointStart start)
    {
        if (!_checkpointer.TrySpill(start, _reserve))
        {
            _limits.Backlog.SkippedSpill(start.DeletionBytes);
            return;
        }

        _limits.Backlog.Spilled(start.CopiedLeafBytes, start.DeletionBytes);
        // No more of the log is free, but this wakes the writes that waited for memory.
        _segments.ReleaseThrough(_checkpointer.LogNeededAfter);
    }

    private void Write(CheckpointStart start)
    {
        if (start.IsSpill)
        {
            Spill(start);
            return;
        }

        // Release 0.6.0 cannot open the store after this root, so whoever has upgraded it gets time to go back.
        if (Clock.MonotonicMilliseconds - _openedAt >= _parts.Tuning.CompressionDelay.TotalMilliseconds)
        {
            _parts.CompressIfAllowed();
        }

        _limits.WasCheckpointRefused = !_checkpointer.TryWrite(start);
        if (_limits.WasCheckpointRefused)
        {
            return;
        }

        _limits.Backlog.Checkpointed(
            start.AppliedRequests, start.AppliedBytes, start.CopiedLeafBytes, start.DeletionBytes);
        _reclaimer.Checkpointed();
        _recovery.RootWritten();
        _pass.Checkpointed();
        IReadOnlyList<string> walked = _reserve.IsLow ? [] : Scrubber.WalkedFiles;
        _parts.RemoveUnlessKept(() => _checkpointer.RemoveUnnamedFiles([.. _reclaimer.GuardedFiles, .. walked]));
        _segments.ReleaseThrough(_checkpointer.LogNeededAfter);
    }

    /// <summary>Published whole: readers on other threads never see half of one.</summary>
    private sealed record Box(StoreSizes Value);
}
