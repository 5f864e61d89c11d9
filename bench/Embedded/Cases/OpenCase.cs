using Keelson.Bench.Embedded.Reports;
using Keelson.Bench.Embedded.Stores;

namespace Keelson.Bench.Embedded.Cases;

/// <summary>Opens a store with very many keys, and reads one: some stores only begin their work then.</summary>
internal sealed class OpenCase : ICase
{
    public Task MeasureAsync(StoreKind kind, string folder, IDictionary<Figure, double> values)
    {
        byte[] key = Sample.Key(Sample.ManyKeys / 2);
        IEmbeddedStore? store = null;
        Cost cost = Cost.Of(() => store = kind.Open(folder));
        Cost read = Cost.Of(() => ResultCheck.Require(store!.Get(key).Length == Sample.ValueBytes));
        store!.Dispose();
        values[Figure.Open] = cost.CpuMilliseconds;
        values[Figure.OpenTime] = cost.WallMilliseconds;
        values[Figure.FirstGet] = read.CpuMilliseconds;
        return Task.CompletedTask;
    }
}
