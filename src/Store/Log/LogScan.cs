using Keelson.Base.Identity;
using Keelson.Base.Seams;

namespace Keelson.Store.Log;

/// <summary>
/// Follows the log's hash chain to its end. Decides whether the data there is a torn write, which is cut off, or damage
/// to durable records. Read-only.
/// </summary>
/// <remarks>
/// <para>
/// The scan starts at the newest segment before which the older root has applied every entry. A record is part of the
/// chain if its checksum is correct, it names its segment and the segment's incarnation, has the next sequence number,
/// and contains the hash of the previous record. The first record of the next segment is checked first: records that an
/// earlier recovery cut off must not be accepted, even if they become readable again.
/// </para>
/// <para>
/// Every record also contains a watermark: the last record that was durable when it was written. Example: the chain
/// ends after record 5, and record 7 is found later in the file. If its watermark is 5 or less, record 6 was still in
/// flight and was never acknowledged: a torn write. If its watermark is 6, record 6 was durable once: damage.
/// </para>
/// </remarks>
internal sealed class LogScan(IDisk disk, LogRecoveryPoint point)
{
    private readonly List<long> _numbers = [];
    // An initial capacity avoids the JIT compilation that an empty collection of structs needs.
    private readonly List<LogExtent> _writes = new(4);
    private SequenceNumber _watermark;
    private string _endFile = LogSegmentName.Of(1);
    private int _endOffset;
    private string _found = "no segment";
    private bool _endsWithFile;

    /// <summary>The numbers of all segment files, ascending.</summary>
    public List<long> Numbers => _numbers;

    /// <summary>The segments of the chain.</summary>
    public List<LogSegment> Chain { get; } = [];

    public List<LogTruncation> Truncations { get; } = [];

    public LogTail Tail { get; private set; } = LogTail.Empty;

    /// <summary>The end of the log before the first segment of the chain.</summary>
    public LogTail Start { get; private set; } = LogTail.Empty;

    /// <summary>
    /// Writes whose records no watermark proves durable. An earlier process may have died between write and sync, so
    /// that only the page cache holds them.
    /// </summary>
    public List<LogExtent> Unproven => _writes;

    /// <summary>
    /// The end of the chain before the last segment's start. A last segment with nothing else in it is begun again, so
    /// that a process that dies again and again while starting does not use up a segment each time.
    /// </summary>
    public LogTail TailBeforeLastSegment { get; private set; }

    /// <summary>Whether there may be records after the end, from writes that were in flight.</summary>
    public bool HasLeftovers { get; private set; }

    /// <summary>The header of the record after a clean stop (<see cref="CleanShutdownMarker"/>), or null.</summary>
    public LogRecordHeader? NextHeader { get; init; }

    public LogDamage? Run()
    {
        long reached = 0;
        foreach (string name in disk.List())
        {
            reached = Math.Max(reached, LogReach.NumberOf(name));
            if (LogSegmentName.TryParse(name, out long number))
            {
                _numbers.Add(number);
            }
        }

        // List is in ordinal order, and names of 16 digits sort as numbers.
        int first = FindFirst();
        if (first >= 0)
        {
            Follow(first);
        }

        return FindMissingBeforeEnd() ?? FindLaterWatermark() ?? FindMissingApplied() ?? FindCutOff()
            ?? FindMissingRoots() ?? FindMissingSegment(reached);
    }

    /// <summary>Everything before the position in the clean shutdown marker was durable.</summary>
    private LogDamage? FindMissingBeforeEnd() => NextHeader is not { } next || Tail.Next >= next.Sequence
        ? null
        : Damage(
            Expected(),
            $"{_found}; {CleanShutdownMarker.FileName} says that the log continues to sequence {next.Sequence}");

    /// <summary>Reads the start record of a segment; false if it is damaged.</summary>
    public static bool TryReadStart(LogReader reader, out LogRecordHeader header, out SegmentStart start)
    {
        start = default;
        if (!reader.TryRead(0, out header, out ReadOnlySpan<byte> record)
            || header.Kind != LogRecordKind.SegmentStart || !header.EndsBlock)
        {
            return false;
        }

        start = SegmentStart.ReadFrom(record[LogFormat.HeaderBytes..]);
        return true;
    }

