using System.Runtime.InteropServices;
using Keelson.Bench.Embedded.Reports;
using Keelson.Bench.Embedded.Stores;
using Keelson.Store;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Bench.Embedded.Cases;

/// <summary>
/// The baseline: what a freshly started program without a store spends on the same rows and batches, in memory and
/// system calls alone. No .NET store can need less.
/// </summary>
internal sealed class BareCase : ICase
{
    public Task MeasureAsync(StoreKind kind, string folder, IDictionary<Figure, double> values)
    {
        if (kind.Name != "Keelson")
        {
            return Task.CompletedTask;
        }

        Item[][] batches = [.. Sample.Items(Sample.Keys).Chunk(Sample.BatchKeys)];
        values[Figure.BareScan] = Cost.Of(() => Copy(batches)).CpuMicroseconds / Sample.Keys;
        using SafeFileHandle file = File.OpenHandle(folder, FileMode.CreateNew, FileAccess.Write);
        values[Figure.BareBatch] = Cost.Of(() => Write(file, batches)).CpuMicroseconds / Sample.Keys;
        return Task.CompletedTask;
    }

    /// <summary>A row is an object, and an array with its key and value.</summary>
    private static void Copy(Item[][] batches)
    {
        int rows = 0;
        foreach (Item[] batch in batches)
        {
            foreach (Item item in batch)
            {
                byte[] bytes = GC.AllocateUninitializedArray<byte>(item.Key.Length + item.Value.Length);
                item.Key.CopyTo(bytes, 0);
                item.Value.CopyTo(bytes, item.Key.Length);
                var row = new KeyValue
                {
                    Key = new Bytes(bytes.AsMemory(0, item.Key.Length)),
                    Value = new Bytes(bytes.AsMemory(item.Key.Length)),
                };
                rows += row.Key.Length > 0 && row.Value.Length > 0 ? 1 : 0;
            }
        }

        ResultCheck.Require(rows == Sample.Keys);
    }

    /// <summary>Keys and values one after the other, with a sync for each batch.</summary>
    private static void Write(SafeFileHandle file, Item[][] batches)
    {
        List<byte> bytes = [];
        long offset = 0;
        foreach (Item[] batch in batches)
        {
            bytes.Clear();
            foreach (Item item in batch)
            {
                bytes.AddRange(item.Key);
                bytes.AddRange(item.Value);
            }

            RandomAccess.Write(file, CollectionsMarshal.AsSpan(bytes), offset);
            RandomAccess.FlushToDisk(file);
            offset += bytes.Count;
        }
    }
}
