using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Base.Seams;

namespace Keelson.Store.Log;

/// <summary>Which segment files the log uses next, and which it no longer needs.</summary>
internal sealed partial class LogAppender
{
    /// <summary>The number of segments prepared ahead, so that no commit waits for one.</summary>
    private const int ReadySegmentsTarget = 1;

    /// <summary>The number of unneeded segments that are always kept for recycling.</summary>
    private const int SpareSegmentsMin = 2;

    /// <summary>The minimum recovery cost of a segment: see <see cref="FullSegmentsNeeded"/>.</summary>
    private const double SmallSegmentCost = 0.25;

    private readonly List<LogSegment> _segments = [];
    private readonly Queue<PreparedSegment> _ready = new();
    private readonly Queue<LogSegment> _freeSegments = new();

    /// <summary>
    /// Prepared segments that are too small for the next record. They must be gone before a later segment is written
    /// to: recovery would take the first of them for the end of the log.
    /// </summary>
    private readonly Queue<PreparedSegment> _skipped = new();

    private long _numberLast;
    private int _preparing;
    private int _bytesWanted;
    private bool _isGrowing;
    private int _spareMax = SpareSegmentsMin;

    /// <summary>The number of segments that hold the log, including the current one.</summary>
    public int SegmentsInUse => _segments.Count;

    /// <summary>The number of the oldest segment in use; 0 without one.</summary>
    public long FirstSegment => _segments.Count == 0 ? 0 : _segments[0].Number;

    /// <summary>
    /// The current segment, once this process has a durable record behind its start; otherwise 0. A recovery may begin
    /// a segment again that has only its start.
    /// </summary>
    public long ReachedSegment => HasBegun && Durable.Sequence > CurrentSegment.First ? CurrentSegment.Number : 0;

    public LogOutline Outline => new([.. _segments], Durable.Sequence, _tail);

    /// <summary>The number of them that recovery would read, as of the last reclaim.</summary>
    public int SegmentsNeeded { get; private set; } = 1;

    /// <summary>
    /// The cost of recovering these segments, in segments of the maximum size. A small one counts as a quarter, because
    /// opening it has a cost too. One from when the maximum was larger counts as only one: the last segments stay until
    /// the next write, so that write must not wait for them to be freed.
    /// </summary>
    public double FullSegmentsNeeded { get; private set; }

    /// <summary>How much of the current segment is used, from 0 to 1; 1 if a record waits for the next one.</summary>
    public double UsedShare => HasBegun && _bytesWanted == 0 ? (double)_offset / CurrentSegment.Bytes : 1;

    /// <summary>The segment that this process writes to; null before it has begun one.</summary>
    public LogSegment? Begun => HasBegun ? CurrentSegment : null;

    /// <summary>Whether segments of the current size last long enough, so that the next need not be larger.</summary>
    public bool IsSlow { get; set; }

    private LogSegment CurrentSegment => _segments[^1];

    /// <summary>Whether this process has begun a segment; it never writes to one of an earlier process.</summary>
    private bool HasBegun => _segmentName.Length > 0;

    /// <summary>
    /// Whether a next segment will be needed. A program that only reads writes nothing after the start.
    /// </summary>
    private bool IsUsed => _bytesWanted > 0 || _offset > LogOptions.BlockBytes || _staged is not null;

    /// <inheritdoc cref="Reclaim(LogIndex, LogRetention)"/>
    public int Reclaim(LogIndex olderApplied) => Reclaim(olderApplied, LogRetention.None);

    /// <summary>
    /// Releases the segments that no root needs, and returns their number. <paramref name="olderApplied"/> is the
    /// applied index of the older root slot. Segments that <paramref name="retention"/> asks for stay.
    /// </summary>
    public int Reclaim(LogIndex olderApplied, LogRetention retention)
    {
        int free = LogReclaim.CountFree(_segments, olderApplied, _provenDurable);
        SegmentsNeeded = _segments.Count - free;
        FullSegmentsNeeded = CostOfSegmentsFrom(free);
        int unretained = LogReclaim.CountFree(_segments, retention.After, _provenDurable);
        int count = Math.Min(free, Math.Min(unretained, CountBeforeNewest(retention.Segments)));
        count = Math.Max(count, Math.Min(free, _segments.Count - LogRetention.SegmentsMax));
        for (int position = 0; position < count; position++)
        {
            _freeSegments.Enqueue(_segments[position]);
        }

        _segments.RemoveRange(0, count);
        Locations?.ForgetBefore(_segments.Count == 0 ? 0 : _segments[0].Number);
        if (_segments.Count > 1 && _segments[1].IndexMaxBefore <= olderApplied)
        {
            // The segment is no longer needed, but the next one's start is not proven durable yet. An idle log writes a
            // watermark for it.
            _startToProve = _segments[1].First;
        }

        return count;
    }

