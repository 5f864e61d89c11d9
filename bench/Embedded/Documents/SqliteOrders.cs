using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Keelson.Bench.Embedded.Cases;
using Keelson.Bench.Embedded.Stores;
using Microsoft.Data.Sqlite;

namespace Keelson.Bench.Embedded.Documents;

/// <summary>A table with the JSON and a column for each indexed part. Statements are prepared once.</summary>
/// <remarks>A connection serves one thread at a time; several would only wait for the file's lock instead.</remarks>
internal sealed class SqliteOrders : IChangingOrderStore
{
    private const int LoadBatch = 10_000;
    private const string Tuning = "PRAGMA cache_size = -262144; PRAGMA mmap_size = 2000000000;";

    private const string Schema =
        "CREATE TABLE IF NOT EXISTS orders (id TEXT UNIQUE, number TEXT, customer TEXT, placed INTEGER, json BLOB);";

    private readonly Lock _lock = new();
    private readonly SqliteConnection _connection;
    private readonly SqliteCommand _insert;
    private readonly SqliteCommand _update;
    private readonly SqliteCommand _find;
    private readonly SqliteCommand _newest;

    /// <param name="isTuned">Whether it has a large cache and maps its file, as sqlite.org/mmap.html advises.</param>
    public SqliteOrders(string folder, bool isTuned)
    {
        _connection = SqliteFile.Open(folder, isTuned ? Schema + Tuning : Schema);
        _insert = _connection.CreateCommand();
        _update = _connection.CreateCommand();
        _find = _connection.CreateCommand();
        _newest = _connection.CreateCommand();
        _insert.CommandText = "INSERT INTO orders VALUES ($0, $1, $2, $3, $4)";
        _update.CommandText = "UPDATE orders SET placed = $1, json = $2 WHERE id = $0";
        _find.CommandText = "SELECT json FROM orders WHERE number = $0";
        _newest.CommandText = "SELECT json FROM orders WHERE customer = $0 ORDER BY placed DESC LIMIT $1";
    }

    public Task LoadAsync(IEnumerable<BenchOrder> orders)
    {
        foreach (BenchOrder[] batch in orders.Chunk(LoadBatch))
        {
            Add(batch);
        }

        Execute("""
            CREATE UNIQUE INDEX by_number ON orders (number);
            CREATE INDEX by_customer ON orders (customer, placed);
            """);
        return Task.CompletedTask;
    }

    public Task InsertAsync(BenchOrder order)
    {
        lock (_lock)
        {
            Add(order);
        }

        return Task.CompletedTask;
    }

    public Task InsertAsync(BenchOrder[] orders)
    {
        Add(orders);
        return Task.CompletedTask;
    }

    public Task UpdateAsync(BenchOrder order)
    {
        Replace(order);
        return Task.CompletedTask;
    }

    public Task BuildIndexAsync()
    {
        Execute("CREATE INDEX by_time ON orders (placed)");
        return Task.CompletedTask;
    }

    public ValueTask<BenchOrder> FindAsync(string number) => new(Find(number));

    public ValueTask<BenchOrder[]> ReadNewestAsync(string customer, int count) => new(ReadNewest(customer, count));

    public void Dispose()
    {
        _insert.Dispose();
        _update.Dispose();
        _find.Dispose();
        _newest.Dispose();
        _connection.Dispose();
    }

    private static BenchOrder Parse(byte[] json) =>
        JsonSerializer.Deserialize(json, BenchOrderJson.Default.BenchOrder)!;

    private static byte[] ToJson(BenchOrder order) =>
        JsonSerializer.SerializeToUtf8Bytes(order, BenchOrderJson.Default.BenchOrder);

    private static SqliteCommand Bind(SqliteCommand command, params ReadOnlySpan<object> values)
    {
        for (int at = 0; at < values.Length; at++)
        {
            if (command.Parameters.Count == at)
            {
                command.Parameters.AddWithValue($"${at}", values[at]);
            }

            command.Parameters[at].Value = values[at];
        }

        return command;
    }

    private BenchOrder Find(string number) => Parse((byte[])Bind(_find, number).ExecuteScalar()!);

    private BenchOrder[] ReadNewest(string customer, int count)
    {
        using SqliteDataReader rows = Bind(_newest, customer, count).ExecuteReader();
        List<BenchOrder> orders = new(count);
        while (rows.Read())
        {
            orders.Add(Parse(rows.GetFieldValue<byte[]>(0)));
        }

        return [.. orders];
    }

    [SuppressMessage("Security", "CA2100", Justification = "The statements are constants of this class.")]
    private void Execute(string statements)
    {
        using SqliteCommand command = _connection.CreateCommand();
        command.CommandText = statements;
        command.ExecuteNonQuery();
    }

    private void Add(BenchOrder[] batch)
    {
        using SqliteTransaction transaction = _connection.BeginTransaction();
        _insert.Transaction = transaction;
        Array.ForEach(batch, Add);
        transaction.Commit();
        _insert.Transaction = null;
    }

    private void Add(BenchOrder order) =>
        Bind(_insert, order.Id, order.Number, order.Customer, order.Placed, ToJson(order)).ExecuteNonQuery();

    private void Replace(BenchOrder order) =>
        ResultCheck.Require(Bind(_update, order.Id, order.Placed, ToJson(order)).ExecuteNonQuery() == 1);
}
