using System.Buffers;
using Keelson.Bench.Embedded.Cases;
using Keelson.Bench.Embedded.Stores;
using Keelson.Store;

namespace Keelson.Bench.Embedded.Compression;

/// <summary>Measures one set of values in a store that compresses its history, or in one that does not.</summary>
internal sealed class FormatLoad(Item[] items, string folder, bool compresses)
{
    public const string Disk = "MB on disk";

    private const int PutsAtOnce = 1000;
    private const int Gets = 100_000;
    private const int DeviceGets = 5000;

    /// <summary>For reads from the files, the cache has room for one in so many values.</summary>
    private const int CacheDivisor = 16;

    private readonly StoreOptions _options = new()
    {
        ScrubInterval = null,
        ValueCacheBytesMax = items.Sum(static item => (long)item.Key.Length + item.Value.Length) / CacheDivisor,
        Tuning = new EngineTuning { MayCompress = () => compresses },
    };

    /// <returns>The figures by the names of their rows.</returns>
    public async Task<Dictionary<string, double>> MeasureAsync()
    {
        Cost puts = await Cost.OfAsync(LoadAsync);
        Dictionary<string, double> figures = new()
        {
            [Disk] = DiskUse.Megabytes(folder),
            ["CPU µs a put, with its checkpoint"] = puts.CpuMicroseconds / items.Length,
            ["CPU µs a get from the store's cache"] = MeasureGets(
                KeyValueStore.Open(folder, _options with { ValueCacheBytesMax = 1L << 30 }), 2 * items.Length, Gets),
            ["CPU µs a get from the system's cache"] = MeasureGets(KeyValueStore.Open(folder, _options), Gets, Gets),
            ["CPU µs a get from the device"] = MeasureGets(
                KeyValueStore.Open(new DeviceDisk(folder), _options), DeviceGets, DeviceGets),
        };
        Directory.Delete(folder, recursive: true);
        return figures;
    }

    private async Task LoadAsync()
    {
        await using KeyValueStore store = KeyValueStore.Open(folder, _options);
        foreach (Item[] some in items.Chunk(PutsAtOnce))
        {
            await Task.WhenAll(some.Select(item => store.PutAsync(item.Key, item.Value).AsTask()));
        }
    }

    /// <summary>Reads keys in a random order, and closes the store.</summary>
    private double MeasureGets(KeyValueStore opened, int warmUp, int count)
    {
        using KeyValueStore store = opened;
        Item[] order = [.. items];
        new Random(1).Shuffle(order);
        var value = new ArrayBufferWriter<byte>();
        int next = 0;
        void Read(int times)
        {
            for (; times > 0; times--)
            {
                Item item = order[next++ % order.Length];
                value.ResetWrittenCount();
                ResultCheck.Require(store.TryGetValue(item.Key, value) && value.WrittenCount == item.Value.Length);
            }
        }

        // Counting loads the leaves of the tree, so that only the history is read afterwards.
        ResultCheck.Require(store.Range(new RangeQuery { Keys = KeyRange.All, KeysOnly = true }).Count == items.Length);
        Read(warmUp);
        return Cost.Of(() => Read(count)).CpuMicroseconds / count;
    }
}