    /// <summary>
    /// Sets how many unneeded segments are recycled instead of deleted, at least two. A checkpoint frees about as many
    /// as the log uses until the next one, and a deleted segment must be written in full again.
    /// </summary>
    public void KeepSpare(int count) => _spareMax = Math.Max(count, SpareSegmentsMin);

    /// <summary>The size of all segment files, including prepared and spare ones.</summary>
    public long FileBytes
    {
        get
        {
            long bytes = 0;
            foreach (LogSegment segment in _segments)
            {
                bytes += segment.Bytes;
            }

            foreach (LogSegment segment in _freeSegments)
            {
                bytes += segment.Bytes;
            }

            foreach (PreparedSegment segment in _ready)
            {
                bytes += segment.Bytes;
            }

            return bytes;
        }
    }

    /// <summary>
    /// Leaves a single small segment, which holds only its start. The log has ended: nothing may be written to it any
    /// more. Both roots have applied every entry.
    /// </summary>
    /// <param name="disk">Where the segments are.</param>
    public void Shrink(IDisk disk)
    {
        Invariant.Require(IsIdle);
        _freeSegments.Clear();
        _skipped.Clear();
        _ready.Clear();
        var last = new PreparedSegment(++_numberLast, LogOptions.SegmentBytesMin);
        new LogSegmentWork(LogSegmentWorkKind.Prewrite, last.Number, 0, last.Bytes).Run(disk);
        _ready.Enqueue(last);
        LogRecovery.WriteStart(disk, this);
        _segments.RemoveRange(0, _segments.Count - 1);
        foreach (string name in disk.List())
        {
            // This includes files whose pending segment work will never run.
            if (LogSegmentName.TryParse(name, out long number) && number != last.Number)
            {
                disk.Delete(name);
            }
        }
    }

    /// <summary>
    /// The next task for segment files, or null. Call this after every write and every reclaim. Run the task on a
    /// thread that may block, and pass it to <see cref="CompleteSegmentWork"/>.
    /// </summary>
    public LogSegmentWork? TakeSegmentWork()
    {
        if (IsUsed && _skipped.TryDequeue(out PreparedSegment? skipped))
        {
            return new LogSegmentWork(LogSegmentWorkKind.Delete, 0, skipped.Number, skipped.Bytes);
        }

        bool wanted = IsUsed && _ready.Count + _preparing < ReadySegmentsTarget;
        if (!wanted && (!HasBegun || _freeSegments.Count <= _spareMax))
        {
            return null;
        }

        if (!_freeSegments.TryDequeue(out LogSegment? free))
        {
            return Prepare(LogSegmentWorkKind.Prewrite, 0, NextSegmentBytes);
        }

        return wanted && CanRecycle(free, NextSegmentBytes)
            ? Prepare(LogSegmentWorkKind.Recycle, free.Number, free.Bytes)
            : new LogSegmentWork(LogSegmentWorkKind.Delete, 0, free.Number, free.Bytes);
    }

    /// <summary>
    /// Called when the disk has no space for a prewritten segment. Recycles one that was freed meanwhile, or else
    /// prepares the smallest sufficient one, using the disk reserve if there is no other segment to write to.
    /// </summary>
    public LogSegmentWork RecycleInstead(LogSegmentWork prewrite)
    {
        for (int left = _freeSegments.Count; left > 0; left--)
        {
            LogSegment free = _freeSegments.Dequeue();
            if (CanRecycle(free, _bytesWanted))
            {
                return new LogSegmentWork(LogSegmentWorkKind.Recycle, prewrite.Number, free.Number, free.Bytes);
            }

            _freeSegments.Enqueue(free);
        }

        int bytesMin = Math.Max(_bytesWanted, _options.FirstSegmentBytes);
        return prewrite with
        {
            SegmentBytes = Math.Min(prewrite.SegmentBytes, bytesMin),
            IsFirst = !HasBegun && _ready.Count == 0,
        };
    }

    /// <summary>Called when the task is done and its result is durable.</summary>
    public void CompleteSegmentWork(LogSegmentWork work)
    {
        if (work.Kind != LogSegmentWorkKind.Delete)
        {
            Invariant.Require(_preparing > 0);
            _preparing--;
            // A larger record may have come meanwhile.
            Queue<PreparedSegment> target = work.SegmentBytes < _bytesWanted ? _skipped : _ready;
            target.Enqueue(new PreparedSegment(work.Number, work.SegmentBytes));
        }
    }

