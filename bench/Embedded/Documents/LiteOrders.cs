using LiteDB;

namespace Keelson.Bench.Embedded.Documents;

/// <summary>A collection of documents. LiteDB has no index over two fields, so one field joins them.</summary>
/// <remarks>Queries have parameters, because LiteDB compiles each new text of a query.</remarks>
internal sealed class LiteOrders : IOrderStore
{
    private readonly LiteDatabase _database;
    private readonly ILiteCollection<BsonDocument> _orders;

    public LiteOrders(string folder)
    {
        Directory.CreateDirectory(folder);
        _database = new LiteDatabase(Path.Combine(folder, "store.db"));
        _orders = _database.GetCollection("orders");
    }

    public Task LoadAsync(IEnumerable<BenchOrder> orders)
    {
        _orders.EnsureIndex("number", unique: true);
        _orders.EnsureIndex("by");
        _orders.InsertBulk(orders.Select(ToDocument));
        return Task.CompletedTask;
    }

    public Task InsertAsync(BenchOrder order)
    {
        _orders.Insert(ToDocument(order));
        return Task.CompletedTask;
    }

    public ValueTask<BenchOrder> FindAsync(string number) => new(ToOrder(_orders.FindOne("$.number = @0", number)));

    public ValueTask<BenchOrder[]> ReadNewestAsync(string customer, int count) => new(
    [
        .. _orders.Query().Where("$.by BETWEEN @0 AND @1", $"{customer} 0", $"{customer} 9")
            .OrderByDescending("$.by").Limit(count).ToEnumerable().Select(ToOrder),
    ]);

    public void Dispose() => _database.Dispose();

    private static BsonDocument ToDocument(BenchOrder order) => new()
    {
        ["_id"] = order.Id,
        ["number"] = order.Number,
        ["customer"] = order.Customer,
        ["placed"] = order.Placed,
        ["by"] = $"{order.Customer} {order.Placed:D10}",
        ["note"] = order.Note,
    };

    private static BenchOrder ToOrder(BsonDocument found) =>
        new(found["_id"], found["number"], found["customer"], found["placed"], found["note"]);
}
