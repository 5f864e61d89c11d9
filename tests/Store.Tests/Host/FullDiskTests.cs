using Keelson.Simulation;
using Keelson.Simulation.Disk;

namespace Keelson.Store.Tests.Host;

/// <summary>Calls inside a program have no timeout, so the store ends their wait for a full disk.</summary>
internal sealed class FullDiskTests
{
    private static readonly EngineTuning Tuning = new()
    {
        FullDiskWait = TimeSpan.FromMilliseconds(50),
        DiskReserveBytesMin = 1 << 20,
        HistorySegmentBytes = 128 << 10,
        HistoryChunkBytes = 16 << 10,
        MaintenanceInterval = TimeSpan.FromMilliseconds(5),
    };

    /// <summary>The store measures the disk now and then, so the put is admitted and finds no log segment.</summary>
    [Test]
    public async Task Put_ThatFindsNoRoomInTheLog_IsRefused_AndSoIsWhatFollows()
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        await using (KeyValueStore store = KeyValueStore.Open(disk, new StoreOptions { Tuning = Tuning }))
        {
            await store.PutAsync("kept", "1");
            disk.Faults = call =>
            {
                bool isSegment = call.File.StartsWith("prewrite-", StringComparison.Ordinal);
                if (isSegment)
                {
                    disk.CapacityBytes = 0;
                }

                return DiskFault.None;
            };
            long capacity = disk.CapacityBytes;
            Bytes large = new byte[1 << 20];
            Assert.That(await EndOfAsync(store.PutAsync("large", large)), Is.EqualTo(StoreError.NoSpace));
            Assert.That(await EndOfAsync(store.DeleteAsync(large)), Is.EqualTo(StoreError.NoSpace));

            disk.Faults = null;
            disk.CapacityBytes = capacity;
            await PutWhenThereIsRoomAsync(store);
        }

        await using KeyValueStore again = KeyValueStore.Open(disk, new StoreOptions { Tuning = Tuning });
        Assert.That(
            again.Range(KeyRange.All).KeyValues.Select(static each => $"{each.Key}"),
            Is.EqualTo((string[])["kept", "later"]));
    }

    [Test]
    public async Task Deletions_WhileNoCheckpointFits_AreRefusedInTheEnd()
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        await using KeyValueStore store = KeyValueStore.Open(
            disk, new StoreOptions { Tuning = Tuning with { CheckpointRequests = 2 } });
        await store.PutAsync("kept", "1");
        long capacity = disk.CapacityBytes;
        disk.CapacityBytes = 0;
        StoreError error = StoreError.None;
        for (int count = 0; count < 100 && error == StoreError.None; count++)
        {
            error = await EndOfAsync(store.DeleteAsync("other"));
        }

        Assert.That(error, Is.EqualTo(StoreError.NoSpace));
        disk.CapacityBytes = capacity;
        await PutWhenThereIsRoomAsync(store);
    }

    private static async Task PutWhenThereIsRoomAsync(KeyValueStore store)
    {
        using var late = new CancellationTokenSource(TestWait.Limit);
        while (await EndOfAsync(store.PutAsync("later", "2", null, late.Token)) != StoreError.None)
        {
            await Task.Yield();
        }
    }

    private static async Task<StoreError> EndOfAsync<T>(ValueTask<T> write)
    {
        try
        {
            await write.AsTask().WaitAsync(TestWait.Limit);
            return StoreError.None;
        }
        catch (StoreException refusal)
        {
            return refusal.Error;
        }
    }
}
