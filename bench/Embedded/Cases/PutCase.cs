using System.Buffers.Binary;
using System.Diagnostics;
using Keelson.Bench.Embedded.Reports;
using Keelson.Bench.Embedded.Stores;

namespace Keelson.Bench.Embedded.Cases;

/// <summary>
/// Durable puts; each task waits for one before it starts the next. A single task may use blocking calls.
/// </summary>
/// <param name="tasks">How many put at once.</param>
/// <param name="figure">Receives the puts a second.</param>
/// <param name="warm">Receives the rate after the JIT has recompiled hot code; null to skip that.</param>
internal sealed class PutCase(int tasks, Figure figure, Figure? warm = null) : ICase
{
    private const int KeysPerTask = 16;

    private static readonly TimeSpan Time = TimeSpan.FromSeconds(2);

    public async Task MeasureAsync(StoreKind kind, string folder, IDictionary<Figure, double> values)
    {
        // Stores without asynchronous calls need a thread for each task.
        ThreadPool.SetMinThreads(tasks, 1);
        using IEmbeddedStore store = kind.Open(folder);
        Item[][] items = [.. Sample.Items(tasks * KeysPerTask).Chunk(KeysPerTask)];
        await store.PutAsync(items[0][0]);
        values[figure] = await PutAsync(store, items);
        if (warm is { } later)
        {
            await PutAsync(store, items);
            values[later] = await PutAsync(store, items);
        }
    }

    /// <summary>Puts for a while, and returns how many a second.</summary>
    private static async Task<double> PutAsync(IEmbeddedStore store, Item[][] items)
    {
        long start = Stopwatch.GetTimestamp();
        int[] puts = items is [Item[] alone]
            ? [PutAlone(store, alone)]
            : await Task.WhenAll(items.Select(own => Task.Run(() => PutAsync(store, own))));
        return puts.Sum() / Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    private static int PutAlone(IEmbeddedStore store, Item[] items)
    {
        int puts = 0;
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < Time; puts++)
        {
            store.Put(Next(items, puts));
        }

        return puts;
    }

    private static async Task<int> PutAsync(IEmbeddedStore store, Item[] items)
    {
        int puts = 0;
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < Time; puts++)
        {
            await store.PutAsync(Next(items, puts));
        }

        return puts;
    }

    private static Item Next(Item[] items, int puts)
    {
        // SQLite writes nothing when a value stays as it is.
        Item item = items[puts % items.Length];
        BinaryPrimitives.WriteInt32LittleEndian(item.Value, puts);
        return item;
    }
}
