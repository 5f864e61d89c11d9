using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>An index at one revision: its entries there are right, except for those of the stale items.</summary>
/// <param name="Stale">By name.</param>
internal sealed record IndexCheck(IndexState State, IReadOnlyDictionary<Bytes, StaleItem> Stale)
{
    public Revision Revision => State.Revision;

    /// <summary>No item is stale that has not changed since this revision.</summary>
    public Revision Through => Stale.Count == 0 ? Revision : Stale.Values.Min(static item => item.Before);
}
