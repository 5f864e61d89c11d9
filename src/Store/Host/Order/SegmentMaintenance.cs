using System.Collections.Concurrent;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Log;

namespace Keelson.Store.Host.Order;

/// <summary>
/// Passes work on log segments from the commit loop, which decides what is needed, to the maintenance thread, which may
/// block on the disk.
/// </summary>
/// <remarks>
/// A large segment is prewritten in steps. At once it would saturate the disk, on all members at about the same time,
/// and commits would wait behind it. The steps grow so that it is ready when half of the current one is used.
/// </remarks>
/// <param name="disk">Where the segments are.</param>
/// <param name="fits">Whether the disk has space for this many more bytes.</param>
/// <param name="clock">Tells how long segments last.</param>
internal sealed class SegmentMaintenance(IDisk disk, Func<long, bool> fits, IClock clock)
{
    /// <summary>With less free disk space, no log is retained for lagging members.</summary>
    private const long RetainFreeBytesMin = 1L << 30;

    /// <summary>A segment of up to this many steps is written at once, as all those of an embedded store are.</summary>
    private const int UnpacedStepsMax = 16;

    private const double ReadyAtShare = 0.5;

    private readonly ConcurrentQueue<LogSegmentWork> _wanted = new();
    private readonly ConcurrentQueue<LogSegmentWork> _done = new();
    private readonly LogPace _pace = new(clock);
    private Action _wakeMaintenance = static () => { };
    private Action _wakeCommit = static () => { };
    private long _neededAfter;
    private bool _mayRetain;
    private readonly Lock _waitingLock = new();
    private LogSegmentWork? _waitingForSpace;
    private int _inUse;
    private double _fullInUse;
    private double _usedShare;
    private LogSegmentWork? _unfinished;
    private long _firstSegment;
    private long _reachedSegment;
    private long _notedSegment;
    private volatile bool _isOutlineWanted;
    private volatile LogOutline? _outline;

    /// <inheritdoc cref="EngineTuning.PrewriteStepBytes"/>
    public int StepBytes { get; init; } = EngineTuning.Default.PrewriteStepBytes;

    /// <summary>Whether <see cref="Run()"/> has more steps to do. Maintenance thread.</summary>
    public bool IsPrewriting => _unfinished is not null;

    public void Connect(Action wakeMaintenance, Action wakeCommit)
    {
        _wakeMaintenance = wakeMaintenance;
        _wakeCommit = wakeCommit;
    }

    /// <summary>Log segments that a start would read. Any thread.</summary>
    public int InUse => Volatile.Read(ref _inUse);

    /// <inheritdoc cref="LogAppender.FullSegmentsNeeded"/>
    /// <remarks>Any thread.</remarks>
    public double FullInUse => Volatile.Read(ref _fullInUse);

    /// <summary>A new segment is needed and does not fit on the disk. Any thread.</summary>
    public bool IsOutOfSpace
    {
        get
        {
            lock (_waitingLock)
            {
                return _waitingForSpace is not null;
            }
        }
    }

    /// <summary>Earlier segments may have been recycled by <see cref="Run()"/>. Maintenance thread.</summary>
    public long FirstSegment => Volatile.Read(ref _firstSegment);

    /// <summary>Null until the commit loop has responded to <see cref="RequestOutline"/>. Maintenance thread.</summary>
    public LogOutline? Outline => _outline;

    public void RequestOutline()
    {
        _outline = null;
        _isOutlineWanted = true;
        _wakeCommit();
    }

    /// <summary>Does the requested work. Maintenance thread.</summary>
    public void Run()
    {
        long reached = Volatile.Read(ref _reachedSegment);
        if (reached > _notedSegment && LogReach.TryAdvance(disk, reached))
        {
            _notedSegment = reached;
        }

        LogSegmentWork? waiting = SetWaiting(null) ?? _unfinished;
        _unfinished = null;
        while (_wanted.TryDequeue(out LogSegmentWork? work))
        {
            Run(work);
        }

        if (waiting is not null)
        {
            Run(waiting);
        }
    }

    /// <summary>
    /// Both roots include the entries up to this one, so their segments may be removed. Maintenance thread.
    /// </summary>
    public void ReleaseThrough(LogIndex index)
    {
        Volatile.Write(ref _mayRetain, fits(RetainFreeBytesMin));
        Volatile.Write(ref _neededAfter, index.Value);
        _wakeCommit();
    }