    private int FindFirst()
    {
        for (int position = _numbers.Count - 1; position >= 0; position--)
        {
            using var reader = new LogReader(disk, _numbers[position]);
            if (TryReadStart(reader, out LogRecordHeader header, out SegmentStart start)
                && start.IndexMaxBefore <= point.OlderApplied)
            {
                Start = Tail = new LogTail
                {
                    Next = header.Sequence,
                    Hash = header.PreviousHash,
                    Index = header.Index,
                    Term = header.Term,
                    IndexMax = start.IndexMaxBefore,
                    HardState = start.HardState,
                };
                return position;
            }
        }

        return -1;
    }

    private void Follow(int position)
    {
        bool continues = true;
        while (continues)
        {
            LogRecordHeader? next = position + 1 < _numbers.Count ? StartOf(_numbers[position + 1]) : null;
            using var reader = new LogReader(disk, _numbers[position]);
            continues = FollowSegment(reader, _numbers[position], next);
            position++;
        }
    }

    private LogRecordHeader? StartOf(long number)
    {
        using var reader = new LogReader(disk, number);
        return TryReadStart(reader, out LogRecordHeader header, out _) ? header : null;
    }

    /// <summary>Follows the chain through a segment; true if the next segment's start continues it.</summary>
    private bool FollowSegment(LogReader reader, long number, LogRecordHeader? nextStart)
    {
        LogTail before = Tail;
        ulong incarnation = 0;
        int offset = 0;
        while (offset == 0 || nextStart is not { } next || !Tail.IsContinuedBy(next))
        {
            if (!TryAccept(reader, offset, ref incarnation, out LogRecordHeader header))
            {
                // The next segment's start does not continue the chain either, so it ends here even in a full segment.
                (_endFile, _endOffset, _found) = (LogSegmentName.Of(number), offset, reader.Error);
                _endsWithFile = reader.HasMetEnd;
                return false;
            }

            if (offset == 0)
            {
                Chain.Add(new LogSegment(number, header.Sequence, before.IndexMax, reader.Length));
                TailBeforeLastSegment = before;
            }

            int end = header.NextOffset(offset);
            NoteRecord(new LogExtent(number, offset, end, header.Sequence));
            offset = end;
        }

        (_endFile, _endOffset, _found) = (LogSegmentName.Of(number), offset, "the next segment's start");
        return true;
    }

    private bool TryAccept(LogReader reader, int offset, ref ulong incarnation, out LogRecordHeader header)
    {
        if (!reader.TryRead(offset, out header, out ReadOnlySpan<byte> record))
        {
            return false;
        }

        bool start = header.Kind == LogRecordKind.SegmentStart;
        if (!Tail.IsContinuedBy(header) || start != (offset == 0) || (!start && header.Incarnation != incarnation))
        {
            reader.Error = $"a record that does not continue the chain, sequence {header.Sequence}";
            return false;
        }

        incarnation = header.Incarnation;
        ReadOnlySpan<byte> payload = record[LogFormat.HeaderBytes..];
        if (header.Kind == LogRecordKind.Entry && header.Index <= Tail.Index)
        {
            Truncations.Add(new LogTruncation(header.Sequence, header.Index));
        }

        Tail = Tail.After(header, LogRecordHeader.Hash(record, payload), payload);
        if (header.Watermark > _watermark)
        {
            _watermark = header.Watermark;
        }

        return true;
    }

    /// <summary>Remembers the writes that are not proven durable: those that were in flight, and one more.</summary>
    private void NoteRecord(LogExtent record)
    {
        bool beginsWrite = record.Offset % LogOptions.BlockBytes == 0;
        if (beginsWrite || _writes.Count == 0)
        {
            _writes.Add(record with { Offset = record.Offset & -LogOptions.BlockBytes });
        }
        else
        {
            _writes[^1] = record with { Offset = _writes[^1].Offset };
        }

        _writes.RemoveAll(write => write.Last <= _watermark);
    }

