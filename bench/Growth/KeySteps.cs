using Keelson.Base.Identity;
using Keelson.Store;

namespace Keelson.Bench.Growth;

/// <summary>The calls on plain keys.</summary>
internal static class KeySteps
{
    private static readonly KeyRange All = KeyRange.Prefix("k/");

    public static async Task RunAsync(Site site, Meter meter)
    {
        IKeelsonStore store = site.Store;
        await meter.PerItemAsync("ImportAsync", () => store.ImportAsync(meter.Numbers.Select(Shipment.EntryOf)));
        Revision loaded = (await store.PutAsync("loaded", "")).Revision;
        await ReadAsync(store, meter);
        await WriteAsync(store, meter);
        await meter.PerItemAsync("PutAsync on one key", () =>
            Meter.TogetherAsync(meter.Numbers, async number => await store.PutAsync("hot", $"{number}")));
        await meter.PerCallAsync("GetAsync of that key", async _ => await store.GetAsync("hot"));
        await meter.PerCallAsync("… at an early revision", async number =>
            await store.RangeAsync(new RangeQuery { Keys = "hot", Revision = loaded + number }));
        Revision last = (await store.PutAsync("hot", "last")).Revision;
        await meter.PerItemAsync("WatchAsync from the past", async () =>
            await store.WatchAsync("hot", loaded).FirstAsync(batch => batch.Changes is [.., var end]
                && end.KeyValue.ModRevision == last));
        await meter.PerItemAsync("DeleteAsync of a prefix", async () => await store.DeleteAsync(All));
        await meter.PerCallAsync("RangeAsync of one, among deleted keys", async _ =>
            await store.RangeAsync(new RangeQuery { Keys = All, Limit = 1 }));
        last = (await store.PutAsync("hot", "")).Revision;
        await meter.PerItemAsync("CompactAsync", async () => await store.CompactAsync(last, physical: true));
    }

    private static Bytes KeyOf(int number) => $"k/{Shipment.NameOf(number)}";

    private static async Task ReadAsync(IKeelsonStore store, Meter meter)
    {
        await meter.PerCallAsync("GetAsync", async number => await store.GetAsync(KeyOf(number)));
        await meter.PerCallAsync("RangeAsync of 20", async number =>
            await store.RangeAsync(new RangeQuery { Keys = KeyRange.Between(KeyOf(number), "k0"), Limit = 20 }));
        await meter.PerCallAsync("… descending", async _ =>
            await store.RangeAsync(new RangeQuery { Keys = All, Limit = 20, IsDescending = true }));
        await meter.PerCallAsync("… only the count", async _ =>
            await store.RangeAsync(new RangeQuery { Keys = All, CountOnly = true }));
        await meter.PerItemAsync("RangeAsync of all", async () => await store.RangeAsync(All));
        await meter.PerItemAsync("EnumerateAsync", async () => await store.EnumerateAsync(All).CountAsync());
        await meter.PerItemAsync("GetPageAsync through all, beside writes", async () =>
        {
            string? token = null;
            do
            {
                token = (await store.GetPageAsync(new RangeQuery { Keys = All, Limit = 100 }, token)).ContinuationToken;
                await store.PutAsync($"k/{Guid.NewGuid():N}", "");
            }
            while (token is not null);
        });
    }

    private static async Task WriteAsync(IKeelsonStore store, Meter meter)
    {
        await meter.PerCallAsync("PutAsync", async number => await store.PutAsync(KeyOf(number), "put"));
        await meter.PerCallAsync("CreateAsync", async number => await store.CreateAsync($"n/{number}", "created"));
        await meter.PerCallAsync("ChangeAsync", async number => await store.ChangeAsync(KeyOf(number), _ => "changed"));
        await meter.PerCallAsync("GetOrCreateAsync", async number =>
            await store.GetOrCreateAsync($"g/{number}", static _ => ValueTask.FromResult<Bytes>("made")));
        await meter.PerCallAsync("TransactAsync", async number => await store.TransactAsync(new Transaction
        {
            When = [Condition.Exists(KeyOf(number))],
            Then = [Operation.Delete(KeyOf(number)), Operation.Put($"m/{number}", "moved")],
        }));
        await meter.PerCallAsync("DeleteAsync", async number => await store.DeleteAsync($"m/{number}"));
    }
}
