using System.Text;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Base.Seams;
using Keelson.Processes;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.History;
using Keelson.Store.Host.Scrubbing;

namespace Keelson.Store.Tests.History;

/// <summary>What only compressed segments have. The tests of checkpoints and reclaims run with both formats.</summary>
[Category("Long")]
public sealed class CompressedHistoryTests
{
    /// <summary>Segments that are large enough for dictionaries, and for footers with several parts.</summary>
    private static readonly HistoryOptions Trained = HistoryModel.Tiny with
    {
        SegmentBytesMax = 64 << 10,
        SampleBytes = 16 << 10,
    };

    /// <summary>
    /// Goal: whenever compression begins, and whatever is given up or restarted, the history has the same frames and
    /// hashes as one that never left memory, and its files pass a scrub.
    /// </summary>
    [SeededProperty(MaxTest = 25)]
    public void History_WithRestartsAndAbandonedCheckpoints_KeepsItsFramesAndHashes(ulong seed)
    {
        var random = new SeededRandom(seed);
        using var model = new HistoryModel(seed, new SimulatedDisk(random), compresses: true);
        model.AppendBatches(300);
        var disk = new SimulatedDisk(random);
        var host = new HistoryHost(disk);
        int compressesFrom = random.Below(150);
        for (int done = 0; done < model.BatchEnds.Count;)
        {
            using var epochs = new EpochGate();
            using var history = new HistoryStore(Trained, epochs, disk, host.Start(fromOlder: random.Below(4) == 0));
            done = model.BatchesUpTo(history.Position);
            for (int step = random.Below(4); step >= 0; step--)
            {
                if (done >= compressesFrom)
                {
                    history.BeginCompressing();
                }

                int next = Math.Min(model.BatchEnds.Count, done + 1 + random.Below(random.Below(2) == 0 ? 4 : 80));
                HistoryModel.Replay(model, history, done, next);
                done = next;
                WriteSome(host, history, writes: random.Below(2) * random.Below(20));
                host.Checkpoint(history);
                history.Trim();
            }
        }

        HistoryState state = HistoryHost.Decode(host.Newer);
        using var reopened = new HistoryStore(Trained, model.Epochs, disk, state);
        model.Check(reopened);
        Assert.That(reopened.Position.ChainHash, Is.EqualTo(model.History.Position.ChainHash));
        Assert.That(() => Array.ForEach(state.Segments, segment => Scrub(disk, state, segment)), Throws.Nothing);
    }

    [Test]
    public void Scrub_AnyByteChanged_ReportsTheFile()
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        HistoryOptions options = Trained with { SegmentBytesMax = 8 << 10 };
        using var model = new HistoryModel(1, disk, options, compresses: true);
        var host = new HistoryHost(disk);
        while (model.History.View.Segments is not [_, { End: > 5000 }, ..])
        {
            model.AppendBatch();
        }

