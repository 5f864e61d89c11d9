using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Engine;

namespace Keelson.Store.Tests.Host;

/// <summary>
/// A requested reclaim pass frees disk space, although background maintenance would do nothing for an hour.
/// </summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
public sealed class ReclaimPassTests
{
    private const int Keys = 400;
    private const int Versions = 8;
    private readonly SimulatedDisk _disk = new(new SeededRandom(1));
    private readonly RecordingObserver _observer = new();

    [Test]
    public async Task Pass_AfterACompaction_FreesSpaceAndKeepsLiveData()
    {
        Dictionary<string, string> expected;
        await using (StoreEngine engine = Open())
        {
            await FillAsync(engine);
            expected = engine.ReadAll();
            await engine.CompactAsync();
            long before = BytesOnDisk();
            await PassAsync(engine);

            Assert.That(engine.IsReclaiming, Is.False);
            Assert.That(BytesOnDisk(), Is.LessThan(before / 2));
            Assert.That(_disk.List().Count(static name => NumberedFile.Matches(name, "tree-")), Is.EqualTo(1));
            Assert.That(engine.ReadAll(), Is.EqualTo(expected));

            long after = BytesOnDisk();
            await PassAsync(engine);
            Assert.That(BytesOnDisk(), Is.LessThanOrEqualTo(after), "a second pass finds nothing to free");
        }

        Assert.That(StoreVerification.Run(_disk, static _ => { }), Is.Empty);
        await using StoreEngine again = Open();
        Assert.That(again.ReadAll(), Is.EqualTo(expected));
    }

    // Goal: checkpoints and the slices of a copy take turns, and no checkpoint takes the unfinished file for garbage.
    [Test]
    public async Task Reclaim_WhileACheckpointIsAlwaysDue_FreesSpace()
    {
        await using (StoreEngine filling = Open())
        {
            await FillAsync(filling);
        }

        string oldest = _disk.List().Where(static name => NumberedFile.Matches(name, "history-")).Min()!;
        var disk = new GatedDisk(_disk);
        StoreOptions options = SimulatedEngine.Options with { Tuning = new EngineTuning { CheckpointRequests = 4 } };
        await using (StoreEngine engine = SimulatedEngine.Open(disk, new SystemClock(), options))
        {
            // Each checkpoint ends with enough puts for the next one.
            Task WriteAsync() => Task.WhenAll("abcd".Select(key => engine.PutAsync($"{key}", "")));
            var freed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            disk.Removing = () =>
            {
                if (_disk.List().Contains(oldest))
                {
                    WriteAsync().Wait(TimeSpan.FromSeconds(1));
                    return;
                }

                freed.TrySetResult();
            };
            await WriteAsync();
            await engine.CompactAsync();
            await freed.Task.WaitAsync(TestWait.Limit);
        }

        Assert.That(StoreVerification.Run(_disk, static _ => { }), Is.Empty);
    }

    [Test]
    public async Task Pass_WhileTrimmingIsHeld_WaitsForIt()
    {
        await using StoreEngine engine = Open();
        await FillAsync(engine);
        long before = BytesOnDisk();
        int checkpoints = _observer.Checkpoints;
        int passes = _observer.Passes;
        using (engine.Snapshots.Begin([]))
        {
            await engine.CompactAsync();
            engine.StartReclaim();
            await TestWait.UntilAsync(() => _observer.Checkpoints > checkpoints, "a checkpoint ended");
            Assert.That(engine.IsReclaiming, Is.True);
        }

        await TestWait.UntilAsync(() => _observer.Passes > passes, "a reclaim pass ended");
        Assert.That(BytesOnDisk(), Is.LessThan(before / 2));
    }

