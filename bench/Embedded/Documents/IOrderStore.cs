namespace Keelson.Bench.Embedded.Documents;

/// <summary>Orders with a unique index by number, and one by customer and time. Reads return whole objects.</summary>
internal interface IOrderStore : IDisposable
{
    /// <summary>Writes very many orders and their indexes, in the way that the store recommends.</summary>
    Task LoadAsync(IEnumerable<BenchOrder> orders);

    /// <summary>Writes one durably. Called by many tasks at once.</summary>
    Task InsertAsync(BenchOrder order);

    ValueTask<BenchOrder> FindAsync(string number);

    /// <summary>A customer's newest orders.</summary>
    ValueTask<BenchOrder[]> ReadNewestAsync(string customer, int count);
}
