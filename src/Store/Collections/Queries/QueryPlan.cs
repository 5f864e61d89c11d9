using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections.Queries;

/// <summary>What a query returns: of the items in a range, those that pass the filter, and of these a window.</summary>
internal sealed record QueryPlan<T>(IQuerySource<T> Source, QueryRange Range)
{
    /// <summary>Null for all items.</summary>
    public Func<T, bool>? Filter { get; init; }

    public long Skipped { get; init; }

    public long Taken { get; init; } = long.MaxValue;

    public bool HasWindow => Skipped > 0 || Taken < long.MaxValue;

    /// <summary>How many of so many items are in the window.</summary>
    public long Clamp(long count) => Math.Clamp(count - Skipped, 0, Taken);
}
