using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>
/// An item whose entries in an index may not be those of its value, because it was written without it.
/// </summary>
/// <param name="Change">Gives it the right ones, in all indexes that this program has opened.</param>
/// <param name="Modified">Its last change; 0 if it was deleted.</param>
/// <param name="Seen">The revision at which it and its receipt were read.</param>
internal sealed record StaleItem(EntryChange Change, Revision Modified, Revision Seen)
{
    public Bytes Name => Change.Name;

    /// <summary>A revision before the change that made it stale.</summary>
    public Revision Before { get; init; }

    /// <summary>The keys for which it has entries.</summary>
    public Bytes[] StoredIn(int index) => Change.Before.Of(index).Keys;

    /// <summary>The keys that it should have.</summary>
    public Bytes[] WantedIn(int index) => Array.Find(Change.Wanted ?? [], part => part.Index == index).Keys ?? [];
}
