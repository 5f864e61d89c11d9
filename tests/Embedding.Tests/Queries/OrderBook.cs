using Keelson.Embedding.Tests.Plugins;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>One program's collection of orders, with three indexes.</summary>
internal sealed class OrderBook
{
    public OrderBook(IKeelsonStore store)
    {
        Orders = store.GetCollection<SampleOrder>("orders/");
        ByCustomer = Orders.AddIndex("customer", static order => (order.Customer, order.Day));
        ByNumber = Orders.AddIndex("number", static order => order.Number, isUnique: true);
        ByTag = Orders.AddMultiIndex("tag", static order => order.ListTags());
    }

    public StoreCollection<SampleOrder> Orders { get; }

    public StoreIndex<SampleOrder, (string Customer, int Day)> ByCustomer { get; }

    public StoreIndex<SampleOrder, int?> ByNumber { get; }

    public StoreIndex<SampleOrder, string> ByTag { get; }

    /// <summary>The same orders in a program that declares no index.</summary>
    public static StoreCollection<SampleOrder> Plain(IKeelsonStore store) =>
        HookedStore.Elsewhere(store).GetCollection<SampleOrder>("orders/");

    /// <summary>The names of a query's items, with spaces between them.</summary>
    public static async Task<string> NamesAsync<T, TKey>(CollectionQuery<T, TKey> query) =>
        string.Join(' ', await query.EnumerateAsync().Select(static item => item.Key).ToListAsync());

    /// <param name="items">Each as NAME=VALUE.</param>
    public static async Task UntilAsync<T>(LiveView<T> view, params string[] items)
    {
        IEnumerable<string> Shown() => view.Current.Items.Select(static item => $"{item.Key}={item.Value}");
        for (int looks = 0; !Shown().SequenceEqual(items) && looks < 3000; looks++)
        {
            await Task.Delay(10);
        }

        Assert.That(Shown(), Is.EqualTo(items));
    }
}