    /// <inheritdoc cref="Exchange(LogAppender, LogRetention)"/>
    public void Exchange(LogAppender log) => Exchange(log, LogRetention.None);

    /// <summary>Returns completed work to the log and collects new work. Commit loop.</summary>
    /// <param name="hold">
    /// The log to retain for other members, if the disk had enough space at the last checkpoint.
    /// </param>
    public void Exchange(LogAppender log, LogRetention hold)
    {
        while (_done.TryDequeue(out LogSegmentWork? work))
        {
            log.CompleteSegmentWork(work);
        }

        var needed = new LogIndex(Volatile.Read(ref _neededAfter));
        int freed = log.Reclaim(needed, Volatile.Read(ref _mayRetain) ? hold : LogRetention.None);
        if (freed > 0)
        {
            // Spare segments are kept only if the disk has space for as much again.
            log.KeepSpare(fits(freed * (long)log.SegmentBytes) ? freed : 0);
        }

        Volatile.Write(ref _inUse, log.SegmentsNeeded);
        Volatile.Write(ref _fullInUse, log.FullSegmentsNeeded);
        Volatile.Write(ref _usedShare, log.UsedShare);
        Volatile.Write(ref _firstSegment, log.FirstSegment);
        if (log.ReachedSegment > _reachedSegment)
        {
            Volatile.Write(ref _reachedSegment, log.ReachedSegment);
            _wakeMaintenance();
        }

        if (_isOutlineWanted)
        {
            _isOutlineWanted = false;
            _outline = log.Outline;
        }

        log.IsSlow = log.Begun is { } current && _pace.IsSlow(current);
        Want(FindAlternative(log));
        while (log.TakeSegmentWork() is { } work)
        {
            Want(work);
        }
    }

    /// <summary>What to do instead of the work that waits for space; null if there is no alternative.</summary>
    private LogSegmentWork? FindAlternative(LogAppender log)
    {
        // Under the lock: if maintenance found no waiting work meanwhile, it would sleep and nobody would retry.
        lock (_waitingLock)
        {
            LogSegmentWork? alternative = _waitingForSpace is null ? null : log.RecycleInstead(_waitingForSpace);
            if (alternative == _waitingForSpace)
            {
                return null;
            }

            _waitingForSpace = null;
            return alternative;
        }
    }

    private LogSegmentWork? SetWaiting(LogSegmentWork? work)
    {
        lock (_waitingLock)
        {
            LogSegmentWork? before = _waitingForSpace;
            _waitingForSpace = work;
            return before;
        }
    }

    private void Want(LogSegmentWork? work)
    {
        if (work is not null)
        {
            _wanted.Enqueue(work);
            _wakeMaintenance();
        }
    }

    private void Run(LogSegmentWork work)
    {
        if (!TryRun(work))
        {
            // Without a new segment writes wait, and reads continue. Only one segment is prepared at a time, so there
            // is at most one waiting.
            SetWaiting(work with { FilledBytes = 0 });
        }
    }

    private int EndOfStep(LogSegmentWork work)
    {
        if (work.Kind != LogSegmentWorkKind.Prewrite || work.SegmentBytes / StepBytes <= UnpacedStepsMax)
        {
            return work.SegmentBytes;
        }

        int due = (int)(Math.Min(1, Volatile.Read(ref _usedShare) / ReadyAtShare) * work.SegmentBytes);
        return Math.Max(work.FilledBytes + StepBytes, LogFormat.AlignBlock(due));
    }

    private bool TryRun(LogSegmentWork work)
    {
        if (work is { Kind: LogSegmentWorkKind.Prewrite, IsFirst: false }
            && !fits(work.SegmentBytes - work.FilledBytes))
        {
            if (work.FilledBytes > 0)
            {
                disk.Delete(LogSegmentName.OfPrewrite(work.Number));
            }

            return false;
        }

        try
        {
            if (EndOfStep(work) is var end && end < work.SegmentBytes)
            {
                _unfinished = work.FillTo(disk, end);
                return true;
            }

            work.Run(disk);
            _done.Enqueue(work);
            _wakeCommit();
            return true;
        }
        catch (DiskException exception)
            when (exception.Error == DiskError.Full && work.Kind == LogSegmentWorkKind.Prewrite)
        {
            // Other programs may fill the disk at any moment, even before the first segment is written.
            return false;
        }
    }
}
