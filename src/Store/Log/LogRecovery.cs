using Keelson.Base.Identity;
using Keelson.Base.Seams;

namespace Keelson.Store.Log;

/// <summary>
/// Opens the log after a clean stop or a crash. The result is either damage to report, or entries to replay and an
/// appender at the end of the log. Safe to interrupt and repeat.
/// </summary>
/// <remarks>
/// <para>
/// Nothing is ever written behind the end of the chain in its last segment. Recovery begins a new segment, whose first
/// record has the next sequence number and the hash of the last valid record. Once that is durable, no later recovery
/// can accept the records after the cut.
/// </para>
/// <para>
/// Example: record 6 was torn by a power failure, and record 7 is whole, because its write was faster. The log ends
/// with record 5. The new segment starts with another record 6, which contains the hash of record 5. Record 7 contains
/// the hash of the torn record 6, and so can never become part of the log.
/// </para>
/// </remarks>
internal sealed class LogRecovery
{
    /// <summary>
    /// A longer log gets its next segment right at the start. Old segments can be freed only once a later one exists,
    /// and with many of them the first write would wait for that.
    /// </summary>
    private const int UntouchedSegmentsMax = 2;

    private readonly IDisk _disk;
    private readonly LogOptions _options;
    private readonly LogScan _scan;

    private LogRecovery(IDisk disk, LogOptions options, LogRecoveryPoint point)
    {
        _disk = disk;
        _options = options;
        _scan = new LogScan(disk, point) { NextHeader = CleanShutdownMarker.TryRead(disk) };
        Damage = _scan.Run();
        if (Damage is not null)
        {
            return;
        }

        RemoveUnfinished();
        if ((IsAfterCleanStop && _scan.Chain.Count <= UntouchedSegmentsMax) || _scan.Numbers.Count == 0)
        {
            Appender = ContinueWithFirstWrite(point.Incarnation);
            return;
        }

        if (!IsAfterCleanStop)
        {
            RewriteUnproven();
        }

        CleanShutdownMarker.Delete(_disk);
        Appender = BeginSegment(point.Incarnation);
    }

    /// <summary>
    /// The damage to durable records, or null. Damage means that nothing was changed and that there is no appender.
    /// </summary>
    public LogDamage? Damage { get; }

    /// <summary>The appender for new records, owned by the caller; null if there is damage.</summary>
    public LogAppender? Appender { get; }

    /// <summary>
    /// Whether the previous process recorded that nothing was in flight when it stopped. Everything it wrote is then
    /// durable, including the roots.
    /// </summary>
    public bool IsAfterCleanStop => _scan.NextHeader is { } next && _scan.Tail.IsContinuedBy(next);

    /// <summary>The last term and vote.</summary>
    public HardStateRecord HardState => _scan.Tail.HardState;

    /// <summary>The index of the last entry; 0 if there is none.</summary>
    public LogIndex LastIndex => _scan.Tail.Index;

    public Term LastTerm => _scan.Tail.Term;

    /// <summary>Opens the log in <paramref name="disk"/>, or creates it in an empty directory.</summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    /// <exception cref="StoreVersionException">A newer program wrote the log. Nothing was changed.</exception>
    public static LogRecovery Open(IDisk disk, LogOptions options, LogRecoveryPoint point)
    {
        options.Check();
        return new LogRecovery(disk, options, point);
    }

    /// <summary>
    /// Reads the entries after <paramref name="after"/>, which is usually the applied index of the newest root.
    /// </summary>
    public LogReplay Replay(LogIndex after) => new(_disk, _scan, after);

    /// <summary>
    /// Writes the same bytes again where no watermark proves them durable. The previous process may have died when they
    /// were only in the page cache, or after a failed write that left the cache and the disk different (Rebello et al.,
    /// USENIX ATC 2020). If they were served now and lost in the next power failure, an acknowledged write would be
    /// lost.
    /// </summary>
    private void RewriteUnproven()
    {
        foreach (LogExtent write in _scan.Unproven)
        {
            using var reader = new LogReader(_disk, write.Segment);
            int length = LogFormat.AlignBlock(write.End) - write.Offset;
            reader.File.WriteDurable(write.Offset, reader.View(write.Offset, length));
        }
    }

    private void RemoveUnfinished()
    {
        foreach (string name in _disk.List())
        {
            if (LogSegmentName.IsPrewrite(name))
            {
                _disk.Delete(name);
            }
        }
    }

    /// <summary>
    /// Nothing was in flight, so nothing has to be cut off. A program that only reads leaves the log as it is.
    /// </summary>
    private LogAppender ContinueWithFirstWrite(ulong incarnation)
    {
        List<LogSegment> chain = _scan.Chain;
        var appender = new LogAppender(_options, incarnation, _scan.Tail, chain);
        long chainFirst = chain.Count == 0 ? 0 : chain[0].Number;
        long chainLast = chain.Count == 0 ? 0 : chain[^1].Number;
        appender.AdoptUnused(
            _scan.Numbers.FindAll(number => number < chainFirst).ConvertAll(FreeSegment),
            _scan.Numbers.FindAll(number => number > chainLast).ConvertAll(FreeSegment),
            _scan.Numbers.Count == 0 ? 0 : _scan.Numbers[^1]);
        return appender;
    }

