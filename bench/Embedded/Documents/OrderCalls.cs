using Keelson.Bench.Embedded.Cases;

namespace Keelson.Bench.Embedded.Documents;

/// <summary>The measured calls on a store of so many orders. Each read draws its order or customer anew.</summary>
internal sealed class OrderCalls(int count)
{
    public const int PageSize = 20;

    private readonly int _customers = count / BenchOrder.PerCustomer;
    private int _last = count - 1;

    /// <summary>Those that the store is loaded with.</summary>
    public IEnumerable<BenchOrder> Orders =>
        Enumerable.Range(0, count).Select(order => BenchOrder.Of(order, _customers));

    public async ValueTask FindAsync(IOrderStore store)
    {
        int order = Random.Shared.Next(count);
        ResultCheck.Require((await store.FindAsync(BenchOrder.NumberOf(order))).Placed == order);
    }

    public async ValueTask ReadPageAsync(IOrderStore store)
    {
        int customer = Random.Shared.Next(_customers);
        BenchOrder[] page = await store.ReadNewestAsync(BenchOrder.CustomerOf(customer), PageSize);
        ResultCheck.Require(page.Length == PageSize && page[0].Placed == count - _customers + customer);
    }

    public async ValueTask InsertAsync(IOrderStore store) =>
        await store.InsertAsync(BenchOrder.Of(Interlocked.Increment(ref _last), _customers));

    /// <summary>The order gets another note and a later time, so it moves in one of the two indexes.</summary>
    public async ValueTask UpdateAsync(IChangingOrderStore store) => await store.UpdateAsync(
        BenchOrder.Of(Random.Shared.Next(count), _customers) with { Placed = Interlocked.Increment(ref _last) });
}
