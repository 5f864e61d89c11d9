using System.Text;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Base.Seams;
using Keelson.Fuzz.Driver;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.History;

namespace Keelson.Fuzz.Targets;

/// <summary>A small history on disk and its content.</summary>
internal sealed class HistoryImage
{
    public static readonly HistoryOptions Options = new()
    {
        SegmentBytesMax = 2000,
        ChunkBytes = 400,
        TailBytesMax = 1000,
        CacheBytesMax = 16 * 400,
        IndexStrideBytes = 128,
        CompressedBlockBytes = 400,
        WriteBytesMax = 300,
        ReadAheadBytes = 500,
        OpenFilesMax = 4,
    };

    private readonly bool _isCompressed;

    public HistoryImage(int revisions, bool isCompressed = false)
    {
        _isCompressed = isCompressed;
        SimulatedDisk disk = DiskImage.Empty();
        using var epochs = new EpochGate();
        // The first compressed segment is large enough for a dictionary.
        HistoryOptions options = isCompressed ? Options with { SegmentBytesMax = 8000, SampleBytes = 12_000 } : Options;
        using var history = new HistoryStore(options, epochs, disk, HistoryState.Empty);
        if (isCompressed)
        {
            history.BeginCompressing();
        }

        for (int at = 1; at <= revisions; at++)
        {
            var revision = new ChangeRevision(Revision.First.Value + at, 0);
            byte[] keyValue = KeyValue(revision);
            keyValue.CopyTo(history.Append(revision, HistoryFlags.None, keyValue.Length));
            Changes.Add(revision);
            history.EndBatch(new LogIndex(at), new Term(1), at);
        }

        using var checkpoint = new HistoryCheckpoint(history, history.Position);
        while (checkpoint.TryTake(out HistoryWrite write))
        {
            DiskOpenMode mode = write.Offset == 0 ? DiskOpenMode.New : DiskOpenMode.Existing;
            using IDiskFile file = disk.Open(write.FileName, mode);
            file.Write(write.Offset, write.Bytes);
        }

        State = checkpoint.Complete();
        Names = [.. State.Segments.Select(static segment => segment.FileName)];
        Files = DiskImage.Read(disk, Names);
    }

    public HistoryState State { get; }

    public IReadOnlyList<string> Names { get; }

    public byte[][] Files { get; }

    public List<ChangeRevision> Changes { get; } = [];

    public static byte[] Document(int number) => Encoding.ASCII.GetBytes(
        $$"""{"kind":"Ship","metadata":{"name":"ship-{{number * 7919}}"},"crew":{{number % 40}},"masts":3}""");

    public byte[] KeyValue(ChangeRevision revision)
    {
        if (_isCompressed && revision.Main % 8 != 0)
        {
            return Document((int)(revision.Main % 1000));
        }

        var bytes = new byte[1 + (int)(revision.Main * 13 % 90)];
        new SeededRandom((ulong)revision.Main).Fill(bytes);
        return bytes;
    }
}
