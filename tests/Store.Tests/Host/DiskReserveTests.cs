using Keelson.Base.Codec;
using Keelson.Simulation.Disk;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;

namespace Keelson.Store.Tests.Host;

/// <summary>
/// When the disk fills up, requests that store more are refused while a reserve is left. Requests that free space still
/// work. Even if other programs fill the disk completely, the store neither fails nor loses data.
/// </summary>
[Category("Long")]
internal sealed class DiskReserveTests
{
    [Test]
    public async Task Put_DiskAlmostFull_IsRefusedBeforeTheReserveIsTouched()
    {
        await using var store = new SmallDiskStore();
        int stored = await store.FillAsync("key-");
        Assert.Multiple(() =>
        {
            Assert.That(stored, Is.GreaterThan(100));
            Assert.That(store.Disk.FreeBytes, Is.GreaterThanOrEqualTo(SmallDiskStore.ReserveBytes));
            Assert.That(store.Engine.State.Keys.LiveCount, Is.EqualTo(stored));
        });
        await store.ReopenAsync();
        Assert.Multiple(() =>
        {
            Assert.That(store.Engine.State.Keys.LiveCount, Is.EqualTo(stored));
            Assert.That(store.Failure, Is.Null);
        });
    }

    [Test]
    public async Task Requests_ReserveReached_OnlyThoseThatStoreMoreAreRefused()
    {
        await using var store = new SmallDiskStore();
        await store.FillAsync("key-");
        // Delayed checkpoints free log segments and trees only later, which does not help here.
        const long missing = SmallDiskStore.ReserveBytes / 8;
        store.Disk.FreeBytesMax = SmallDiskStore.ReserveBytes - missing;
        // The bytes of the last put may already be part of the reserve. This is noticed only when the free space is
        // checked again.
        await TestWait.UntilAsync(
            () => store.Engine.DiskAvailableBytes <= -missing, "the free space was checked again");
        Assert.Multiple(async () =>
        {
            Assert.That(await ProposeAsync(store, RequestKind.LeaseGrant, Grant), Is.EqualTo(StoreError.NoSpace));
            Assert.That(await ProposeAsync(store, RequestKind.Txn, NestedPut), Is.EqualTo(StoreError.NoSpace));
            Assert.That(await store.DeleteAsync("key-000001"), Is.EqualTo(StoreError.None));
            Assert.That(await ProposeAsync(store, RequestKind.Txn, DeleteInTxn), Is.EqualTo(StoreError.None));
            Assert.That(await ProposeAsync(store, RequestKind.Alarm, _ => { }), Is.EqualTo(StoreError.None));
            Assert.That(await store.CompactAsync(), Is.EqualTo(StoreError.None));
        });
    }

    [Test]
    public async Task Compaction_DiskFull_FreesSpace_Repeatedly()
    {
        await using var store = new SmallDiskStore();
        for (int round = 0; round < 3; round++)
        {
            int stored = await store.FillAsync("key-");
            Assert.That(stored, Is.GreaterThan(100), $"round {round}");
            await store.DeleteAsync(KeyRange.All);
            await store.CompactAsync();
            // This is much more than the reserve: nearly all stored data is gone from the disk.
            await TestWait.UntilAsync(
                () => store.Engine.DiskAvailableBytes > stored * SmallDiskStore.ValueBytes / 2, "the space was freed");
        }

        Assert.That(store.Failure, Is.Null);
    }

    [Test]
    public async Task Compaction_WithMuchLiveData_FreesTheRest()
    {
        await using var store = new SmallDiskStore();
        int stored = await store.FillAsync("key-");
        for (int index = 0; index < stored; index++)
        {
            if (index % 3 != 0)
            {
                await store.DeleteAsync($"key-{index:d6}");
            }
        }

        await store.CompactAsync();
        await TestWait.UntilAsync(
            () => store.Engine.DiskAvailableBytes > stored * SmallDiskStore.ValueBytes / 3, "the space was freed");
        Assert.That(store.Failure, Is.Null);
    }

    [Test]
    public async Task Disk_FilledByOtherPrograms_StoreStillReads_AndCatchesUpLater()
    {
        await using var store = new SmallDiskStore();
        int stored = await store.FillAsync("key-");
        long capacity = store.Disk.CapacityBytes;
        // The store may have freed space since the refusal, and only a low disk makes a deletion cause a checkpoint.
        store.Disk.CapacityBytes -= Math.Max(0, store.Disk.FreeBytes - (SmallDiskStore.ReserveBytes * 3 / 4));
        // The end of a checkpoint is a moment without a write for which space was already counted.
        store.Disk.Faults = call =>
        {
            bool isRoot = call.Kind == DiskCallKind.Sync && call.File.StartsWith("root-", StringComparison.Ordinal);
            if (isRoot)
            {
                store.Disk.CapacityBytes = 0;
            }

            return DiskFault.None;
        };
        await store.DeleteAsync("key-000000");
        await TestWait.UntilAsync(() => store.Disk.CapacityBytes == 0, "a checkpoint wrote its root");
        store.Disk.Faults = null;
        Task<StoreError>[] deletions = [.. Enumerable.Range(0, stored).Select(index =>
            store.DeleteAsync($"key-{index:d6}"))];
        await deletions[0];
        Assert.That(await store.PutAsync("more"), Is.EqualTo(StoreError.NoSpace));

        store.Disk.CapacityBytes = capacity;
        Assert.That(await Task.WhenAll(deletions), Is.All.EqualTo(StoreError.None));
        await store.CompactAsync();
        await store.ReopenAsync();
        Assert.That(store.Engine.State.Keys.LiveCount, Is.Zero);
        await TestWait.UntilAsync(() => store.Engine.DiskAvailableBytes > SmallDiskStore.ReserveBytes, "space");
        Assert.Multiple(async () =>
        {
            Assert.That(await store.PutAsync("more"), Is.EqualTo(StoreError.None));
            Assert.That(store.Failure, Is.Null);
        });
    }

