using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Log;

namespace Keelson.Store.Tests.Log;

/// <summary>
/// Writes a log record by record, without an appender. So a test decides every byte that recovery finds, and may write
/// what no appender would.
/// </summary>
internal sealed class HandwrittenLog
{
    public const int Block = LogOptions.BlockBytes;
    private const ulong Incarnation = 7;

    private long _segment;

    public static LogOptions Options { get; } = new() { SegmentBytes = 16 * Block, FirstSegmentBytes = 4 * Block };

    public SimulatedDisk Disk { get; } = new(new SeededRandom(1));

    /// <summary>What the next record continues.</summary>
    public LogTail Tail { get; set; } = LogTail.Empty;

    /// <summary>The watermark of the next records.</summary>
    public long Watermark { get; set; }

    /// <summary>Where the next record begins.</summary>
    public int Offset { get; private set; }

    /// <summary>The numbers of the segment files.</summary>
    public IReadOnlyList<long> Segments => [.. Disk.List().Select(NumberOf).Where(number => number > 0)];

    public static string Name(long segment) => LogSegmentName.Of(segment);

    /// <summary>Creates a segment file without records.</summary>
    public void Prepare(long segment, int bytes)
    {
        using IDiskFile file = Disk.Open(Name(segment), DiskOpenMode.New);
        file.WriteDurable(0, new byte[bytes]);
    }

    public void Begin(long segment, int bytes = 8 * Block, byte flags = LogFormat.FlagEndsBlock)
    {
        Prepare(segment, bytes);
        (_segment, Offset) = (segment, 0);
        var payload = new byte[LogFormat.StartPayloadBytes];
        new SegmentStart(bytes, Tail.IndexMax, Tail.HardState).WriteTo(payload);
        Write(Next(LogRecordKind.SegmentStart) with { Flags = flags }, payload);
    }

    /// <summary>Writes each entry in a write of its own.</summary>
    public void Append(params long[] indexes)
    {
        foreach (long index in indexes)
        {
            Write(Entry(index), [1, 2, 3]);
        }
    }

    /// <summary>Leaves out an entry: later records continue it, but its bytes are not valid.</summary>
    public void Lose(long index)
    {
        int offset = Offset;
        Append(index);
        Disk.FlipBit(Name(_segment), offset, 0);
    }

    /// <summary>The header of an entry that continues the log and ends its write.</summary>
    public LogRecordHeader Entry(long index) =>
        Next(LogRecordKind.Entry) with { Index = new LogIndex(index), Term = new Term(1) };

    /// <summary>The header of a record without payload that continues the log and ends its write.</summary>
    public LogRecordHeader Next(LogRecordKind kind) => new()
    {
        Kind = kind,
        Flags = LogFormat.FlagEndsBlock,
        Sequence = Tail.Next,
        Segment = _segment,
        Incarnation = Incarnation,
        Index = Tail.Index,
        Term = Tail.Term,
        PreviousHash = Tail.Hash,
        Watermark = new SequenceNumber(Watermark),
    };

    public void Write(LogRecordHeader header, byte[] payload)
    {
        header = header with { PayloadLength = payload.Length, PayloadChecksum = Crc32C.Compute(payload) };
        byte[] record = [.. new byte[LogFormat.HeaderBytes], .. payload];
        header.WriteTo(record);
        using IDiskFile file = Disk.Open(Name(_segment), DiskOpenMode.Existing);
        file.WriteDurable(Offset, record);
        Offset = header.NextOffset(Offset);
        Tail = Tail.After(header, LogRecordHeader.Hash(record, payload), payload);
    }

    public void StopCleanly()
    {
        var header = new byte[LogFormat.HeaderBytes];
        Next(LogRecordKind.Watermark).WriteTo(header);
        using IDiskFile file = Disk.Open(CleanShutdownMarker.FileName, DiskOpenMode.New);
        file.WriteDurable(0, header);
    }

    public void MarkReached(long segment) => Disk.Open(LogReach.FileName(segment), DiskOpenMode.New).Dispose();

    public void Truncate(long segment, int bytes)
    {
        using IDiskFile file = Disk.Open(Name(segment), DiskOpenMode.Existing);
        file.Truncate(bytes);
    }

    /// <summary>Collects the calls from now on that change a file or a name.</summary>
    public IReadOnlyList<DiskCall> WatchChanges()
    {
        List<DiskCall> changes = [];
        Disk.Faults = call =>
        {
            if (call.Kind is not (DiskCallKind.List or DiskCallKind.Open or DiskCallKind.Read))
            {
                changes.Add(call);
            }

            return DiskFault.None;
        };
        return changes;
    }

    /// <summary>Opens the log for roots that have applied these indexes. Its appender cannot write any more.</summary>
    public LogRecovery Recover(long older = 0, long newest = 0, IDisk? disk = null)
    {
        var point = new LogRecoveryPoint(new LogIndex(newest), new LogIndex(older), Incarnation + 1);
        LogRecovery recovery = LogRecovery.Open(disk ?? Disk, Options, point);
        recovery.Appender?.Dispose();
        return recovery;
    }

    private static long NumberOf(string name) => LogSegmentName.TryParse(name, out long number) ? number : 0;
}
