using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.History;

namespace Keelson.Store.Tests.History;

[Category("Long")]
[TestFixture(false)]
[TestFixture(true)]
public sealed class HistoryCheckpointTests(bool compresses)
{
    [SeededProperty(MaxTest = 100)]
    public void Issue17247_CheckpointAtAnyMoment_ReadersAndCursorsSeeNoDifference(ulong seed)
    {
        // etcd issue 17247: reads returned entries twice that were both in the file and in the write buffer. Here the
        // memory tail and the files overlap between a checkpoint and the next trim.
        var disk = new SimulatedDisk(new SeededRandom(seed));
        var random = new SeededRandom(~seed);
        using var model = new HistoryModel(seed, disk, compresses: compresses);
        var host = new HistoryHost(disk);
        var cursor = new HistoryCursor(model.History);
        cursor.Seek(Revision.First);
        List<HistoryChange> found = [];
        for (int batch = 0; batch < 60; batch++)
        {
            model.AppendBatch();
            if (random.Below(4) == 0)
            {
                HistoryPosition position = model.History.Position;
                model.AppendBatch();
                host.Checkpoint(model.History, position);
                model.History.Trim();
            }

            if (random.Below(3) == 0)
            {
                found.AddRange(model.Walk(cursor, model.Current));
            }
        }

        model.Check();
        found.AddRange(model.Walk(cursor, model.Current));
        Assert.That(found, Is.EqualTo(model.Changes));
        Assert.That(model.History.Blocks.CacheBytes, Is.LessThanOrEqualTo(HistoryModel.Tiny.CacheBytesMax));
    }

    [SeededProperty(MaxTest = 50)]
    public void Reopen_FromState_ContinuesAndReadsEverything(ulong seed)
    {
        var disk = new SimulatedDisk(new SeededRandom(seed));
        using var model = new HistoryModel(seed, disk, compresses: compresses);
        var host = new HistoryHost(disk);
        model.AppendBatches(25);
        host.Checkpoint(model.History);
        int batches = model.BatchEnds.Count;
        model.AppendBatches(10);

        using var epochs = new EpochGate();
        using var reopened = HistoryModel.Open(epochs, disk, host.Start(fromOlder: false), compresses);
        HistoryModel.Replay(model, reopened, batches);
        model.Check(reopened);
        Assert.That(reopened.Position, Is.EqualTo(model.History.Position));
    }

    [SeededProperty(MaxTest = 50)]
    public void Checkpoint_WheneverTaken_WritesTheSameBytes(ulong seed)
    {
        // Goal: replay writes the history again byte for byte. One run has a checkpoint at its end only. The other one
        // has many, with a restart from each root.
        var random = new SeededRandom(seed);
        var plainDisk = new SimulatedDisk(new SeededRandom(seed));
        using var model = new HistoryModel(seed, plainDisk);
        var plain = new HistoryHost(plainDisk);
        model.AppendBatches(50);
        plain.Checkpoint(model.History, model.History.Position);

        var disk = new SimulatedDisk(new SeededRandom(seed));
        var host = new HistoryHost(disk);
        int from = 0;
        while (from < model.BatchEnds.Count)
        {
            using var epochs = new EpochGate();
            using var history = new HistoryStore(HistoryModel.Tiny, epochs, disk, host.Start(random.Below(3) == 0));
            from = model.BatchesUpTo(history.Position);
            ReplaySome(model, history, from, random);
            host.Checkpoint(history);
            from = model.BatchesUpTo(history.Position);
        }

        Dictionary<string, byte[]> files = host.Files();
        Assert.That(files.Keys, Is.EqualTo(plain.Files().Keys));
        foreach ((string name, byte[] bytes) in plain.Files())
        {
            Assert.That(files[name].AsSpan().SequenceEqual(bytes), Is.True, name);
        }
    }

    [Test]
    public void Issue14143_PowerCutAtEveryCallOfACheckpoint_BothRootsStartAndReplayHeals()
    {
        // etcd issue 14143: the marker existed, but the file that it names did not. Whichever disk call the power
        // failure interrupts, both roots must give the history up to their position, and replay must restore the rest
        // byte for byte.
        const ulong Seed = 42;
        long calls = CheckpointTwice(Seed, _ => { }, out _).Calls;
        Assert.That(calls, Is.GreaterThan(50));
        for (long number = 1; number <= calls; number++)
        {
            foreach (bool fromOlder in (bool[])[false, true])
            {
                StartAfterPowerCut(Seed, number, fromOlder);
            }
        }
    }

