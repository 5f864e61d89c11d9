using RocksDbSharp;

namespace Keelson.Bench.Embedded.Stores;

/// <summary>RocksDB, whose writes ask for a sync.</summary>
internal sealed class RocksStore : IEmbeddedStore
{
    private const int ImportBatchKeys = 10_000;

    private readonly WriteOptions _durable = new WriteOptions().SetSync(true);
    private readonly RocksDb _store;

    public RocksStore(string folder)
    {
        Directory.CreateDirectory(folder);
        _store = RocksDb.Open(new DbOptions().SetCreateIfMissing(), folder);
    }

    public void Put(Item item)
    {
        _store.Put(item.Key, item.Value, writeOptions: _durable);
    }

    public void PutAll(IReadOnlyList<Item> items)
    {
        using var batch = new WriteBatch();
        foreach (Item item in items)
        {
            batch.Put(item.Key, item.Value);
        }

        _store.Write(batch, _durable);
    }

    public Task ImportAsync(IEnumerable<Item> items)
    {
        foreach (Item[] part in items.Chunk(ImportBatchKeys))
        {
            PutAll(part);
        }

        return Task.CompletedTask;
    }

    public ReadOnlyMemory<byte> Get(byte[] key) => _store.Get(key);

    public int Get(byte[] key, byte[] destination) =>
        (int)_store.Get(key, destination, 0, destination.Length);

    public int Scan()
    {
        using Iterator iterator = _store.NewIterator();
        int rows = 0;
        for (iterator.SeekToFirst(); iterator.Valid(); iterator.Next())
        {
            rows += iterator.Key().Length > 0 && iterator.Value().Length > 0 ? 1 : 0;
        }

        return rows;
    }

    public void Dispose() => _store.Dispose();
}
