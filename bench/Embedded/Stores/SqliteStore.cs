using Microsoft.Data.Sqlite;

namespace Keelson.Bench.Embedded.Stores;

/// <summary>A table of keys and values, with a write-ahead log that is synced at each commit.</summary>
/// <remarks>A connection serves one thread at a time; several would only wait for the file's lock instead.</remarks>
internal sealed class SqliteStore : IEmbeddedStore
{
    private const int ImportBatchKeys = 10_000;

    private readonly Lock _lock = new();
    private readonly SqliteConnection _connection;
    private readonly SqliteCommand _put;
    private readonly SqliteCommand _get;

    public SqliteStore(string folder)
    {
        _connection = SqliteFile.Open(
            folder, "CREATE TABLE IF NOT EXISTS items (key BLOB PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID");
        _put = _connection.CreateCommand();
        _put.CommandText = "INSERT INTO items VALUES ($key, $value) ON CONFLICT DO UPDATE SET value = excluded.value";
        _put.Parameters.Add("$key", SqliteType.Blob);
        _put.Parameters.Add("$value", SqliteType.Blob);
        _get = _connection.CreateCommand();
        _get.CommandText = "SELECT value FROM items WHERE key = $key";
        _get.Parameters.Add("$key", SqliteType.Blob);
    }

    public void Put(Item item)
    {
        lock (_lock)
        {
            Write(item);
        }
    }

    public void PutAll(IReadOnlyList<Item> items)
    {
        WriteAll(items);
    }

    public Task ImportAsync(IEnumerable<Item> items)
    {
        foreach (Item[] part in items.Chunk(ImportBatchKeys))
        {
            PutAll(part);
        }

        return Task.CompletedTask;
    }

    public ReadOnlyMemory<byte> Get(byte[] key)
    {
        _get.Parameters[0].Value = key;
        return (byte[]?)_get.ExecuteScalar();
    }

    public int Get(byte[] key, byte[] destination) => -1;

    public int Scan()
    {
        using SqliteCommand scan = _connection.CreateCommand();
        scan.CommandText = "SELECT key, value FROM items ORDER BY key";
        using SqliteDataReader reader = scan.ExecuteReader();
        int rows = 0;
        while (reader.Read())
        {
            rows += reader.GetFieldValue<byte[]>(0).Length > 0 && reader.GetFieldValue<byte[]>(1).Length > 0 ? 1 : 0;
        }

        return rows;
    }

    public void Dispose()
    {
        _put.Dispose();
        _get.Dispose();
        _connection.Dispose();
    }

    private void WriteAll(IReadOnlyList<Item> items)
    {
        using SqliteTransaction transaction = _connection.BeginTransaction();
        _put.Transaction = transaction;
        foreach (Item item in items)
        {
            Write(item);
        }

        transaction.Commit();
        _put.Transaction = null;
    }

    private void Write(Item item)
    {
        _put.Parameters[0].Value = item.Key;
        _put.Parameters[1].Value = item.Value;
        _put.ExecuteNonQuery();
    }
}
