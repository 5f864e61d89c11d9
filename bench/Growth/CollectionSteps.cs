using Keelson.Store;

namespace Keelson.Bench.Growth;

/// <summary>The calls of typed collections.</summary>
internal sealed class CollectionSteps(IKeelsonStore store, Meter meter)
{
    private readonly StoreCollection<Shipment> _items = store.GetCollection<Shipment>("shipments/");

    private StoreIndex<Shipment, int> ByNumber =>
        field ??= _items.AddIndex("number", static each => each.Number, isUnique: true);

    private StoreIndex<Shipment, (string, DateTimeOffset)> BySender =>
        field ??= _items.AddIndex("sender", static each => (each.Sender, each.Sent));

    public static async Task RunAsync(Site site, Meter meter)
    {
        var steps = new CollectionSteps(site.Store, meter);
        await steps.BuildAsync();
        await steps.QueryAsync();
        await steps.WriteAsync();
        await steps.ViewAsync();
        await steps.MigrateAsync();
    }

    private static Bytes KeyOf(Shipment item) => Shipment.NameOf(item.Number);

    private Task ReweighAsync(int number) =>
        _items.ChangeAsync(Shipment.NameOf(number), static item => item! with { Weight = item.Weight + 1 }).AsTask();

    private async Task BuildAsync()
    {
        await meter.PerItemAsync("LoadAsync", () => _items.LoadAsync(meter.Numbers.Select(Shipment.Of), KeyOf));
        await meter.PerItemAsync("BuildAsync of a unique index", async () => await ByNumber.BuildAsync());
        await meter.PerItemAsync("… of a compound one", async () => await BySender.BuildAsync());
        await meter.PerItemAsync("… of one that is built", async () => await BySender.BuildAsync());
        var byStop = _items.AddMultiIndex("stop", static each => each.Stops);
        await meter.PerItemAsync("… of one with several keys", async () => await byStop.BuildAsync());
        await meter.PerItemAsync("ListUnreadableAsync", async () => await byStop.ListUnreadableAsync().CountAsync());
        await meter.PerCallAsync("ListIndexesAsync", async _ => await _items.ListIndexesAsync());
    }

    private async Task QueryAsync()
    {
        // A query first checks what was written since the last use of its index.
        await meter.PerItemAsync("the first queries after those builds", async () =>
        {
            await ByNumber.FindAsync(0);
            await BySender.GetPageAsync(1);
        });
        await meter.PerCallAsync("FindAsync by a unique key", async number => await ByNumber.FindAsync(number));
        await meter.PerCallAsync("GetPageAsync of a sender", async number =>
            await BySender.WithFirst(Shipment.SenderOf(number)).Descending().GetPageAsync(20));
        await meter.PerCallAsync("… of the last keys", async _ => await _items.ByKey.Descending().GetPageAsync(20));
        await meter.PerCallAsync("… with Where", async number =>
            await ByNumber.From(number / 2).Where(static each => each.Number % 2 == 0).GetPageAsync(20));
        await meter.PerItemAsync("… after Skip", async () => await ByNumber.Skip(meter.Size - 20).GetPageAsync(20));
        await meter.PerCallAsync("CountAsync of half", async _ => await ByNumber.From(meter.Size / 2).CountAsync());
        await meter.PerItemAsync("EnumerateAsync by key", async () => await _items.EnumerateAsync().CountAsync());
        await meter.PerItemAsync("… by an index", async () => await BySender.EnumerateAsync().CountAsync());
    }

    private async Task WriteAsync()
    {
        await meter.PerCallAsync("CreateAsync of an item", async number =>
            await _items.CreateAsync(Shipment.NameOf(meter.Size + number), Shipment.Of(meter.Size + number)));
        await meter.PerCallAsync("ChangeAsync of an item", ReweighAsync);
        await meter.PerCallAsync("… and then a query", async number =>
        {
            await ReweighAsync(number);
            await ByNumber.FindAsync(number);
        });
        await meter.PerCallAsync("a plain put, and then a query", async number =>
        {
            await store.PutAsync(_items.KeyOf(Shipment.NameOf(number)), _items.ValueOf(Shipment.Of(number)));
            await ByNumber.FindAsync(number);
        });
        await meter.PerCallAsync("TransactAsync with a query", async number => await store.TransactAsync(async work =>
        {
            foreach (var item in await work.ListAsync(BySender.WithFirst(Shipment.SenderOf(number)).Take(2)))
            {
                work.Put(_items, item.Key, item.Value with { Weight = 1 });
            }
        }));
        await meter.PerCallAsync(
            "DeleteAsync of an item", async number => await _items.DeleteAsync(Shipment.NameOf(meter.Size + number)));
    }

    private async Task ViewAsync()
    {
        async Task FollowAsync(string name, IAsyncEnumerable<CollectionState<Shipment>> states)
        {
            await using IAsyncEnumerator<CollectionState<Shipment>> view = states.GetAsyncEnumerator();
            await view.MoveNextAsync();
            await meter.PerCallAsync($"a change in a view of {name}", async _ =>
            {
                await ReweighAsync(0);
                await view.MoveNextAsync();
            });
        }

        await meter.PerItemAsync("OpenViewAsync", async () => await (await _items.OpenViewAsync()).DisposeAsync());
        await meter.PerCallAsync("… of the first 20", async _ =>
            await (await ByNumber.Take(20).OpenViewAsync()).DisposeAsync());
        await FollowAsync("all", _items.WatchAsync());
        await FollowAsync("an index", ByNumber.WatchAsync());
        await FollowAsync("the first 20", ByNumber.Take(20).WatchAsync());
    }

    private async Task MigrateAsync()
    {
        await meter.PerItemAsync("DropIndexAsync", async () => await _items.DropIndexAsync("stop"));
        await store.ImportAsync(meter.Numbers.Select(Shipment.EntryOf));
        StoreCollection<Shipment> next =
            store.GetCollection<Shipment>("k/").Version(2, static json => json["Weight"] = 0);
        await meter.PerItemAsync("MigrateAsync", () => next.MigrateAsync());
    }
}
