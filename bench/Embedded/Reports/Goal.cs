using Keelson.Bench.Embedded.Stores;
using Keelson.Bench.Load.Reports;

namespace Keelson.Bench.Embedded.Reports;

/// <summary>Keelson's goal, either absolute or relative to the other stores of the same run.</summary>
/// <param name="Text">The goal as shown in reports.</param>
/// <param name="IsMet">Given the value of each store by its name.</param>
internal sealed record Goal(string Text, Func<IReadOnlyDictionary<string, double>, bool> IsMet)
{
    private const string Own = "Keelson";

    public static Goal AtMost(double max) => new($"≤ {Screen.Number(max)}", values => values[Own] <= max);

    /// <summary>At most what that store needs.</summary>
    public static Goal OfStore(string name) =>
        new($"≤ {name}'s", values => !values.TryGetValue(name, out double other) || values[Own] <= other);

    /// <summary>A multiple of the best result among the stores that sync their writes.</summary>
    public static Goal OfBest(double times) => new(
        times > 1 ? $"≥ {times:N0} × the best that syncs" : "≥ the best that syncs",
        values => values[Own] >= times * StoreKind.All
            .Where(kind => kind.Syncs && kind.Name is not (Own or StoreKind.Portable))
            .Max(kind => values.GetValueOrDefault(kind.Name)));
}
