using Keelson.Base.Memory;

namespace Keelson.Store.Tree;

/// <summary>Puts entries back that a cut has removed, leaf by leaf instead of one by one.</summary>
internal sealed partial class EditableTree
{
    /// <summary>
    /// Adds adjacent entries of a leaf, which are not live any more, with a new version above each one that was.
    /// Returns false, and changes nothing, if the tree has entries between them.
    /// </summary>
    /// <param name="source">The leaf of an earlier root.</param>
    /// <param name="live">How many of them are live.</param>
    /// <param name="next">The payload of the new versions, and the revision after that of the last one.</param>
    public bool TryGraft(LeafPage source, Range slots, int live, TreeEntry next)
    {
        using EpochPin pin = _pages.Epochs.Enter();
        int from = slots.Start.Value;
        int to = slots.End.Value;
        Descend(_position.Set(source.Entry(from)), source.Revision(from), out _, out int slot);
        if (_root.IsEmpty || slot < Leaf().Count || !IsBeforeNextLeaf(source.Entry(to - 1)))
        {
            return false;
        }

        int added = to - from + live;
        int bytes = LeafPart.Measure(source, from, to) + (live * LeafEditor.VersionBytes(source, next));
        NativeBlock page = _pages.Allocate(bytes);
        LeafPart.Copy(source, from, to, page.Span);
        LeafEditor.InsertAboveLive(page.Span, ..(to - from), live, next);
        MakePathEditable();
        AddCounts(0, added);
        LeafPage left = Leaf();
        _separators[0].SetBetween(left.Entry(left.Count - 1), new LeafPage(page.Span).Entry(0));
        AddChild(_leafLevel - 1, 0, new InnerChild(_pages.Create(page), 0, added));
        if (PageLayout.BodyBytes(page.Span) > _pages.Options.SplitBytes)
        {
            Descend(_position.Key, source.Revision(from), out _, out _);
            Rebuild(LeafSequence.Of(Leaf()), sequential: false);
        }

        return true;
    }

    // Whether an entry belongs to the leaf that the last descent reached, or left of it.
    private bool IsBeforeNextLeaf(TreeEntry entry)
    {
        for (int level = _leafLevel - 1; level >= 0; level--)
        {
            var inner = new InnerPage(_pages.Page(_frames[level]));
            if (_slots[level] + 1 < inner.Count)
            {
                InnerEntry next = inner.Entry(_slots[level] + 1);
                int order = entry.Key.CompareTo(next.Key);
                return order < 0 || (order == 0 && next.Revision is { } revision && entry.Revision > revision);
            }
        }

        return true;
    }
}
