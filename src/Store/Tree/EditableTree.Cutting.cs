using Keelson.Base.Identity;
using Keelson.Base.Memory;

namespace Keelson.Store.Tree;

/// <summary>Removes all keys of an interval. Whole subtrees are dropped without reading their leaves.</summary>
internal sealed partial class EditableTree
{
    private LeafFilter? _filter;

    /// <summary>Removes every version of the keys of an interval.</summary>
    /// <param name="end">The first key after the interval; empty for the end of the tree.</param>
    /// <param name="filter">Selects the entries to remove, which requires visiting each; null for all.</param>
    public void Cut(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, LeafFilter? filter = null)
    {
        if (_root.IsEmpty)
        {
            return;
        }

        using EpochPin pin = _pages.Epochs.Enter();
        int level = PageLayout.Level(_pages.Page(_root.Frame));
        _filter = filter;
        _appendedTo = TreeRoot.Empty;
        InnerChild rest = Cut(new InnerChild(_root.Frame, _root.LiveCount, _root.EntryCount), level, start, end);
        _root = new TreeRoot(rest.Frame, rest.LiveCount, rest.EntryCount);
        if (!_root.IsEmpty)
        {
            LowerRoot();
        }
    }

    // Returns what is left of a subtree; without a frame if that is nothing.
    private InnerChild Cut(InnerChild child, int level, ReadOnlySpan<byte> start, ReadOnlySpan<byte> end)
    {
        if (start.IsEmpty && end.IsEmpty && TryCutWhole(child, level, out InnerChild whole))
        {
            return whole;
        }

        int frame = _pages.IsEditable(child.Frame) ? child.Frame : _pages.Copy(child.Frame);
        InnerChild removed = level == 0 ? CutLeaf(frame, start, end) : CutInner(frame, start, end);
        if (PageLayout.Count(_pages.Page(frame)) == 0)
        {
            _pages.Drop(frame);
            return default;
        }

        return new InnerChild(frame, child.LiveCount - removed.LiveCount, child.EntryCount - removed.EntryCount);
    }

    // Drops or keeps a subtree as a whole; false if it must be edited, or its children must be examined.
    private bool TryCutWhole(InnerChild child, int level, out InnerChild rest)
    {
        rest = default;
        if (_filter is not null && level > 0)
        {
            return false;
        }

        long chosen = _filter is null ? child.EntryCount : CountChosen(child.Frame);
        if (chosen == 0)
        {
            rest = child;
        }
        else if (chosen == child.EntryCount)
        {
            DropSubtree(child.Frame, level);
        }

        return chosen == 0 || chosen == child.EntryCount;
    }

    private int CountChosen(int frame)
    {
        var leaf = new LeafPage(_pages.Page(frame));
        int chosen = 0;
        for (int slot = 0; slot < leaf.Count; slot++)
        {
            chosen += _filter!(leaf, slot) ? 1 : 0;
        }

        return chosen;
    }

    // Returns the counts of what was removed.
    private InnerChild CutLeaf(int frame, ReadOnlySpan<byte> start, ReadOnlySpan<byte> end)
    {
        Span<byte> page = _pages.Editable(frame);
        var leaf = new LeafPage(page);
        int from = leaf.Search(start, ChangeRevision.Last, out _);
        int to = end.IsEmpty ? leaf.Count : leaf.Search(end, ChangeRevision.Last, out _);
        int live = 0;
        int all = 0;
        for (int slot = to - 1; slot >= from; slot--)
        {
            if (_filter?.Invoke(leaf, slot) ?? true)
            {
                live += leaf.Live(slot) ? 1 : 0;
                all++;
                LeafEditor.Remove(page, slot);
            }
        }

        return new InnerChild(0, live, all);
    }

    private InnerChild CutInner(int frame, ReadOnlySpan<byte> start, ReadOnlySpan<byte> end)
    {
        var inner = new InnerPage(_pages.Page(frame));
        int level = inner.Level - 1;
        int first = inner.Search(start, ChangeRevision.Last);
        int last = end.IsEmpty ? inner.Count - 1 : inner.Search(end, ChangeRevision.Last);
        long live = 0;
        long all = 0;
        for (int slot = last; slot >= first; slot--)
        {
            // Only the first and the last one may have keys outside the interval.
            InnerChild child = new InnerPage(_pages.Page(frame)).Child(slot);
            InnerChild rest = Cut(child, level, slot == first ? start : default, slot == last ? end : default);
            SetChild(_pages.Editable(frame), slot, child, rest);
            live += child.LiveCount - rest.LiveCount;
            all += child.EntryCount - rest.EntryCount;
        }

        return new InnerChild(0, live, all);
    }

    private static void SetChild(Span<byte> page, int slot, InnerChild child, InnerChild rest)
    {
        if (rest.Frame == 0)
        {
            InnerEditor.Remove(page, slot);
            return;
        }

        InnerEditor.SetFrame(page, slot, rest.Frame);
        InnerEditor.AddCounts(
            page, slot, rest.LiveCount - child.LiveCount, rest.EntryCount - child.EntryCount);
    }

    private void DropSubtree(int frame, int level)
    {
        if (level > 0)
        {
            var inner = new InnerPage(_pages.Page(frame));
            for (int slot = 0; slot < inner.Count; slot++)
            {
                DropSubtree(inner.Frame(slot), level - 1);
            }
        }

        _pages.Drop(frame);
    }
}
