using Keelson.Base.Identity;
using Keelson.Store;

namespace Keelson.Bench.Growth;

/// <summary>Leases, locks and watches, each among many of its kind.</summary>
internal static class CoordinationSteps
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    public static async Task RunAsync(Site site, Meter meter)
    {
        await LeaseAsync(site.Store, meter);
        await LockAsync(site.Store, meter);
        await WatchAsync(site.Store, meter);
    }

    private static async Task LeaseAsync(IKeelsonStore store, Meter meter)
    {
        var ids = new LeaseId[meter.Size];
        await meter.PerItemAsync("GrantLeaseAsync", () =>
            Meter.TogetherAsync(meter.Numbers, async number => ids[number] = (await store.GrantLeaseAsync(Long)).Id));
        await meter.PerCallAsync("KeepLeaseAliveAsync", async number => await store.KeepLeaseAliveAsync(ids[number]));
        await meter.PerItemAsync("ListLeasesAsync", async () => await store.ListLeasesAsync());
        var shared = new PutOptions { Lease = (await store.GrantLeaseAsync(Long)).Id };
        await meter.PerItemAsync("PutAsync on one lease", () =>
            Meter.TogetherAsync(meter.Numbers, async number => await store.PutAsync($"s/{number}", "", shared)));
        await meter.PerCallAsync(
            "GetLeaseTimeToLiveAsync of that", async _ => await store.GetLeaseTimeToLiveAsync(shared.Lease));
        await meter.PerItemAsync("RevokeLeaseAsync of that", async () => await store.RevokeLeaseAsync(shared.Lease));
        await meter.PerCallAsync("RevokeLeaseAsync", async number => await store.RevokeLeaseAsync(ids[number]));
    }

    private static async Task LockAsync(IKeelsonStore store, Meter meter)
    {
        async Task LockOnceAsync(int number) => await (await store.AcquireLockAsync("locks/one")).DisposeAsync();

        int turns = meter.Size / 20, waiters = meter.Size / 100;
        await meter.PerItemAsync("AcquireLockAsync in turns", turns, async () =>
        {
            for (int turn = 0; turn < turns; turn++)
            {
                await LockOnceAsync(turn);
            }
        });
        await meter.PerItemAsync(
            "… all at once", waiters, () => Task.WhenAll(Enumerable.Range(0, waiters).Select(LockOnceAsync)));
        await meter.PerCallAsync("GetLockHolderAsync", async _ => await store.GetLockHolderAsync("locks/one"));
    }

    private static async Task WatchAsync(IKeelsonStore store, Meter meter)
    {
        int count = meter.Size / 20;
        Revision next = (await store.PutAsync("begun", "")).Revision + 1;
        await meter.PerItemAsync("WatchAsync of many prefixes, and a put for each", count, () => Task.WhenAll(
        [
            .. Enumerable.Range(0, count).Select(
                async number => await store.WatchAsync(KeyRange.Prefix($"w/{number}/"), next).FirstAsync()),
            Meter.TogetherAsync(Enumerable.Range(0, count), async number => await store.PutAsync($"w/{number}/a", "")),
        ]));
    }
}