    private LogAppender BeginSegment(ulong incarnation)
    {
        List<LogSegment> chain = _scan.Chain;
        long numberLast = _scan.Numbers[^1];
        List<PreparedSegment> ready = CollectReady(chain.Count == 0 ? 0 : chain[^1].Number, ref numberLast);
        List<LogSegment> free = [];
        foreach (long number in _scan.Numbers)
        {
            if (chain.Count > 0 && number < chain[0].Number)
            {
                free.Add(FreeSegment(number));
            }
        }

        bool reuses = ReusesLastSegment;
        LogTail tail = reuses ? _scan.TailBeforeLastSegment : _scan.Tail;
        var appender = new LogAppender(_options, incarnation, tail, reuses ? chain[..^1] : chain);
        appender.AdoptSegments(ready, free, numberLast);
        WriteStart(_disk, appender);
        return appender;
    }

    /// <summary>
    /// Whether the last segment is restarted instead of beginning a new one. It holds only its start, there is nothing
    /// after it, and an earlier segment holds all that the start repeats. A torn rewrite of that one block therefore
    /// leaves the chain as it is.
    /// </summary>
    private bool ReusesLastSegment =>
        _scan.Chain.Count > 1
        && !_scan.HasLeftovers
        && _scan.Chain[^1].Bytes <= _options.SegmentBytes
        && _scan.Tail.Next.Value == _scan.Chain[^1].First.Value + 1;

    /// <summary>Turns the files after the chain into prepared segments; creates one if there is none.</summary>
    private List<PreparedSegment> CollectReady(long chainLast, ref long numberLast)
    {
        var ready = new List<PreparedSegment>();
        foreach (long number in _scan.Numbers)
        {
            if (number <= chainLast)
            {
                continue;
            }

            switch (Inspect(number, out int bytes))
            {
                case LogSegmentWorkKind.Delete:
                    _disk.Delete(LogSegmentName.Of(number));
                    break;
                case LogSegmentWorkKind.Recycle:
                    _disk.Rename(LogSegmentName.Of(number), LogSegmentName.Of(++numberLast));
                    ready.Add(new PreparedSegment(numberLast, bytes));
                    break;
                default:
                    ready.Add(new PreparedSegment(number, bytes));
                    break;
            }
        }

        ready.Sort(static (one, other) => one.Number.CompareTo(other.Number));
        if (ReusesLastSegment)
        {
            ready.Insert(0, new PreparedSegment(chainLast, _scan.Chain[^1].Bytes));
        }

        if (ready.Count == 0)
        {
            int last = _scan.Chain.Count == 0 ? 0 : Math.Min(_scan.Chain[^1].Bytes, LogOptions.StartSegmentBytesMax);
            // A nearly full disk must not keep the store from starting, since only deletions may free it.
            long fitting = _disk.FreeBytes / 2 / LogOptions.BlockBytes * LogOptions.BlockBytes;
            int bytes = (int)Math.Clamp(Math.Min(last, fitting), _options.FirstSegmentBytes, _options.SegmentBytes);
            new LogSegmentWork(LogSegmentWorkKind.Prewrite, ++numberLast, 0, bytes).Run(_disk);
            ready.Add(new PreparedSegment(numberLast, bytes));
        }
        else
        {
            // Also makes a rename durable that the previous process did not sync. Creating a segment has already done
            // so.
            _disk.Sync();
        }

        return ready;
    }

    /// <summary>
    /// What to do with a file after the chain. If it has a start record that never became part of the chain, it gets a
    /// new number, because the record is valid only in a segment of the old number.
    /// </summary>
    private LogSegmentWorkKind Inspect(long number, out int bytes)
    {
        using var reader = new LogReader(_disk, number);
        bytes = reader.Length;
        if (bytes < LogOptions.SegmentBytesMin || bytes > _options.SegmentBytes || bytes % LogOptions.BlockBytes != 0)
        {
            return LogSegmentWorkKind.Delete;
        }

        return LogScan.TryReadStart(reader, out _, out _)
            ? LogSegmentWorkKind.Recycle
            : LogSegmentWorkKind.Prewrite;
    }

    private LogSegment FreeSegment(long number)
    {
        using var reader = new LogReader(_disk, number);
        return new LogSegment(number, default, default, reader.Length);
    }

    /// <summary>Writes the start of the next segment durably, before anything else is written to the log.</summary>
    internal static void WriteStart(IDisk disk, LogAppender appender)
    {
        appender.StageSegmentStart();
        LogWrite write = appender.TakeWrite();
        using IDiskFile file = disk.Open(write.SegmentName, DiskOpenMode.Existing);
        file.WriteDurable(write.Offset, write.Bytes);
        appender.Complete(write);
    }
}
