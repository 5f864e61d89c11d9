using Keelson.Bench.Embedded.Reports;
using Keelson.Bench.Embedded.Stores;

namespace Keelson.Bench.Embedded.Cases;

/// <summary>Reads each key once in scattered order, then again when everything is compiled.</summary>
internal sealed class GetCase : ICase
{
    public Task MeasureAsync(StoreKind kind, string folder, IDictionary<Figure, double> values)
    {
        byte[][] keys = Sample.ShuffledKeys(Sample.Keys);
        byte[] buffer = new byte[Sample.ValueBytes];
        using IEmbeddedStore store = kind.Open(folder);
        Cost cold = Cost.Of(() => Get(store, keys));
        Cost warm = Cost.OfWarm(() => Get(store, keys));
        values[Figure.Get] = cold.CpuMicroseconds / keys.Length;
        values[Figure.GetWarm] = warm.CpuMicroseconds / keys.Length;
        values[Figure.GetBytes] = warm.AllocatedBytes / keys.Length;
        if (store.Get(keys[0], buffer) >= 0)
        {
            Cost copied = Cost.OfWarm(() => Copy(store, keys, buffer));
            values[Figure.CopyWarm] = copied.CpuMicroseconds / keys.Length;
            values[Figure.CopyBytes] = copied.AllocatedBytes / keys.Length;
        }

        return Task.CompletedTask;
    }

    private static void Get(IEmbeddedStore store, byte[][] keys)
    {
        foreach (byte[] key in keys)
        {
            ResultCheck.Require(store.Get(key).Length == Sample.ValueBytes);
        }
    }

    private static void Copy(IEmbeddedStore store, byte[][] keys, byte[] buffer)
    {
        foreach (byte[] key in keys)
        {
            ResultCheck.Require(store.Get(key, buffer) == Sample.ValueBytes);
        }
    }
}
