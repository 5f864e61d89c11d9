using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Base.Memory;

namespace Keelson.Store.Log;

/// <summary>
/// The location of each log entry on disk, for lagging members that need entries which are no longer in memory. 16
/// bytes per entry of the retained segments. Owned by the commit loop.
/// </summary>
internal sealed class EntryLocations
{
    private readonly LogList<EntryLocation> _locations = new();

    /// <summary>The first entry that can be read back; if there is none, the next one to be written.</summary>
    public LogIndex First => _locations.First;

    public LogIndex Last => _locations.Last;

    public EntryLocation this[LogIndex index] => _locations.Of(index);

    /// <summary>
    /// Adds the location of an entry, replacing all locations from its index on. The first entry of an empty list may
    /// have any index.
    /// </summary>
    public void Add(LogIndex index, EntryLocation location)
    {
        if (_locations.Count == 0 || index <= First)
        {
            Clear(index);
        }

        while (index <= Last)
        {
            _locations.DropLast();
        }

        Invariant.Require(index == Last.Next);
        _locations.Add(location);
    }

    /// <summary>Removes the entries of segments before this one.</summary>
    public void ForgetBefore(long segment)
    {
        while (_locations.Count > 0 && _locations.Of(First).Segment < segment)
        {
            _locations.DropFirst();
        }
    }

    /// <summary>Removes all entries; <paramref name="next"/> will be the first one.</summary>
    public void Clear(LogIndex next) => _locations.Clear(next);
}
