using Keelson.Base.Identity;

namespace Keelson.Store.Mvcc;

/// <summary>
/// The entries of a tree with the smallest revisions from a start on, up to a maximum number. A tree in key order can
/// so be compared with a history in revision order, slice by slice and in limited memory.
/// </summary>
/// <remarks>
/// Example: a tree has key a of revision 7, b of 3, c of 9 and d of 5. With two entries per slice, the first slice has
/// b and d, and the second one a and c.
/// </remarks>
internal sealed class RevisionSlice
{
    private readonly int _entriesMax;
    private HashedChange[] _entries;
    private long _from;
    private int _count;

    /// <param name="entriesMax">
    /// The maximum number of entries. Twice as many are held while gathering, with 24 bytes each.
    /// </param>
    public RevisionSlice(int entriesMax)
    {
        _entriesMax = entriesMax;
        _entries = new HashedChange[2 * entriesMax];
    }

    /// <summary>The slice has all entries from its start to this main revision, exclusive.</summary>
    public long To { get; private set; }

    /// <summary>The entries in order of revision; valid after <see cref="Seal"/>.</summary>
    public ReadOnlySpan<HashedChange> Entries => _entries.AsSpan(0, _count);

    /// <summary>Begins a new slice, without entries before main revision <paramref name="from"/>.</summary>
    public void Begin(long from)
    {
        _from = from;
        To = long.MaxValue;
        _count = 0;
    }

    public void Add(HashedChange entry)
    {
        if (entry.Revision.Main < _from || entry.Revision.Main >= To)
        {
            return;
        }

        if (_count == _entries.Length)
        {
            Cut();
        }

        if (_count == _entries.Length)
        {
            // A request may change any number of keys, and a revision is never divided between slices.
            Array.Resize(ref _entries, 2 * _count);
        }

        if (entry.Revision.Main < To)
        {
            _entries[_count++] = entry;
        }
    }

    /// <summary>Called when all entries of the tree were added.</summary>
    public void Seal()
    {
        Sort();
        if (_count > _entriesMax)
        {
            Cut();
        }
    }

    /// <summary>Removes the largest revisions, each as a whole, but never the smallest one.</summary>
    private void Cut()
    {
        Sort();
        long smallest = _entries[0].Revision.Main;
        long limit = _entries[_entriesMax].Revision.Main;
        long to = limit > smallest ? limit : smallest + 1;
        int kept = _count;
        while (_entries[kept - 1].Revision.Main >= to)
        {
            kept--;
        }

        if (kept < _count)
        {
            To = to;
        }

        _count = kept;
    }

    private void Sort() => _entries.AsSpan(0, _count).Sort(
        static (left, right) => left.Revision.CompareTo(right.Revision));

    /// <summary>A version in the tree.</summary>
    /// <param name="Revision">The revision of its change.</param>
    /// <param name="Hash">The hash of key and payload.</param>
    internal readonly record struct HashedChange(ChangeRevision Revision, ulong Hash);
}
