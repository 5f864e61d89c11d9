using Keelson.Bench.Embedded.Reports;
using Keelson.Bench.Embedded.Stores;

namespace Keelson.Bench.Embedded.Cases;

/// <summary>Something that is measured, in a process of its own for each store.</summary>
internal interface ICase
{
    /// <summary>Measures one store.</summary>
    /// <param name="folder">Where its data is. Cases with the same folder find what earlier ones have written.</param>
    /// <param name="values">Receives the measured values.</param>
    Task MeasureAsync(StoreKind kind, string folder, IDictionary<Figure, double> values);
}
