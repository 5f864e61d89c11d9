using Keelson.Bench.Embedded.Reports;
using Keelson.Bench.Embedded.Stores;

namespace Keelson.Bench.Embedded.Cases;

/// <summary>Reads all keys and values in order.</summary>
internal sealed class ScanCase : ICase
{
    public Task MeasureAsync(StoreKind kind, string folder, IDictionary<Figure, double> values)
    {
        using IEmbeddedStore store = kind.Open(folder);
        Cost cold = Cost.Of(() => Scan(store));
        Cost warm = Cost.OfWarm(() => Scan(store));
        values[Figure.Scan] = cold.CpuMicroseconds / Sample.Keys;
        values[Figure.ScanWarm] = warm.CpuMicroseconds / Sample.Keys;
        return Task.CompletedTask;
    }

    private static void Scan(IEmbeddedStore store) => ResultCheck.Require(store.Scan() == Sample.Keys);
}
