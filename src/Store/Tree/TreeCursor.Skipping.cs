using Keelson.Base.Identity;
using Keelson.Base;

namespace Keelson.Store.Tree;

/// <summary>Cursor moves that skip many entries at once.</summary>
internal sealed partial class TreeCursor
{
    /// <summary>Comes after every version of a key.</summary>
    private static readonly ChangeRevision Oldest = new(long.MinValue, int.MinValue);

    private SkippedSubtrees _skipped;
    private long _unchangedUntil;

    private enum SkippedSubtrees
    {
        AllLive,
        AllDead,

        /// <summary>Those created up to the batch <see cref="_unchangedUntil"/>.</summary>
        Unchanged,
    }

    /// <summary>The leaf of the current entry, and its slot there; valid as long as the pin.</summary>
    public LeafPage Page(out int slot)
    {
        slot = _slot;
        return Leaf;
    }

    /// <summary>Moves to the entry after one of this leaf; false at the end.</summary>
    public bool MoveAfter(int slot)
    {
        _slot = slot;
        return Next();
    }

    /// <summary>Moves to the entry with this index in tree order, which must exist.</summary>
    public void SeekIndex(TreeRoot root, long index)
    {
        Invariant.Require(index < root.EntryCount);
        _root = root;
        _depth = 0;
        nint address = _pages.PageAt(root.Frame);
        while (PageLayout.Level(PageStore.BytesAt(address)) > 0)
        {
            var inner = new InnerPage(PageStore.BytesAt(address));
            int slot = 0;
            for (long before = inner.Child(0).EntryCount; before <= index; before = inner.Child(slot).EntryCount)
            {
                index -= before;
                slot++;
            }

            address = Push(address, slot);
        }

        EnterLeaf(address);
        _slot = (int)index;
        SameKey = false;
        Valid = true;
    }

    /// <summary>
    /// Moves to the first entry of the next key, however many versions this one has; false at the end.
    /// </summary>
    public bool NextKey()
    {
        Invariant.Require(Valid);
        _slot = Leaf.RunEnd(_slot) - 1;
        if (!Next() || !SameKey)
        {
            return Valid;
        }

        // The versions of the key continue in the next leaf, and may fill several.
        int end = Leaf.RunEnd(_slot);
        if (end < _count)
        {
            _slot = end;
            SameKey = false;
            return true;
        }

        return Seek(_root, RememberKey(), Oldest);
    }

    /// <summary>Moves forward to a live entry, and reads no leaf that has none; false at the end.</summary>
    public bool SkipDead()
    {
        _skipped = SkippedSubtrees.AllDead;
        SameKey = false;
        while (Valid && !Live)
        {
            _slot++;
            Valid = _slot < _count || NextLeafNotSkipped();
        }

        return Valid;
    }

    /// <summary>
    /// Moves forward to the first entry of this key with a revision of at most <paramref name="atMost"/>. If there is
    /// none, returns false and stands on the first entry of the next key, or at the end (not <see cref="Valid"/>).
    /// </summary>
    public bool SeekVersion(ChangeRevision atMost)
    {
        Invariant.Require(Valid);
        LeafPage leaf = Leaf;
        if (leaf.Revision(_slot) <= atMost)
        {
            return true;
        }

        int end = leaf.RunEnd(_slot);
        int found = FirstAtMost(leaf, _slot + 1, end, atMost);
        if (found < end)
        {
            _slot = found;
            SameKey = true;
            return true;
        }

        _slot = end - 1;
        if (!Next() || !SameKey || Revision <= atMost)
        {
            return Valid && SameKey;
        }

        ReadOnlySpan<byte> key = RememberKey();
        SameKey = Seek(_root, key, atMost) && CompareKey(key) == 0;
        return SameKey;
    }

    /// <summary>
    /// Moves to the first entry at or after the position in a leaf that has entries that are not live. Subtrees with
    /// live entries only are skipped by their counts. False if there is none.
    /// </summary>
    public bool SeekLeafWithDead(TreeRoot root, ReadOnlySpan<byte> key, ChangeRevision revision)
    {
        _skipped = SkippedSubtrees.AllLive;
        if (root.LiveCount == root.EntryCount)
        {
            SameKey = false;
            return Valid = false;
        }

        return Seek(root, key, revision) && FindLeaf();
    }

    /// <summary>
    /// Moves to the first entry at or after a key in a leaf that was created after this batch. False if there is none.
    /// <see cref="NextLeafAfter"/> continues the walk.
    /// </summary>
    public bool SeekLeafAfter(long batch, TreeRoot root, ReadOnlySpan<byte> key)
    {
        _skipped = SkippedSubtrees.Unchanged;
        _unchangedUntil = batch;
        if (!root.IsEmpty && _pages.IsOlder(root.Frame, batch))
        {
            SameKey = false;
            return Valid = false;
        }

        return Seek(root, key, ChangeRevision.Last) && FindLeaf();
    }

    /// <summary>Moves to the next such leaf; false if there is none.</summary>
    public bool NextLeafAfter() => Valid = NextLeafNotSkipped();

    private static int FirstAtMost(LeafPage leaf, int from, int to, ChangeRevision atMost)
    {
        while (from < to)
        {
            int middle = (from + to) >> 1;
            bool newer = leaf.Revision(middle) > atMost;
            if (newer)
            {
                from = middle + 1;
            }
            else
            {
                to = middle;
            }
        }

        return from;
    }

    /// <summary>Stays in this leaf if it is not to be skipped, or moves to the next one.</summary>
    private bool FindLeaf()
    {
        bool isSkipped = _depth > 0 && IsSkipped(_inner[_depth - 1], _slots[_depth - 1]);
        return Valid = !isSkipped || NextLeafNotSkipped();
    }

    private bool NextLeafNotSkipped()
    {
        while (_depth > 0)
        {
            _depth--;
            nint address = _inner[_depth];
            int slot = FirstNotSkipped(address, _slots[_depth] + 1);
            if (slot < PageLayout.Count(PageStore.BytesAt(address)) && TryDescendNotSkipped(Push(address, slot)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>False if there is no such leaf: a new inner page may have old children only, after a split.</summary>
    private bool TryDescendNotSkipped(nint address)
    {
        while (PageLayout.Level(PageStore.BytesAt(address)) > 0)
        {
            int slot = FirstNotSkipped(address, 0);
            if (slot == PageLayout.Count(PageStore.BytesAt(address)))
            {
                return false;
            }

            address = Push(address, slot);
        }

        EnterLeaf(address);
        return true;
    }

    private int FirstNotSkipped(nint address, int slot)
    {
        int count = PageLayout.Count(PageStore.BytesAt(address));
        while (slot < count && IsSkipped(address, slot))
        {
            slot++;
        }

        return slot;
    }

    private bool IsSkipped(nint address, int slot)
    {
        var inner = new InnerPage(PageStore.BytesAt(address));
        return _skipped switch
        {
            SkippedSubtrees.AllLive => inner.IsAllLive(slot),
            SkippedSubtrees.AllDead => inner.Child(slot).LiveCount == 0,
            _ => _pages.IsOlder(inner.Frame(slot), _unchangedUntil),
        };
    }

    private ReadOnlySpan<byte> RememberKey()
    {
        KeyView key = Key;
        if (_key.Length < key.Length)
        {
            _key = new byte[key.Length];
        }

        key.CopyTo(_key);
        return _key.AsSpan(0, key.Length);
    }
}
