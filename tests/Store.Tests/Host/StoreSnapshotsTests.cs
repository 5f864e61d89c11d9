using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.Store.SnapshotFiles;

namespace Keelson.Store.Tests.Host;

/// <summary>Long reads of a running engine, with a clock that the test advances.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class StoreSnapshotsTests
{
    private readonly ManualClock _clock = new();

    [Test]
    public async Task Snapshot_ThatGoesOnForHours_IsComplete()
    {
        const int ChunkBytes = 256 << 10;
        await using StoreEngine engine = Open();
        await engine.PutAsync("first", new string('a', 3 * ChunkBytes));
        await engine.PutAsync("second", new string('b', 3 * ChunkBytes));
        await PutAsync(engine, versions: 300);
        using BackupStream snapshot = engine.Snapshots.Begin([]);
        await CompactAsync(engine);
        var piece = new byte[ChunkBytes];
        while (snapshot.Read(piece) > 0)
        {
            _clock.Advance(RevisionPins.MillisecondsMax / 4);
            await PutAsync(engine, versions: 1);
        }

        Assert.That(snapshot.RemainingBytes, Is.Zero);
    }

    [Test]
    public async Task Snapshot_OverItsTime_EndsWithCompacted()
    {
        await using StoreEngine engine = Open();
        await PutAsync(engine, versions: 300);
        using BackupStream snapshot = engine.Snapshots.Begin([]);
        _clock.Advance(RevisionPins.MillisecondsMax);
        await CompactAsync(engine);
        Assert.That(
            () => engine.State.Keys.EntryCount,
            Is.EqualTo(1).After(30_000, 10),
            "trimming no longer waits for the backup");
        var piece = new byte[1 << 20];
        Assert.That(
            () => snapshot.Read(piece),
            Throws.TypeOf<StoreException>().With.Property("Error").EqualTo(StoreError.Compacted));
    }

    [Test]
    public async Task Snapshot_Open_MakesTrimmingWait()
    {
        await using StoreEngine engine = Open();
        await PutAsync(engine, versions: 300);
        using (engine.Snapshots.Begin([]))
        {
            await CompactAsync(engine);
            // The thread that trims between requests answers them in order.
            await PutAsync(engine, versions: 100);
            Assert.That(engine.State.Keys.EntryCount, Is.EqualTo(400));
        }

        Assert.That(() => engine.State.Keys.EntryCount, Is.EqualTo(101).After(30_000, 10));
    }

    [Test]
    public async Task Hash_OfRefusedRevisions_ReportsWhy()
    {
        await using StoreEngine engine = Open();
        await PutAsync(engine, versions: 10);
        await CompactAsync(engine);
        Assert.That(engine.Snapshots.Hash(12, out _), Is.EqualTo(StoreError.FutureRevision));
        Assert.That(engine.Snapshots.Hash(10, out _), Is.EqualTo(StoreError.Compacted));
        // The hash over no version at all. A real etcd 3.5.16 returns it for every negative revision.
        Assert.That(engine.Snapshots.Hash(-1, out HistoryHash? nothing), Is.EqualTo(StoreError.None));
        Assert.That(nothing?.Hash, Is.EqualTo(1084519789U));
        Assert.That(engine.Snapshots.Hash(11, out HistoryHash? hash), Is.EqualTo(StoreError.None));
        Assert.That(hash?.CompactRevision, Is.EqualTo(new Revision(11)));
    }

    // Goal: the hash at every revision is the same before and after trimming, also if no key exists any more.
    [TestCase(false)]
    [TestCase(true)]
    public async Task Hash_BeforeAndAfterTrimming_IsTheSame(bool deletes)
    {
        await using StoreEngine engine = Open();
        await PutAsync(engine, versions: 20);
        if (deletes)
        {
            await DeleteAsync(engine);
        }

        HistoryHash? before;
        using (engine.Snapshots.Begin([]))
        {
            await CompactAsync(engine);
            Assert.That(engine.Snapshots.Hash(0, out before), Is.EqualTo(StoreError.None));
            Assert.That(engine.State.Keys.EntryCount, Is.GreaterThan(19));
        }

        Assert.That(() => engine.State.Keys.EntryCount, Is.EqualTo(1).After(30_000, 10));
        Assert.That(engine.Snapshots.Hash(0, out HistoryHash? after), Is.EqualTo(StoreError.None));
        Assert.That(after, Is.EqualTo(before));
        Assert.That(after!.Hash, Is.EqualTo(deletes ? new HashKV().Value : after.Hash));
    }

    private StoreEngine Open() => SimulatedEngine.Open(new SimulatedDisk(new SeededRandom(1)), _clock);

    private static async Task PutAsync(StoreEngine engine, int versions)
    {
        for (int version = 0; version < versions; version++)
        {
            await engine.PutAsync("key", $"value {version}");
        }
    }

    private static async Task DeleteAsync(StoreEngine engine)
    {
        var request = new ProtoBuffer();
        RequestEncoder.DeleteRange(request, KeyRange.All);
        await engine.ProposeAsync(RequestKind.DeleteRange, request.WrittenMemory, null);
    }

    private static async Task CompactAsync(StoreEngine engine)
    {
        var request = new ProtoBuffer();
        RequestEncoder.Compaction(request, engine.State.Revision.Value, physical: false);
        await engine.ProposeAsync(RequestKind.Compact, request.WrittenMemory, null);
    }
}