    [SeededProperty(MaxTest = 60)]
    public void BitFlip_AnywhereInAFile_IsDetectedByACursorAndNeverRead(ulong seed)
    {
        var random = new SeededRandom(seed);
        SimulatedDisk disk = CheckpointTwice(seed, _ => { }, out HistoryHost host);
        using HistoryModel model = ModelOf(seed, 60);
        HistoryState state = HistoryHost.Decode(host.Newer);
        SegmentState segment = state.Segments[random.Below(state.Segments.Length)];
        string name = HistorySegmentLayout.FileName(segment.Id);
        bool isOpen = segment.Id == state.Position.Segment;
        int length = isOpen ? segment.StoredEnd : host.Files()[name].Length;
        int offset = random.Below(length);
        disk.FlipBit(name, offset, random.Below(8));

        using var epochs = new EpochGate();
        using var history = HistoryModel.Open(epochs, disk, state, compresses);
        foreach (HistoryChange each in model.Changes)
        {
            // A read returns what was written or reports damage. It never returns other bytes.
            TryRead(history, each);
        }

        Assert.That(IsWalkDamaged(history, state.Position.Revision), Is.True, $"{name} {offset} of {segment.End}");
    }

    [Test]
    public void Read_FileMissing_IsDamage()
    {
        SimulatedDisk disk = CheckpointTwice(3, _ => { }, out HistoryHost host);
        HistoryState state = HistoryHost.Decode(host.Newer);
        disk.Delete(HistorySegmentLayout.FileName(state.Segments[0].Id));
        using var epochs = new EpochGate();
        using var history = HistoryModel.Open(epochs, disk, state, compresses);
        Assert.Throws<StoreDamageException>(() => history.Read(state.Segments[0].First));
    }

    [Test]
    public void Cursor_BlockEvictedBetweenTurns_IsReadAgain()
    {
        // The block that the cursor read last may have been freed. The cursor must notice that and read it again.
        var disk = new SimulatedDisk(new SeededRandom(6));
        HistoryOptions options = HistoryModel.Tiny with
        {
            IndexStrideBytes = 400,
            CacheBytesMax = 16 * 1000,
            ReadAheadBytes = 100,
        };
        using var model = new HistoryModel(6, disk, options);
        for (long main = 2; main <= 2000; main++)
        {
            model.History.Append(new ChangeRevision(main, 0), HistoryFlags.None, 40).Fill((byte)(main % 251));
        }

        model.History.EndBatch(new LogIndex(1), new Term(1), 0);
        new HistoryHost(disk).Checkpoint(model.History, model.History.Position);
        model.History.Trim();
        var cursor = new HistoryCursor(model.History);
        cursor.Seek(Revision.First);
        AssertNext(2);
        long calls = disk.Calls;
        AssertNext(3);
        Assert.That(disk.Calls, Is.EqualTo(calls), "the block read before was cached");
        for (long main = 100; main < 1900; main++)
        {
            using EpochPin pin = model.Epochs.Enter();
            model.History.Read(new ChangeRevision(main, 0));
        }

        model.Epochs.Collect();
        calls = disk.Calls;
        AssertNext(4);
        Assert.That(disk.Calls, Is.GreaterThan(calls), "the first block was evicted");

        void AssertNext(long main)
        {
            using EpochPin pin = model.Epochs.Enter();
            Assert.That(cursor.TryNext(new Revision(2000), out HistoryFrame frame), Is.True);
            Assert.That(frame.Revision.Main, Is.EqualTo(main));
            Assert.That(frame.KeyValue.IndexOfAnyExcept((byte)main), Is.EqualTo(-1));
        }
    }

    /// <summary>A program that begins to read its data made a system call for every few keys.</summary>
    [Test]
    public void Read_AllChangesInRandomOrder_ReadsNeighboursTogether()
    {
        const int changes = 2000;
        const int blockBytes = 400;
        var disk = new SimulatedDisk(new SeededRandom(8));
        HistoryOptions options = HistoryModel.Tiny with
        {
            SegmentBytesMax = 1 << 20,
            IndexStrideBytes = blockBytes,
            CacheBytesMax = 1 << 20,
            ReadAheadBytes = 16 * blockBytes,
        };
        using var model = new HistoryModel(8, disk, options);
        for (long main = 2; main < 2 + changes; main++)
        {
            model.History.Append(new ChangeRevision(main, 0), HistoryFlags.None, 40).Fill((byte)(main % 251));
        }

        model.History.EndBatch(new LogIndex(1), new Term(1), 0);
        var host = new HistoryHost(disk);
        host.Checkpoint(model.History);
        long[] order = [.. Enumerable.Range(2, changes).Select(static main => (long)main)];
        new Random(8).Shuffle(order);
        using var epochs = new EpochGate();
        using var history = new HistoryStore(options, epochs, disk, HistoryHost.Decode(host.Newer));
        long calls = disk.Calls;
        foreach (long main in order)
        {
            using EpochPin pin = epochs.Enter();
            Assert.That(history.Read(new ChangeRevision(main, 0)).IndexOfAnyExcept((byte)(main % 251)), Is.EqualTo(-1));
        }

        long blocks = changes * 40 / blockBytes;
        Assert.That(disk.Calls - calls, Is.LessThan(blocks / 2));
    }