        host.Checkpoint(model.History);
        HistoryState state = HistoryHost.Decode(host.Newer);
        Assert.That(DictionaryBytes(host, state.Segments[0]), Is.Positive);
        foreach (SegmentState segment in state.Segments)
        {
            int length = host.Files()[segment.FileName].Length;
            for (int offset = 0; offset < length; offset++)
            {
                disk.FlipBit(segment.FileName, offset, offset % 8);
                StoreDamageException damage = Assert.Throws<StoreDamageException>(() => Scrub(disk, state, segment))!;
                Assert.That((damage.File, damage.Offset <= offset), Is.EqualTo((segment.FileName, true)), $"{offset}");
                disk.FlipBit(segment.FileName, offset, offset % 8);
            }
        }
    }

    /// <summary>A sequential reader fetches the damaged block along with the ones before it.</summary>
    [Test]
    public void Read_BesideADamagedBlock_Succeeds()
    {
        var disk = new SimulatedDisk(new SeededRandom(2));
        HistoryHost host = Write(disk, Trained with { ReadAheadBytes = 8 << 10 }, 100, Document);
        HistoryState state = HistoryHost.Decode(host.Newer);
        string name = state.Segments[0].FileName;
        disk.FlipBit(name, StoredFile.Find(host.Files()[name], Document(5)), 0);

        using var epochs = new EpochGate();
        using var history = new HistoryStore(Trained with { ReadAheadBytes = 8 << 10 }, epochs, disk, state);
        using EpochPin pin = epochs.Enter();
        var reader = new HistoryReader(history);
        foreach (int number in Enumerable.Range(0, 100).Where(static number => number != 5))
        {
            Assert.That(reader.Read(RevisionOf(number)).ToArray(), Is.EqualTo(Document(number)));
        }

        Assert.That(() => history.Read(RevisionOf(5)).Length, Throws.TypeOf<StoreDamageException>());
    }

    [Test]
    public void Checkpoint_WhenTheDictionaryIsDamaged_WritesFramesThatAreReadableWithoutIt()
    {
        var disk = new SimulatedDisk(new SeededRandom(3));
        HistoryHost host = Write(disk, Trained, 100, Document);
        string name = HistoryHost.Decode(host.Newer).Segments.Single().FileName;
        disk.FlipBit(name, HistorySegmentLayout.HeaderBytes + 50, 1);
        using var epochs = new EpochGate();
        using (var history = new HistoryStore(Trained, epochs, disk, host.Start(fromOlder: false)))
        {
            Append(history, 100, Document(100));
            host.Checkpoint(history);
        }

        using (var history = new HistoryStore(Trained, epochs, disk, host.Start(fromOlder: false)))
        using (epochs.Enter())
        {
            Assert.That(history.Read(RevisionOf(100)).ToArray(), Is.EqualTo(Document(100)));
            Assert.That(() => history.Read(RevisionOf(0)).Length, Throws.TypeOf<StoreDamageException>());
        }

        disk.FlipBit(name, HistorySegmentLayout.HeaderBytes + 50, 1);
        AssertHas(disk, host, Trained, 101, Document);
    }

    /// <summary>The reader's view has no memory tail, while the segment has grown beyond its file.</summary>
    [Test]
    public void Reader_ThatBeganBeforeTheFirstAppendAfterAStart_ReadsTheLastBlock([Values] bool compresses)
    {
        var disk = new SimulatedDisk(new SeededRandom(8));
        HistoryHost host = Write(disk, Trained, 10, Document, compresses);
        using var epochs = new EpochGate();
        using var history = new HistoryStore(Trained, epochs, disk, host.Start(fromOlder: false));
        using EpochPin pin = epochs.Enter();
        var reader = new HistoryReader(history);

        Append(history, 10, Document(10));

        Assert.That(reader.Read(RevisionOf(9)).ToArray(), Is.EqualTo(Document(9)));
    }

    [TestCase(100)]
    [TestCase(1100)]
    [TestCase(100_000)]
    public void Files_OfValuesThatDoNotCompress_AreAtMostAFiftiethLarger(int valueBytes)
    {
        byte[] ValueOf(int number) => Noise(number, valueBytes);
        int count = (2 << 20) / valueBytes;
        var disk = new SimulatedDisk(new SeededRandom(4));
        HistoryHost host = Write(disk, new HistoryOptions(), count, ValueOf);
        SegmentState[] segments = HistoryHost.Decode(host.Newer).Segments;
        Assert.That(host.Files().Values.Sum(static file => file.Length), Is.LessThan(1.02 * segments.Sum(s => s.End)));
        AssertHas(disk, host, new HistoryOptions(), count, ValueOf);
    }

    [Test]
    public void Files_OfDocumentsAfterValuesThatDoNotCompress_ShrinkAgain()
    {
        static byte[] ValueOf(int number) => number < 100 ? Noise(number, 1000) : Document(number);
        var disk = new SimulatedDisk(new SeededRandom(5));
        HistoryHost host = Write(disk, new HistoryOptions(), 5000, ValueOf);
        long frames = HistoryHost.Decode(host.Newer).Segments.Sum(static segment => segment.End);
        Assert.That(host.Files().Values.Sum(static file => file.Length), Is.LessThan(frames / 3));
        AssertHas(disk, host, new HistoryOptions(), 5000, ValueOf);
    }

    /// <summary>The values are all zeros, in which the trainer finds little to keep.</summary>
    [Test]
    public void Frames_AroundTheLargestCompressedBlock_AreReadAgain([Values(-200, -56, -1, 0, 1)] int excess)
    {
        int length = HistorySegmentLayout.CompressedFramesBytesMax - HistoryFrameLayout.HeaderBytes + excess;
        byte[] ValueOf(int number) => new byte[number == 1 ? length : 10];
        var disk = new SimulatedDisk(new SeededRandom(6));
        HistoryHost host = Write(disk, new HistoryOptions(), 3, ValueOf);
        AssertHas(disk, host, new HistoryOptions(), 3, ValueOf);
    }

    /// <summary>Goal: a value that was replaced, such as a Secret before its encryption, is in no dictionary.</summary>
    [Test]
    public void Reclaim_OfDeadValues_LeavesNothingOfThemInTheNewFile()
    {
        byte[] secret = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat("correct horse battery staple, ", 9)));
        byte[] ValueOf(int number) => number % 3 == 0 ? Document(number) : secret;
        var disk = new SimulatedDisk(new SeededRandom(7));
        HistoryHost host = Write(disk, Trained, 400, ValueOf);
        SegmentState old = HistoryHost.Decode(host.Newer).Segments[0];
        Assert.That(StoredFile.Find(host.Files()[old.FileName], "horse"u8), Is.Positive);
        using var epochs = new EpochGate();
        using var history = new HistoryStore(Trained, epochs, disk, host.Start(fromOlder: false));
        history.BeginCompressing();
        foreach (int number in Enumerable.Range(0, 400).Where(static number => number % 3 != 0))
        {
            history.MarkDead(RevisionOf(number), secret.Length);
        }

        using HistoryReclaim reclaim =
            HistoryReclaim.TryBegin(history, new Revision(1000), frame => !frame.KeyValue.SequenceEqual(secret))!;
        while (reclaim.TryTake(out HistoryWrite write))
        {
            host.Write(write);
        }

        reclaim.Complete();
        host.Checkpoint(history);
        SegmentState copy = HistoryHost.Decode(host.Newer).Segments[0];
        Assert.That((copy.Id, DictionaryBytes(host, copy) > 0), Is.EqualTo((history.NextSegment - 1, true)));
        Assert.That(StoredFile.Find(host.Files()[copy.FileName], "horse"u8), Is.Negative);
    }

    private static ChangeRevision RevisionOf(int number) => new(number + 2, 0);

    private static byte[] Document(int number) => Encoding.ASCII.GetBytes(
        $"ship number {number} of the fleet carries {string.Join(", ", Enumerable.Repeat("tea", 50))}");

    private static byte[] Noise(int number, int length)
    {
        byte[] bytes = new byte[length];
        new SeededRandom((ulong)number).Fill(bytes);
        return bytes;
    }

    private static void Append(HistoryStore history, int number, byte[] value)
    {
        value.CopyTo(history.Append(RevisionOf(number), HistoryFlags.None, value.Length));
        history.EndBatch(new LogIndex(number + 1), new Term(1), number);
    }

    private static HistoryHost Write(
        IDisk disk, HistoryOptions options, int count, Func<int, byte[]> valueOf, bool compresses = true)
    {
        using var model = new HistoryModel(0, disk, options, compresses);
        for (int number = 0; number < count; number++)
        {
            Append(model.History, number, valueOf(number));
        }

        var host = new HistoryHost(disk);
        host.Checkpoint(model.History);
        return host;
    }

    private static void AssertHas(
        IDisk disk, HistoryHost host, HistoryOptions options, int count, Func<int, byte[]> valueOf)
    {
        HistoryState state = HistoryHost.Decode(host.Newer);
        using var epochs = new EpochGate();
        using var history = new HistoryStore(options, epochs, disk, state);
        for (int number = 0; number < count; number++)
        {
            using EpochPin pin = epochs.Enter();
            Assert.That(history.Read(RevisionOf(number)).SequenceEqual(valueOf(number)), $"value {number}");
        }

        Array.ForEach(state.Segments, segment => Scrub(disk, state, segment));
    }

    /// <summary>Begins a checkpoint and gives it up, as on a full disk.</summary>
    private static void WriteSome(HistoryHost host, HistoryStore history, int writes)
    {
        using var checkpoint = new HistoryCheckpoint(history, history.Position);
        for (; writes > 0 && checkpoint.TryTake(out HistoryWrite write); writes--)
        {
            host.Write(write);
        }
    }

    private static void Scrub(IDisk disk, HistoryState state, SegmentState segment) => Assert.That(
        new HistoryScrub(segment).Run(disk, segment == state.Segments[^1] ? state.OpenIndex : null).Sum(), Is.Positive);

    private static int DictionaryBytes(HistoryHost host, SegmentState segment) =>
        BitConverter.ToInt32(host.Files()[segment.FileName], HistorySegmentLayout.DictionaryLengthOffset);
}
