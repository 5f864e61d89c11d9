using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Checkpoint;
using Keelson.Store.History;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Repair;

namespace Keelson.Store.Tests.Host;

/// <summary>Goal: a store compresses its history once nobody will take it back to 0.6.0, and not before.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class CompressionStartTests
{
    private const int Keys = 200;

    /// <summary>The newest version of a root that 0.6.0 reads. It refuses a store with a newer one.</summary>
    private const int OldRootVersion = 2;

    private static readonly long Hour = (long)TimeSpan.FromHours(1).TotalMilliseconds;

    private readonly SimulatedDisk _disk = new(new SeededRandom(1));
    private readonly RecordingObserver _observer = new();
    private readonly ManualClock _clock = new();
    private volatile bool _isGuarded;

    private StoreOptions Options => SimulatedEngine.Options with
    {
        Observer = _observer,
        Tuning = new EngineTuning
        {
            MayCompress = () => !_isGuarded,
            HistoryChunkBytes = 4 << 10,
            MaintenanceInterval = TimeSpan.FromMilliseconds(10),
        },
    };

    [Test]
    public async Task NewStore_CompressesAtOnce_UnlessItIsGuarded([Values] bool isGuarded)
    {
        _isGuarded = isGuarded;
        await RunAsync("new", openFor: 0);
        AssertFormat(isCompressed: !isGuarded);
    }

    [Test]
    public async Task OldStore_OpenForLessThanAnHourEachTime_StaysReadableForTheOldRelease()
    {
        await CreateOldAsync();
        await RunAsync("a", openFor: Hour - 1);
        await RunAsync("b", openFor: Hour - 1, defragments: true);
        AssertFormat(isCompressed: false);
    }

    /// <summary>It has no root, like a new one.</summary>
    [Test]
    public async Task OldStore_KilledBeforeItsFirstCheckpoint_StaysReadableForTheOldRelease()
    {
        _isGuarded = true;
        await RunAsync("old", openFor: 0);
        foreach (string name in _disk.List().Where(name => RootRecord.MayName(name) || RootSlots.IsFileName(name)))
        {
            _disk.Delete(name);
        }

        _isGuarded = false;
        await RunAsync("a", openFor: 0);
        AssertFormat(isCompressed: false);
    }

    [Test]
    public async Task OldStore_WhileAGuardWatches_WaitsForTheEndOfTheWatch()
    {
        await CreateOldAsync();
        _isGuarded = true;
        await using (StoreEngine engine = Open())
        {
            _clock.Advance(5 * Hour);
            await FillAsync(engine, "a");
            await DefragmentAsync(engine);
            AssertFormat(isCompressed: false);

            _isGuarded = false;
            await DefragmentAsync(engine);
            await FillAsync(engine, "b");
        }

        AssertFormat(isCompressed: true);
    }

    /// <summary>The program that a later guard brings back reads the format.</summary>
    [Test]
    public async Task OldStore_AfterAnHour_CompressesForGood()
    {
        await CreateOldAsync();
        await RunAsync("a", openFor: Hour);
        _isGuarded = true;
        await RunAsync("b", openFor: 0);

        AssertFormat(isCompressed: true);
        Assert.That(Segments().Select(static segment => segment.IsCompressed), Is.EqualTo(new[] { false, true }));
        await using StoreEngine engine = Open();
        Assert.That(engine.ReadAll(), Has.Count.EqualTo(3 * Keys));
    }

    [Test]
    public async Task Defragment_OfAnOldHistory_CompressesIt_AndKeepsTheSizeThatTheQuotaCounts()
    {
        await CreateOldAsync();
        await using (StoreEngine engine = Open())
        {
            Dictionary<string, string> expected = engine.ReadAll();
            await engine.CompactAsync();
            await DefragmentAsync(engine);
            (long inUse, long stored) = (engine.BytesInUse, engine.StoredBytes);

            _clock.Advance(Hour);
            await DefragmentAsync(engine);

            Assert.That(engine.ReadAll(), Is.EqualTo(expected));
            Assert.That(engine.BytesInUse, Is.EqualTo(inUse).Within(1).Percent);
            Assert.That(engine.StoredBytes, Is.LessThan(stored / 3));
        }

        Assert.That(Segments().Select(static segment => segment.IsCompressed), Has.All.True);
        Assert.That(StoreVerification.Run(_disk, static _ => { }), Is.Empty);
    }

    [Test]
    public async Task RebuiltIndex_KeepsTheFormatOfTheHistory([Values] bool isCompressed)
    {
        _isGuarded = !isCompressed;
        await RunAsync("a", openFor: 0);
        _isGuarded = false;
        ulong before = Segments()[0].Id;
        string tree = _disk.List().Single(static name => NumberedFile.Matches(name, "tree-"));
        var damage = new StoreDamageException(tree, 0, "a page", "other bytes");

        await using (StoreEngine engine = IndexRebuild.Open(() => new SharedDisk(_disk), Options, damage, _ => Open()))
        {
            Assert.That(engine.ReadAll(), Has.Count.EqualTo(Keys));
        }

        Assert.That(Segments()[0].Id, Is.GreaterThan(before));
        AssertFormat(isCompressed);
    }

    private static Task FillAsync(StoreEngine engine, string prefix) => Task.WhenAll(
        Enumerable.Range(0, Keys).Select(key => engine.PutAsync($"{prefix}/{key}", new string('v', 500))));

    private StoreEngine Open() => SimulatedEngine.Open(_disk, _clock, Options);

    private async Task CreateOldAsync()
    {
        _isGuarded = true;
        await RunAsync("old", openFor: 0);
        _isGuarded = false;
    }

    private async Task RunAsync(string prefix, long openFor, bool defragments = false)
    {
        await using StoreEngine engine = Open();
        _clock.Advance(openFor);
        await FillAsync(engine, prefix);
        if (defragments)
        {
            await engine.CompactAsync();
            await DefragmentAsync(engine);
        }
    }

    private async Task DefragmentAsync(StoreEngine engine)
    {
        int passes = _observer.Passes;
        engine.StartReclaim();
        await TestWait.UntilAsync(() => _observer.Passes > passes, "a reclaim pass ended");
    }

    private SegmentState[] Segments() => RootSlots.Read(_disk)[0].DecodeHistory().Segments;

    private void AssertFormat(bool isCompressed)
    {
        RootRecord.TryReadHeader(Read(RootSlots.FileName(RootSlots.Read(_disk)[0].Sequence)), out int version, out _);
        Assert.That(version > OldRootVersion, Is.EqualTo(isCompressed), "whether 0.6.0 refuses the root");
        Assert.That(
            Segments().Max(segment => Read(segment.FileName)[HistorySegmentLayout.VersionOffset]),
            Is.EqualTo(isCompressed ? 2 : 1));
    }

    private byte[] Read(string name)
    {
        using IDiskFile file = _disk.Open(name, DiskOpenMode.Existing);
        byte[] bytes = new byte[file.Length];
        file.Read(0, bytes);
        return bytes;
    }
}
