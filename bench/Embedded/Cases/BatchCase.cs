using System.Diagnostics;
using Keelson.Bench.Embedded.Reports;
using Keelson.Bench.Embedded.Stores;

namespace Keelson.Bench.Embedded.Cases;

/// <summary>Durable batches of a hundred keys, and the store's disk usage afterwards.</summary>
internal sealed class BatchCase : ICase
{
    /// <summary>Time for the JIT to recompile hot code.</summary>
    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(6);

    public Task MeasureAsync(StoreKind kind, string folder, IDictionary<Figure, double> values)
    {
        Item[][] batches = [.. Sample.Items(Sample.Keys).Chunk(Sample.BatchKeys)];
        using (IEmbeddedStore store = kind.Open(folder))
        {
            values[Figure.Batch] = Put(store, batches);
            values[Figure.DiskOpen] = DiskUse.Megabytes(folder);
        }

        values[Figure.Disk] = DiskUse.Megabytes(folder);
        long start = Stopwatch.GetTimestamp();
        for (int store = 1; Stopwatch.GetElapsedTime(start) < WarmUpTime; store++)
        {
            // Only the last measurement is kept.
            using IEmbeddedStore another = kind.Open($"{folder}-{store}");
            values[Figure.BatchWarm] = Put(another, batches);
        }

        return Task.CompletedTask;
    }

    private static double Put(IEmbeddedStore store, Item[][] batches)
    {
        Cost cost = Cost.Of(() =>
        {
            foreach (Item[] batch in batches)
            {
                store.PutAll(batch);
            }
        });
        return cost.CpuMicroseconds / Sample.Keys;
    }
}
