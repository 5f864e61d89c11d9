using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Order;
using Keelson.Store.Requests;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Host;

/// <summary>
/// Large deletions and replays in a tree of twenty times its cache. Memory is measured at each call of the disk.
/// </summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class SpillTests : IDisposable
{
    private const int Keys = 10_000;
    private const int KeysPerLeased = 10;
    private const long Lease = 1;
    private const int Interleaved = 8;
    private const int KeysPerInterleaved = 40;
    private const long CacheBytes = 48 << 10;

    /// <summary>For the cache, changed and inner pages, and the history's tail.</summary>
    private const long MemoryBytesMax = 3 * CacheBytes;

    private static readonly StoreOptions Small = SimulatedEngine.Options with
    {
        TreeCacheBytesMax = CacheBytes,
        TailBytesMax = 4 << 10,
        Tuning = new EngineTuning
        {
            LeafBytesDueMin = 1,
            LargeRequestKeys = 100,
            DeletionStepVersions = 10,
            HistoryChunkBytes = 4 << 10,
            HistorySegmentBytes = 64 << 10,
            TreeSegmentBytes = 128 << 10,
            SparseTreeSegmentBytesMin = 8 << 10,
            DiskReserveBytesMin = 0,
        },
    };

    private static readonly Model.Operation Revoke = new Model.Operation.LeaseRevoke(Lease);
    private static readonly Model.Operation[] Deletions = [Revoke, new Model.Operation.DeleteRange("0", "1")];
    private static readonly SimulatedDisk Filled = Fill(leases: 1, KeysPerLeased);
    private static readonly SimulatedDisk FilledInterleaved = Fill(Interleaved, KeysPerInterleaved);

    private SimulatedDisk _disk = Filled.Clone(new SeededRandom(1));
    private SteppedEngine _store = null!;
    private long _peakBytes;

    private bool IsWritten => _store.Engine.State.Before is null;

    public void Dispose() => _store.Dispose();

    [TestCaseSource(nameof(Deletions))]
    public void Deletion_AllOverTheTree_TakesBoundedMemory(Model.Operation deletion)
    {
        Start(Small);
        _store.Execute(deletion);
        _store.StepUntil(() => IsWritten);
        _store.Step(3);
        Assert.That(RootSlots.Read(_disk)[0].State.Revision, Is.EqualTo(_store.Engine.State.Revision));
        StopAndVerify(deletion);
    }

    [TestCaseSource(nameof(Deletions))]
    public void Replay_OfADeletion_TakesBoundedMemory(Model.Operation deletion)
    {
        ulong hash = WriteOnlyToLog(deletion);
        Start(Small);
        Assert.That(_store.Engine.State.ChainHash, Is.EqualTo(hash));
        StopAndVerify(deletion);
    }

    [Test]
    public void Backlog_AfterAReplay_LacksWhatWasSpilled()
    {
        WriteOnlyToLog(Revoke);
        Start(Small);
        var segments = new SegmentMaintenance(_disk, static _ => true, new ManualClock());
        var backlog = new ReplayBacklog(_store.Parts!, segments);
        Assert.That(backlog.Deletions, Is.LessThan(2));
        Assert.That(backlog.IsDue, Is.True);
    }

    [Test]
    public void Replay_OfPutsFromALargerCache_TakesBoundedMemory()
    {
        ulong hash = WriteOnlyToLog(
            Enumerable.Range(0, Keys / 20).Select(static leaf => new Model.Operation.Put(KeyOf(20 * leaf), "new")));
        Start(Small);
        Assert.That(_store.Engine.Throttle.IsStopped, Is.False);
        Assert.That(_store.Engine.State.ChainHash, Is.EqualTo(hash));
        StopAndVerify(deletion: null);
    }

    [Test]
    public void Deletion_WhileMaintenanceIsBusy_WaitsAndLetsOthersWrite()
    {
        Start(Small);
        _store.Execute(Revoke);
        _store.Paused = SteppedEngine.MaintenanceLoop;
        _store.Step(200);
        _store.Execute(new Model.Operation.Put(KeyOf(1), "new"));
        Assert.That(IsWritten, Is.False);
        _store.Paused = null;
        StopAndVerify(Revoke);
    }

    [TestCaseSource(nameof(Deletions))]
    public void Read_OfTheEarlierRevisionBetweenSpills_FindsAllKeys(Model.Operation deletion)
    {
        Start(Small);
        var request = new ProtoBuffer();
        RequestEncoder.Range(request, new RangeQuery { Keys = KeyRange.All, Revision = _store.Engine.State.Revision });
        _store.Execute(deletion);
        _store.Step(50);
        Assert.That(IsWritten, Is.False);
        var response = new ProtoBuffer();
        _store.Engine.Range(RangeRequest.Parse(request.Written), response, out Revision current);
        Assert.That(ResponseDecoder.Range(response.Written, current).KeyValues, Has.Count.EqualTo(Keys));
    }

    [Test]
    public void Deletion_WithTombstonesForManyCheckpoints_StopsNoWrites()
    {
        Start(Small with { Tuning = Small.Tuning with { CheckpointBytes = 8 << 10 } });
        _store.Execute(Revoke);
        _store.StepUntil(() => IsWritten || _store.Engine.Throttle.IsStopped);
        Assert.That(IsWritten, Is.True);
    }

    // Goal: each open deletion keeps the inner pages of its own state.
    [Test]
    public void Deletions_ThatComeFasterThanTheyAreWritten_TakeBoundedMemory()
    {
        Start(Small with { Tuning = Small.Tuning with { LargeRequestKeys = 40 } });
        for (int key = 0; key < Keys; key += 50)
        {
            _store.Execute(new Model.Operation.DeleteRange(KeyOf(key), KeyOf(key + 50)));
        }

        Assert.That(_peakBytes, Is.LessThan(MemoryBytesMax));
        StopAndVerify(Deletions[1]);
    }

    [Test]
    public void SmallDeletions_InOneBatch_TakeBoundedMemory()
    {
        const int leases = 10;
        const int keysEach = 50;
        Start(Small);
        _store.Execute(Enumerable.Range(2, leases).Select(static lease => new Model.Operation.LeaseGrant(lease, 1000)));
        for (int leaf = 0; leaf < leases * keysEach; leaf++)
        {
            _store.Execute(new Model.Operation.Put(KeyOf(20 * leaf), "") { Lease = 2 + (leaf % leases) });
        }

        _store.Stop();
        Start(Small);
        _store.Execute(Enumerable.Range(2, leases).Select(static lease => new Model.Operation.LeaseRevoke(lease)));
        SaveAndVerify(Keys - (leases * keysEach));
        Assert.That(_peakBytes, Is.LessThan(3 * MemoryBytesMax));
    }

    [Test]
    public void Deletion_OnAFullDisk_EndsInMemory([Values] bool isReplayed, [Values] bool isSudden)
    {
        Start(Small);
        _store.Execute(Revoke);
        _store.Step(20);
        FillDisk(isSudden);
        if (isReplayed)
        {
            Start(Small, RefusePages);
        }

        _store.StepUntil(() => IsWritten);
        Assert.That(_store.Engine.Snapshots.Hash(0, out _), Is.EqualTo(StoreError.None));
        _disk.FreeBytesMax = long.MaxValue;
        Watch(faults: null);
        SaveAndVerify(Keys - (Keys / KeysPerLeased));
    }

    [Test]
    public void Batch_BehindOverdueDeletionsOnAFullDisk_IsAnswered([Values] bool isSudden)
    {
        Start(Small with { Tuning = Small.Tuning with { LargeRequestKeys = 2, LeafBytesDueMin = 64 << 10 } });
        _store.Execute(Revoke);
        FillDisk(isSudden);
        for (int key = 0; key < 600; key += 2)
        {
            _ = _store.ProposeAsync(new Model.Operation.DeleteRange(KeyOf(key), KeyOf(key + 2)));
        }

        _store.StepUntil(() => _store.Engine.Apply.HoldsBatches);
        _store.Execute(Deletions[1]);
        Assert.That(_store.Engine.State.Keys.LiveCount, Is.Zero);
    }

    [Test]
    public void Batch_BehindExpiredLeasesOnAFullDisk_IsApplied([Values] bool isSudden)
    {
        const int leases = 200;
        _disk = Fill(leases, period: leases);
        Start(Small);
        _store.Execute(new Model.Operation.LeaseGrant(leases + 1, 1000));
        FillDisk(isSudden);
        _store.Paused = SteppedEngine.ApplyLoop;
        _store.Clock.Advance(2_000_000);
        for (int batch = 0; batch < 2; batch++)
        {
            _ = _store.ProposeAsync(new Model.Operation.DeleteRange("x", "y"));
            _store.Step(5);
        }

        _store.Paused = null;
        _store.StepUntil(() => _store.Engine.State.Leases.LiveCount == 0);
    }

    // Goal: each lease has a key in the same leaves, so each deletion turns the spills before it into garbage.
    [Test]
    public void Deletions_OfInterleavedLeases_LeaveNoGarbageThatFillsTheDisk([Values] bool isReplayed)
    {
        RevokeInterleaved(freeTrees: 3, isReplayed);
        SaveAndVerify(Keys - (Interleaved * Keys / KeysPerInterleaved));
        Assert.That(_peakBytes, Is.LessThan(2 * MemoryBytesMax));
    }

    // Goal: the space is just enough for a store that never spills.
    [Test]
    public void Spills_OnATightDisk_LeaveRoomForTheCheckpoint([Values] bool isReplayed)
    {
        RevokeInterleaved(freeTrees: 1.4, isReplayed);
        SaveAndVerify(Keys - (Interleaved * Keys / KeysPerInterleaved));
    }

    // Goal: the power fails at each write or sync of the first spills, of a running store or of its replay.
    [Test]
    [Category("Long")]
    public void PowerCut_WithinASpill_LosesNothing([Values] bool isReplayed)
    {
        ulong hash = 0;
        for (int point = 0; point < 20; point++)
        {
            _disk = Filled.Clone(new SeededRandom((ulong)point));
            Start(Small);
            _store.Execute(Revoke);
            _store.Step(5);
            int left = point;
            DiskFault Cut(DiskCall call) =>
                (call.Kind is DiskCallKind.Write or DiskCallKind.Sync or DiskCallKind.SyncNames) && left-- == 0
                    ? new DiskFault(DiskFaultKind.PowerCut, DiskError.Failed)
                    : DiskFault.None;
            Watch(Cut);
            Action work = isReplayed ? () => Start(Small, Cut) : () => _store.StepUntil(() => IsWritten);
            Assert.That(work, Throws.InstanceOf<DiskException>());
            Start(Small);
            Assert.That(hash, Is.Zero.Or.EqualTo(_store.Engine.State.ChainHash));
            hash = _store.Engine.State.ChainHash;
            StopAndVerify(Revoke);
        }
    }

    private static string KeyOf(int key) => $"{key:d5}{new string('k', 80)}";

    private static DiskFault RefusePages(DiskCall call) =>
        call.Kind == DiskCallKind.Write && NumberedFile.Matches(call.File, "tree-")
            ? new DiskFault(DiskFaultKind.ErrorBefore, DiskError.Full)
            : DiskFault.None;

    private static SimulatedDisk Fill(int leases, int period)
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        using var store = new SteppedEngine(disk);
        store.Open(SimulatedEngine.Options with { Tuning = EngineTuning.Default.ForEmbedded() });
        store.Execute(Enumerable.Range(1, leases).Select(static lease => new Model.Operation.LeaseGrant(lease, 1000)));
        foreach (int[] keys in Enumerable.Range(0, Keys).Chunk(500))
        {
            store.Execute(keys.Select(key =>
                new Model.Operation.Put(KeyOf(key), "") { Lease = key % period < leases ? (key % period) + 1 : 0 }));
        }

        store.Stop();
        return disk;
    }

    /// <param name="isSudden">Whether the disk reports free space until a write fails.</param>
    private void FillDisk(bool isSudden)
    {
        _disk.DiesOfFault = false;
        _disk.FreeBytesMax = isSudden ? long.MaxValue : 60 << 10;
        Watch(RefusePages);
    }

    private void RevokeInterleaved(double freeTrees, bool isReplayed)
    {
        _disk = FilledInterleaved.Clone(new SeededRandom(1));
        Start(Small);
        _store.Execute(Enumerable.Range(1, Interleaved).Select(static lease => new Model.Operation.LeaseRevoke(lease)));
        long treeBytes = _store.Parts!.Pages.Segments.Sum(static segment => segment.LiveBytes);
        _disk.CapacityBytes -= _disk.FreeBytes - (long)(freeTrees * treeBytes);
        if (isReplayed)
        {
            Start(Small);
        }
    }

    private void SaveAndVerify(int keys)
    {
        _store.StepUntil(() => IsWritten && RootSlots.Read(_disk)[0].State.Revision == _store.Engine.State.Revision);
        Assert.That(_store.Engine.State.Keys.LiveCount, Is.EqualTo(keys));
        _store.Stop();
        Assert.That(StoreVerification.Run(_disk, static _ => { }), Is.Empty);
    }

    /// <summary>Returns the hash of a store that has neither postponed nor spilled anything.</summary>
    private ulong WriteOnlyToLog(params IEnumerable<Model.Operation> operations)
    {
        Start(SimulatedEngine.Options with { Tuning = new EngineTuning { LargeRequestKeys = int.MaxValue } });
        foreach (Model.Operation[] batch in operations.Chunk(5))
        {
            _store.Execute(batch);
        }

        return _store.Engine.State.ChainHash;
    }

    /// <summary>Starts the store after a power failure.</summary>
    private void Start(StoreOptions options, Func<DiskCall, DiskFault>? faults = null)
    {
        _store?.Dispose();
        _disk.Crash();
        _store = new SteppedEngine(_disk);
        _peakBytes = 0;
        Watch(faults);
        _store.Open(options);
    }

    private void Watch(Func<DiskCall, DiskFault>? faults) => _disk.Faults = call =>
    {
        if (_store.Parts is { } parts)
        {
            _peakBytes = Math.Max(_peakBytes, parts.Pages.ResidentBytes + parts.History.TailBytes);
        }

        return faults?.Invoke(call) ?? DiskFault.None;
    };

    private void StopAndVerify(Model.Operation? deletion)
    {
        _store.StepUntil(() => IsWritten);
        int keys = deletion is null ? Keys : deletion == Revoke ? Keys - (Keys / KeysPerLeased) : 0;
        Assert.That(_store.Engine.State.Keys.LiveCount, Is.EqualTo(keys));
        _store.Stop();
        Assert.That(_peakBytes, Is.LessThan(MemoryBytesMax));
        Assert.That(StoreVerification.Run(_disk, static _ => { }), Is.Empty);
    }
}