    /// <summary>
    /// Searches everything after the end for a record whose watermark proves that the missing record was durable.
    /// </summary>
    private LogDamage? FindLaterWatermark()
    {
        if (NextHeader is { } next && Tail.IsContinuedBy(next))
        {
            // The previous process stopped when nothing was in flight. Older records may follow; they were not
            // searched.
            HasLeftovers = true;
            return null;
        }

        foreach (long number in _numbers)
        {
            bool last = Chain.Count > 0 && number == Chain[^1].Number;
            if (Chain.Count > 0 && number < Chain[^1].Number)
            {
                continue;
            }

            using var reader = new LogReader(disk, number);
            ulong? incarnation = TryReadStart(reader, out LogRecordHeader start, out _) ? start.Incarnation : null;
            for (int block = last ? LogFormat.AlignBlock(_endOffset) : 0;
                block + LogFormat.HeaderBytes <= reader.Length;
                block += LogOptions.BlockBytes)
            {
                if (FindProof(reader, block, incarnation) is { } proof)
                {
                    return Damage(Expected(), string.Create(
                        CultureInfo.InvariantCulture,
                        $"{_found}; {LogSegmentName.Of(number)} at {block} says it was durable: {proof}"));
                }
            }
        }

        return null;
    }

    private string? FindProof(LogReader reader, int offset, ulong? incarnation)
    {
        while (reader.TryRead(offset, out LogRecordHeader header, out _)
            && (incarnation is null || header.Incarnation == incarnation))
        {
            HasLeftovers |= header.Sequence > Tail.Next;
            if (header.Sequence > Tail.Next && header.Watermark >= Tail.Next)
            {
                return $"sequence {header.Sequence}, watermark {header.Watermark}";
            }

            if (header.EndsBlock)
            {
                break;
            }

            offset = header.NextOffset(offset);
        }

        return null;
    }

    private LogDamage? FindMissingApplied() => Tail.Index >= point.NewestApplied
        ? null
        : Damage(Expected(), $"{_found}; the log ends at index {Tail.Index}, a root has applied {point.NewestApplied}");

    /// <summary>
    /// A segment has its full size before it gets its name. One that is shorter may have lost the last records,
    /// together with the watermarks that would show it.
    /// </summary>
    private LogDamage? FindCutOff()
    {
        if (Chain.Count == 0 || (NextHeader is { } next && Tail.IsContinuedBy(next)))
        {
            return null;
        }

        using var last = new LogReader(disk, Chain[^1].Number);
        if (_endsWithFile && TryReadStart(last, out _, out SegmentStart start) && last.Length < start.SegmentBytes)
        {
            return Damage($"a segment of {start.SegmentBytes} bytes", $"{last.Length} bytes");
        }

        return null;
    }

    /// <summary>A log that begins after a state which no root has any more must not pass for an empty one.</summary>
    private LogDamage? FindMissingRoots() =>
        Chain.Count == 0 && _numbers.Exists(number => StartOf(number)?.Sequence == LogTail.Empty.Next)
            ? Damage(Expected(), "only later ones")
            : null;

    private LogDamage? FindMissingSegment(long reached)
    {
        if (reached <= (Chain.Count == 0 ? 0 : Chain[^1].Number))
        {
            return null;
        }

        string expected = $"records, as {LogReach.FileName(reached)} says";
        return new LogDamage(LogSegmentName.Of(reached), 0, Tail.Next, expected, "a log that ends before this segment");
    }

    private string Expected() => Chain.Count == 0
        ? $"a segment that begins at or below index {point.OlderApplied}"
        : $"the record behind index {Tail.Index}, term {Tail.Term}";

    private LogDamage Damage(string expected, string found) =>
        new(_endFile, _endOffset, Tail.Next, expected, found);
}