    /// <summary>A checkpoint began when there was room for it, and the store ended when it found none.</summary>
    [Test]
    public async Task Disk_FilledByOthersDuringACheckpoint_TheCheckpointIsRepeated(
        [Values("history-", "tree-", "root-")] string file)
    {
        await using var store = new SmallDiskStore();
        long capacity = store.Disk.CapacityBytes;
        FillAt(store, file);
        var puts = new List<Task<StoreError>>();
        while (store.Disk.CapacityBytes > 0 && puts is not [.., { IsCompleted: true, Result: not StoreError.None }])
        {
            // The last one may need a new log segment, and waits until there is space for it.
            puts.Add(store.PutAsync($"key-{puts.Count:d6}"));
            await TestWait.UntilAsync(() => puts[^1].IsCompleted || store.Disk.CapacityBytes == 0, "an end");
        }

        await TestWait.UntilAsync(() => store.Engine.DiskAvailableBytes < 0, "the free space was checked again");
        Assert.That(await store.PutAsync("more"), Is.EqualTo(StoreError.NoSpace));
        store.Disk.Faults = null;
        store.Disk.CapacityBytes = capacity;
        await TestWait.UntilAsync(() => store.Engine.DiskAvailableBytes > 0, "the free space was checked again");
        Assert.That(await store.PutAsync("more"), Is.EqualTo(StoreError.None));
        int stored = (await Task.WhenAll(puts)).Count(static error => error == StoreError.None);
        await store.ReopenAsync();
        Assert.That(store.Failure, Is.Null);
        Assert.That(store.Engine.State.Keys.LiveCount, Is.EqualTo(stored + 1));
    }

    [Test]
    public async Task Disk_FilledByOthersDuringAStop_StopsAllTheSame(
        [Values("history-", "tree-", "root-", "log-end")] string file)
    {
        await using var store = new SmallDiskStore();
        await store.PutAsync("key");
        // A start on a full disk needs it.
        await TestWait.UntilAsync(
            () => store.Disk.List().Count(static name => name.StartsWith("log-0", StringComparison.Ordinal)) > 1,
            "the next log segment is prepared");
        FillAt(store, file);
        await store.ReopenAsync();
        Assert.That(store.Failure, Is.Null);
        Assert.That(store.Engine.State.Keys.LiveCount, Is.EqualTo(1));
    }

    /// <summary>Requests that store nothing fill the log, and one more log segment would fill the disk.</summary>
    [Test]
    public async Task Log_NoRoomForAnotherSegment_WaitsForAFreeOne()
    {
        await using var store = new SmallDiskStore();
        await store.PutAsync("key");
        store.Disk.CapacityBytes -= store.Disk.FreeBytes - (SmallDiskStore.LogSegmentBytes / 2);
        string key = new('k', SmallDiskStore.RequestBytesMax * 3 / 4);
        const int segments = 4;
        int requests = segments * SmallDiskStore.LogSegmentBytes / key.Length;
        Task<StoreError[]> deleting = Task.WhenAll(
            Enumerable.Range(0, requests).Select(index => store.DeleteAsync($"{key}{index}")));
        await TestWait.UntilAsync(
            () =>
            {
                // The watermark that proves the end of a segment durable is written after a pause. Only then can the
                // segment be recycled.
                store.Clock.Advance(1);
                return deleting.IsCompleted;
            },
            "the log has room again");
        StoreError[] responses = await deleting;
        Assert.Multiple(() =>
        {
            Assert.That(responses, Is.All.EqualTo(StoreError.None));
            Assert.That(store.Failure, Is.Null);
        });
    }

    [Test]
    public async Task Lease_ExpiresWhileTheDiskIsFull_ItsKeysAreDeleted()
    {
        await using var store = new SmallDiskStore();
        await ProposeAsync(store, RequestKind.LeaseGrant, Grant);
        await store.PutAsync("session", lease: 7);
        await store.FillAsync("key-");
        store.Clock.Advance(60_000);
        await TestWait.UntilAsync(() => store.Engine.ListLeases().Count == 0, "the lease expired");
        Assert.That(store.Failure, Is.Null);
    }

    /// <summary>The disk is full from the next write to such a file on.</summary>
    private static void FillAt(SmallDiskStore store, string file) => store.Disk.Faults = call =>
    {
        bool isNow = call.Kind == DiskCallKind.Write && call.File.StartsWith(file, StringComparison.Ordinal);
        if (isNow)
        {
            store.Disk.CapacityBytes = 0;
        }

        return DiskFault.None;
    };

    private static void Grant(ProtoBuffer request) => RequestEncoder.LeaseGrant(request, 7, 30);

    private static void NestedPut(ProtoBuffer request) =>
        new Transaction
        {
            Then = [Operation.Nested(new Transaction { Then = [Operation.Put("nested", "value")] })],
        }.Write(request);

    private static void DeleteInTxn(ProtoBuffer request) =>
        new Transaction { Then = [Operation.Delete("key-000002")] }.Write(request);

    private static async Task<StoreError> ProposeAsync(
        SmallDiskStore store, RequestKind kind, Action<ProtoBuffer> write)
    {
        var request = new ProtoBuffer();
        write(request);
        return await store.ProposeAsync(kind, request);
    }
}
