using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>An index at one revision: its entries there are right, except for those of the stale items.</summary>
internal sealed class IndexCheck
{
    private readonly Dictionary<Bytes, StaleItem> _stale;

    /// <param name="stale">By name.</param>
    public IndexCheck(IndexState state, Dictionary<Bytes, StaleItem> stale)
    {
        (State, _stale, Since) = (state, stale, state.Revision);
        Revision through = stale.Count == 0
            ? Revision
            : Math.Min(stale.Values.Min(static item => item.Before), Revision - 1);
        Moment = new QueryMoment(Revision, through, state.Id) { Stale = stale.Values };
    }

    public IndexState State { get; }

    public IReadOnlyDictionary<Bytes, StaleItem> Stale => _stale;

    public QueryMoment Moment { get; }

    public Revision Revision => State.Revision;

    /// <summary>The result is the same for each revision from this one on.</summary>
    public Revision Since { get; private init; }

    public CheckMemory Memory => new(State.Id, Revision, Moment.Through);

    /// <summary>Whether a search has shown that every item has its place.</summary>
    public bool IsAllPlaced { get; set; }

    /// <summary>Only without stale items, and if <see cref="IndexedChanges"/> accepts all changes in between.</summary>
    public IndexCheck At(Revision revision) =>
        new(State with { Revision = revision }, _stale) { Since = Since, IsAllPlaced = IsAllPlaced };
}
