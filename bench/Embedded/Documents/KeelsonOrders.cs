using Keelson.Store;

namespace Keelson.Bench.Embedded.Documents;

/// <summary>An embedded store.</summary>
internal sealed class KeelsonOrders : IChangingOrderStore
{
    private readonly KeyValueStore _store;
    private readonly StoreCollection<BenchOrder> _orders;
    private readonly StoreIndex<BenchOrder, string> _byNumber;
    private readonly StoreIndex<BenchOrder, (string, long)> _byCustomer;

    /// <param name="isTuned">Whether its cache has room for all values, as SQLite's map has.</param>
    public KeelsonOrders(string folder, bool isTuned)
    {
        _store = KeyValueStore.Open(folder, isTuned ? new() { ValueCacheBytesMax = 1L << 30 } : new StoreOptions());
        _orders = _store.GetCollection("orders/", BenchOrderJson.Default.BenchOrder);
        _byNumber = _orders.AddIndex("number", static order => order.Number, isUnique: true);
        _byCustomer = _orders.AddIndex("customer", static order => (order.Customer, order.Placed));
    }

    public Task LoadAsync(IEnumerable<BenchOrder> orders) => _orders.LoadAsync(orders, static order => order.Id);

    public async Task InsertAsync(BenchOrder order) => await _orders.CreateAsync(order.Id, order);

    public Task InsertAsync(BenchOrder[] orders) =>
        Task.WhenAll(orders.Select(order => _orders.PutAsync(order.Id, order).AsTask()));

    public async Task UpdateAsync(BenchOrder order) => await _orders.PutAsync(order.Id, order);

    public async Task BuildIndexAsync() => await _orders.AddIndex("placed", static order => order.Placed).BuildAsync();

    public async ValueTask<BenchOrder> FindAsync(string number) => (await _byNumber.FindAsync(number))!.Value;

    public async ValueTask<BenchOrder[]> ReadNewestAsync(string customer, int count)
    {
        CollectionPage<BenchOrder> page = await _byCustomer.WithFirst(customer).Descending().GetPageAsync(count);
        return [.. page.Items.Select(static item => item.Value)];
    }

    public void Dispose() => _store.Dispose();
}