    /// <summary>
    /// The first checkpoint began before the first write and ended after it. The second one then stopped the store
    /// (found by seed 114 of the cluster simulation).
    /// </summary>
    [Test]
    public void Complete_HistoryWasEmptyWhenItBegan_LeavesTheFirstSegmentOpen()
    {
        var disk = new SimulatedDisk(new SeededRandom(7));
        using var model = new HistoryModel(7, disk, compresses: compresses);
        var host = new HistoryHost(disk);
        HistoryPosition nothing = model.History.Position;
        model.AppendBatches(3);
        host.Checkpoint(model.History, nothing);
        host.Checkpoint(model.History);
        Assert.That(HistoryHost.Decode(host.Newer).Position, Is.EqualTo(model.History.Position));
    }

    /// <summary>The reader took the new frames for part of the file, and reported that as too short.</summary>
    [Test]
    public void Read_ByAReaderFromBeforeTheFirstAppendAfterAStart_FindsTheLastChange()
    {
        SimulatedDisk disk = CheckpointTwice(9, _ => { }, out HistoryHost host);
        using HistoryModel model = ModelOf(9, 60);
        using var epochs = new EpochGate();
        HistoryOptions roomy = HistoryModel.Tiny with { SegmentBytesMax = 1 << 20 };
        using var history = HistoryModel.Open(epochs, disk, host.Start(fromOlder: false), compresses, roomy);
        using EpochPin pin = epochs.Enter();
        var reader = new HistoryReader(history);
        history.EndBatch(new LogIndex(61), new Term(9), 0);
        Assert.That(reader.Read(model.Changes[^1].Revision).ToArray(), Is.EqualTo(model.Changes[^1].KeyValue));
    }

    [Test]
    public void Trim_TailAboveItsBound_DropsOnlyWhatIsOnDisk()
    {
        var disk = new SimulatedDisk(new SeededRandom(5));
        using var model = new HistoryModel(5, disk, compresses: compresses);
        model.AppendBatches(100);
        long before = model.History.TailBytes;
        model.History.Trim();
        Assert.That(model.History.TailBytes, Is.EqualTo(before).And.GreaterThan(HistoryModel.Tiny.TailBytesMax));

        new HistoryHost(disk).Checkpoint(model.History, model.History.Position);
        model.History.Trim();
        Assert.That(
            model.History.TailBytes, Is.LessThan(HistoryModel.Tiny.TailBytesMax + HistoryModel.Tiny.ChunkBytes));
    }

    private HistoryModel ModelOf(ulong seed, int batches)
    {
        var model = new HistoryModel(seed, new SimulatedDisk(new SeededRandom(seed)), compresses: compresses);
        model.AppendBatches(batches);
        return model;
    }

    /// <summary>Writes two checkpoints of a history of 60 batches, until the disk fails as it was told to.</summary>
    private SimulatedDisk CheckpointTwice(ulong seed, Action<SimulatedDisk> prepare, out HistoryHost host)
    {
        var disk = new SimulatedDisk(new SeededRandom(seed));
        prepare(disk);
        host = new HistoryHost(disk);
        using var model = new HistoryModel(seed, disk, compresses: compresses);
        try
        {
            model.AppendBatches(30);
            host.Checkpoint(model.History);
            model.AppendBatches(30);
            host.Checkpoint(model.History);
        }
        catch (DiskException)
        {
            disk.Crash();
        }

        return disk;
    }

    private void StartAfterPowerCut(ulong seed, long call, bool fromOlder)
    {
        SimulatedDisk disk = CheckpointTwice(
            seed, each => each.FailCall(call, DiskFault.PowerCut), out HistoryHost host);
        using HistoryModel model = ModelOf(seed, 60);
        using var epochs = new EpochGate();
        using var history = HistoryModel.Open(epochs, disk, host.Start(fromOlder), compresses);
        HistoryModel.Replay(model, history, model.BatchesUpTo(history.Position));
        model.Check(history);
        host.Checkpoint(history);
        history.Trim();
        model.Check(history);
    }

    private static void ReplaySome(HistoryModel model, HistoryStore history, int from, SeededRandom random)
    {
        int to = Math.Min(model.BatchEnds.Count, from + 1 + random.Below(12));
        HistoryModel.Replay(model, history, from, to);
    }

    private static void TryRead(HistoryStore history, HistoryChange change)
    {
        using EpochPin pin = history.Epochs.Enter();
        try
        {
            Assert.That(history.Read(change.Revision).ToArray(), Is.EqualTo(change.KeyValue));
        }
        catch (StoreDamageException exception)
        {
            Assert.That(exception.File, Does.StartWith("history-"));
        }
    }

    private static bool IsWalkDamaged(HistoryStore history, Revision upTo)
    {
        using EpochPin pin = history.Epochs.Enter();
        var cursor = new HistoryCursor(history);
        cursor.Seek(Revision.First);
        try
        {
            while (cursor.TryNext(upTo, out _))
            {
            }

            return false;
        }
        catch (StoreDamageException)
        {
            return true;
        }
    }
}
