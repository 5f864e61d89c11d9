using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.History;

namespace Keelson.Store.Tests.History;

/// <summary>
/// Reads much more than the cache can hold. Nothing is written meanwhile, so no other code frees memory: the reader
/// must do it.
/// </summary>
public sealed class HistoryMemoryTests
{
    private const int Frames = 4000;
    private const int FrameBytes = 8 << 10;
    private const long RetiredBytesMax = 8 << 20;

    private static readonly HistoryOptions Options =
        new() { TailBytesMax = 1, CacheBytesMax = 4 << 20, SegmentBytesMax = 12 << 20 };

    private static readonly HistoryOptions LargeIndexes =
        Options with { CacheBytesMax = 16 << 10, SegmentBytesMax = 128 << 10, IndexStrideBytes = 1 };

    [Test]
    public void Cursor_OverTheWholeHistory_FreesPassedBlocks()
    {
        using var epochs = new EpochGate();
        using HistoryStore history = CreateHistory(epochs);
        var cursor = new HistoryCursor(history);
        cursor.Seek(new Revision(2));
        long retiredMax = 0;
        for (int revision = 2; revision < Frames; revision++)
        {
            using EpochPin pin = epochs.Enter();
            Assert.That(cursor.TryNext(new Revision(revision), out _), Is.True);
            retiredMax = Math.Max(retiredMax, epochs.RetiredBytes);
        }

        Assert.That(retiredMax, Is.LessThan(RetiredBytesMax));
    }

    [Test]
    public void Reclaim_OfSegmentsWithOnlyGarbage_FreesPassedBlocks()
    {
        using var epochs = new EpochGate();
        using HistoryStore history = CreateHistory(epochs);
        for (int revision = 2; revision < Frames; revision++)
        {
            history.MarkDead(new ChangeRevision(revision, 0), FrameBytes);
        }

        HistoryReclaim pass = HistoryReclaim.TryBegin(history, new Revision(Frames), _ => false)!;
        while (pass.TryTake(out HistoryWrite write))
        {
            Assert.That(write.Bytes.Length, Is.Zero, "no frame is live, so nothing is copied");
        }

        Assert.That(epochs.RetiredBytes, Is.LessThan(RetiredBytesMax));
        pass.Complete();
    }

    /// <summary>Every read looks up a position in the index of its segment, which is part of the file.</summary>
    [Test]
    public void Read_IndexesLargerThanTheCache_FetchesOnlyAPartOfOne()
    {
        using var epochs = new EpochGate();
        var disk = new SimulatedDisk(new SeededRandom(1));
        using HistoryStore history = CreateHistory(epochs, disk, LargeIndexes, frameBytes: 64);
        long readBytes = 0;
        disk.Faults = call =>
        {
            readBytes += call.Kind == DiskCallKind.Read ? call.Length : 0;
            return DiskFault.None;
        };
        for (int step = 0; step < Frames - 2; step++)
        {
            int revision = 2 + (step * 1001 % (Frames - 2));
            using EpochPin pin = epochs.Enter();
            Assert.That(history.Read(new ChangeRevision(revision, 0))[0], Is.EqualTo(revision % 256));
        }

        Assert.That(readBytes / Frames, Is.InRange(1, 2500));
    }

    [Test]
    public void Read_IndexDamagedAfterItsFirstUse_ReportsThat()
    {
        using var epochs = new EpochGate();
        var disk = new SimulatedDisk(new SeededRandom(1));
        using HistoryStore history = CreateHistory(epochs, disk, LargeIndexes, frameBytes: 64);
        using EpochPin pin = epochs.Enter();
        history.Read(new ChangeRevision(500, 0));
        HistorySegment segment = history.View.Segments[0];
        using IDiskFile file = disk.Open(segment.FileName, DiskOpenMode.Existing);
        file.Write(segment.End + 100, [0xff]);

        Assert.That(
            () => history.Read(new ChangeRevision(2, 0)).Length,
            Throws.TypeOf<StoreDamageException>().With.Message.Contains("a footer's checksum"));
    }

    private static HistoryStore CreateHistory(EpochGate epochs) =>
        CreateHistory(epochs, new SimulatedDisk(new SeededRandom(1)), Options, FrameBytes);

    private static HistoryStore CreateHistory(
        EpochGate epochs, SimulatedDisk disk, HistoryOptions options, int frameBytes)
    {
        var history = new HistoryStore(options, epochs, disk, HistoryState.Empty);
        for (int frame = 2; frame < Frames; frame++)
        {
            history.Append(new ChangeRevision(frame, 0), HistoryFlags.None, frameBytes).Fill((byte)(frame % 256));
            history.EndBatch(new LogIndex(frame), new Term(1), frame);
        }

        new HistoryHost(disk).Checkpoint(history, history.Position);
        history.Trim();
        return history;
    }
}
