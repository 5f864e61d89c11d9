using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>An index at one revision: its entries there are right, except for those of the stale items.</summary>
internal sealed class IndexCheck
{
    /// <param name="stale">By name.</param>
    public IndexCheck(IndexState state, Dictionary<Bytes, StaleItem> stale)
    {
        (State, Stale) = (state, stale);
        Revision through = stale.Count == 0
            ? Revision
            : Math.Min(stale.Values.Min(static item => item.Before), Revision - 1);
        Moment = new QueryMoment(Revision, through, state.Id) { Stale = stale.Values };
    }

    public IndexState State { get; }

    public IReadOnlyDictionary<Bytes, StaleItem> Stale { get; }

    public QueryMoment Moment { get; }

    public Revision Revision => State.Revision;

    public CheckMemory Memory => new(State.Id, Revision, Moment.Through);

    /// <summary>Whether a search has shown that every item has its place.</summary>
    public bool IsAllPlaced { get; set; }
}