    /// <summary>
    /// Takes over what recovery found: prepared segments in order, unneeded ones, and the highest number ever used.
    /// </summary>
    internal void AdoptSegments(IEnumerable<PreparedSegment> ready, IEnumerable<LogSegment> free, long numberLast)
    {
        foreach (PreparedSegment segment in ready)
        {
            _ready.Enqueue(segment);
        }

        foreach (LogSegment segment in free)
        {
            _freeSegments.Enqueue(segment);
        }

        _numberLast = numberLast;
    }

    /// <summary>
    /// Takes over the files of a log that was shut down cleanly. Those after the chain must be gone before a later
    /// segment is written to, or recovery would take them for the end of the log; the last one is reused as that
    /// segment.
    /// </summary>
    internal void AdoptUnused(List<LogSegment> before, List<LogSegment> after, long numberLast)
    {
        for (int position = 0; position < after.Count - 1; position++)
        {
            _skipped.Enqueue(new PreparedSegment(after[position].Number, after[position].Bytes));
        }

        AdoptSegments([], after.Count == 0 ? before : [after[^1], .. before], numberLast);
    }

    /// <summary>Stages only the start of the next segment, which recovery writes before anything else.</summary>
    internal void StageSegmentStart()
    {
        Invariant.Require(_staged is null);
        _staged = _freeWrites.Pop();
        BeginSegment(_staged);
    }

    /// <summary>How many segments come before the newest ones that amount to so many of the maximum size.</summary>
    private int CountBeforeNewest(int fullSegments)
    {
        int count = _segments.Count;
        for (long bytes = (long)fullSegments * _options.SegmentBytes; bytes > 0 && count > 0; count--)
        {
            bytes -= _segments[count - 1].Bytes;
        }

        return count;
    }

    private double CostOfSegmentsFrom(int first)
    {
        double cost = 0;
        for (int position = first; position < _segments.Count; position++)
        {
            cost += Math.Clamp((double)_segments[position].Bytes / _options.SegmentBytes, SmallSegmentCost, 1);
        }

        return cost;
    }

    /// <summary>
    /// Twice the current size if the log filled the previous segment quickly. A segment begun by a restart says nothing
    /// about the log's growth, so a program that is started often keeps a small log.
    /// </summary>
    private int NextSegmentBytes
    {
        get
        {
            int last = _segments.Count == 0 ? 0 : CurrentSegment.Bytes;
            long grown = Math.Min((_isGrowing && !IsSlow ? 2L : 1L) * last, _options.GrownSegmentBytes);
            if (!HasBegun)
            {
                grown = Math.Min(grown, LogOptions.StartSegmentBytesMax);
            }

            long bytes = Math.Max(grown, _options.FirstSegmentBytes);
            while (bytes < _bytesWanted)
            {
                bytes *= 2;
            }

            return (int)Math.Min(bytes, _options.SegmentBytes);
        }
    }

    private bool CanRecycle(LogSegment free, int bytesMin) =>
        free.Bytes >= bytesMin && free.Bytes <= _options.SegmentBytes;

    /// <summary>
    /// Whether a segment is ready that holds a record of this size after its start. If not, the next one to be prepared
    /// will, and those that are ready are given up.
    /// </summary>
    private bool HasReadySegment(int recordBytes)
    {
        int needed = LogFormat.AlignBlock(LogOptions.BlockBytes + recordBytes);
        if (_ready.TryPeek(out PreparedSegment? next) && next.Bytes >= needed)
        {
            return true;
        }

        while (_ready.TryDequeue(out PreparedSegment? skipped))
        {
            _skipped.Enqueue(skipped);
        }

        _bytesWanted = Math.Max(_bytesWanted, needed);
        return false;
    }

    private LogSegmentWork Prepare(LogSegmentWorkKind kind, long source, int bytes)
    {
        _preparing++;
        return new LogSegmentWork(kind, ++_numberLast, source, bytes);
    }

    private void BeginSegment(LogWrite write)
    {
        Invariant.Require(_ready.Count > 0);
        (long number, int bytes) = _ready.Dequeue();
        _bytesWanted = 0;
        Invariant.Require(_segments.Count == 0 || number > CurrentSegment.Number);
        var segment = new LogSegment(number, _tail.Next, _tail.IndexMax, bytes);
        _segments.Add(segment);
        _segmentName = segment.Name;
        _offset = 0;
        write.Begin(number, _segmentName, 0);
        Span<byte> payload = stackalloc byte[LogFormat.StartPayloadBytes];
        new SegmentStart(bytes, _tail.IndexMax, _tail.HardState).WriteTo(payload);
        Append(LogRecordKind.SegmentStart, _tail.Index, _tail.Term, payload);
        Seal(LogFormat.FlagEndsBlock);
        write.PadTo(LogOptions.BlockBytes);
    }
}