    /// <summary>
    /// No segment is closed by itself: one has room for everything, and the history is still in memory.
    /// </summary>
    [Test]
    public async Task Pass_AllHistoryInTheOpenSegment_FreesSpace()
    {
        Dictionary<string, string> expected;
        await using (StoreEngine engine = OpenWithFreeSpace())
        {
            await FillAsync(engine);
            await engine.DeleteAsync("key-1");
            await engine.DeleteAsync("key-2");
            await engine.DeleteAsync("key-3");
            await engine.CompactAsync();
            expected = engine.ReadAll();
            long before = engine.BytesOnDisk;
            await PassAsync(engine);

            Assert.That(BytesOnDisk(), Is.LessThan(before / 8));
            Assert.That(
                () => engine.BytesOnDisk,
                Is.LessThan(before / 8).After(60_000, 1),
                "BytesOnDisk, which is etcd's dbSize, falls too");
            Assert.That(engine.ReadAll(), Is.EqualTo(expected));

            long entries = engine.State.AppliedIndex.Value;
            await PassAsync(engine);
            Assert.That(engine.State.AppliedIndex.Value, Is.EqualTo(entries), "the second pass closes no segment");
        }

        Assert.That(StoreVerification.Run(_disk, static _ => { }), Is.Empty);
        await using StoreEngine again = OpenWithFreeSpace();
        Assert.That(again.ReadAll(), Is.EqualTo(expected));
    }

    /// <summary>Nothing was written afterwards, and so the space stayed taken for ever.</summary>
    [Test]
    public async Task StoreInAProgram_ThatRestsAfterACompaction_GivesSpaceBack()
    {
        var options = SimulatedEngine.Options with
        {
            Tuning = new EngineTuning
            {
                HistorySegmentBytes = 32 << 10,
                MaintenanceInterval = TimeSpan.FromMilliseconds(10),
            },
        };
        byte[] value = new byte[4000];
        new SeededRandom(2).Fill(value);
        await using (var before = KeyValueStore.Open(_disk, options))
        {
            await before.ImportAsync(
                Enumerable.Range(0, Keys).Select(key => new KeyValuePair<Bytes, Bytes>($"key-{key:d3}", value)));
        }

        Assert.That(BytesOnDisk(), Is.GreaterThan(Keys * value.Length));
        await using var store = KeyValueStore.Open(_disk, options);
        await store.DeleteAsync(KeyRange.All);
        await store.CompactAsync(store.Revision, physical: true);
        await TestWait.UntilAsync(() => BytesOnDisk() < Keys * value.Length / 8, "the space came back");
    }

    private StoreEngine OpenWithFreeSpace()
    {
        StoreOptions options = SimulatedEngine.Options with
        {
            Observer = _observer,
            Tuning = new EngineTuning { MaintenanceInterval = TimeSpan.FromHours(1) },
        };
        return SimulatedEngine.Open(_disk, new ManualClock(), options);
    }

    private StoreEngine Open() => SimulatedEngine.Open(_disk, new ManualClock(), SimulatedEngine.Options with
    {
        TailBytesMax = 16 << 10,
        Observer = _observer,
        Tuning = new EngineTuning
        {
            HistorySegmentBytes = 32 << 10,
            HistoryChunkBytes = 4 << 10,
            MaintenanceInterval = TimeSpan.FromHours(1),
        },
    });

    /// <summary>Writes many versions of each key, over several checkpoints.</summary>
    private async Task FillAsync(StoreEngine engine)
    {
        for (int version = 1; version <= Versions; version++)
        {
            string value = $"{version}" + new string('x', 100);
            await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => engine.PutAsync($"key-{key:d3}", value)));
            await PassAsync(engine);
        }
    }

    private async Task PassAsync(StoreEngine engine)
    {
        int passes = _observer.Passes;
        engine.StartReclaim();
        await TestWait.UntilAsync(() => _observer.Passes > passes, "a reclaim pass ended");
    }

    private long BytesOnDisk()
    {
        long bytes = 0;
        foreach (string name in _disk.List().Where(name => !name.StartsWith("log-", StringComparison.Ordinal)))
        {
            try
            {
                using IDiskFile file = _disk.Open(name, DiskOpenMode.Existing);
                bytes += file.Length;
            }
            catch (DiskException exception) when (exception.Error == DiskError.NotFound)
            {
                // It was removed after the list was made.
            }
        }

        return bytes;
    }
}
