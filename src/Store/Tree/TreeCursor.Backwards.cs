using Keelson.Base.Identity;

namespace Keelson.Store.Tree;

/// <summary>Cursor moves towards smaller keys. Each ends on the newest version of a key.</summary>
internal sealed partial class TreeCursor
{
    /// <summary>
    /// Moves behind the keys that are smaller than <paramref name="end"/>. There may be no entry at that place, so only
    /// <see cref="PreviousKey"/> and <see cref="PreviousLive"/> may follow.
    /// </summary>
    /// <param name="toEnd">Whether to move behind all keys instead.</param>
    public void SeekEnd(TreeRoot root, ReadOnlySpan<byte> end, bool toEnd)
    {
        _root = root;
        _depth = 0;
        _slot = 0;
        Valid = !root.IsEmpty;
        if (!Valid)
        {
            return;
        }

        nint address = _pages.PageAt(root.Frame);
        while (PageLayout.Level(PageStore.BytesAt(address)) > 0)
        {
            var inner = new InnerPage(PageStore.BytesAt(address));
            address = Push(address, toEnd ? inner.Count - 1 : inner.Search(end, ChangeRevision.Last));
        }

        EnterLeaf(address);
        _slot = toEnd ? _count : Leaf.Search(end, ChangeRevision.Last, out _);
    }

    /// <summary>Moves to the key before this one; false if there is none.</summary>
    public bool PreviousKey()
    {
        if (_slot == 0 && !PreviousLeaf(skipsDead: false))
        {
            return Valid = false;
        }

        _slot = Leaf.RunStart(_slot - 1);
        // Newer versions of a leaf's first key may fill the leaves before it.
        return _slot > 0 || Seek(_root, RememberKey(), ChangeRevision.Last);
    }

    /// <summary>Moves back to a live entry, and reads no leaf that has none; false if there is none.</summary>
    public bool PreviousLive()
    {
        while (_slot > 0 || PreviousLeaf(skipsDead: true))
        {
            _slot = Leaf.RunStart(_slot - 1);
            if (Live)
            {
                return true;
            }
        }

        return Valid = false;
    }

    /// <summary>Moves to the place of another cursor.</summary>
    public void MoveTo(TreeCursor other)
    {
        other._inner.AsSpan(0, other._depth).CopyTo(_inner);
        other._slots.AsSpan(0, other._depth).CopyTo(_slots);
        (_root, _leaf, _depth) = (other._root, other._leaf, other._depth);
        (_slot, _count, Valid) = (other._slot, other._count, other.Valid);
    }

    /// <summary>Moves behind the last entry of the leaf before this one.</summary>
    private bool PreviousLeaf(bool skipsDead)
    {
        while (_depth > 0)
        {
            _depth--;
            nint address = _inner[_depth];
            int slot = ChildBefore(address, _slots[_depth], skipsDead);
            if (slot >= 0)
            {
                DescendLast(Push(address, slot), skipsDead);
                return true;
            }
        }

        return false;
    }

    private void DescendLast(nint address, bool skipsDead)
    {
        while (PageLayout.Level(PageStore.BytesAt(address)) > 0)
        {
            address = Push(address, ChildBefore(address, PageLayout.Count(PageStore.BytesAt(address)), skipsDead));
        }

        EnterLeaf(address);
        _slot = _count;
    }

    /// <summary>-1 if there is none.</summary>
    private static int ChildBefore(nint address, int slot, bool skipsDead)
    {
        var inner = new InnerPage(PageStore.BytesAt(address));
        do
        {
            slot--;
        }
        while (skipsDead && slot >= 0 && inner.Child(slot).LiveCount == 0);

        return slot;
    }
}
