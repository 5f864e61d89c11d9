namespace Keelson.Store.Tree;

/// <summary>
/// New keys in ascending order, as in an import or a queue. Within a batch they need no descent, and a leaf that they
/// have filled is not rebuilt.
/// </summary>
internal sealed partial class EditableTree
{
    // The tree just after a key was added to the end of the path's leaf. Descents and cuts reset this, and a
    // split follows an insertion, which changes the root's counts. So the path is valid while this is still the root.
    private TreeRoot _appendedTo;

    // Whether the key lies between the one just appended and the next leaf, and so is new. This needs no epoch, because
    // pages of the current batch are never evicted.
    private bool TryFindAfterAppended(ReadOnlySpan<byte> key)
    {
        if (_appendedTo.IsEmpty || _appendedTo != _root || !_pages.IsEditable(_frames[_leafLevel]))
        {
            return false;
        }

        LeafPage leaf = Leaf();
        ReadOnlySpan<byte> prefix = leaf.Prefix;
        if (!key.StartsWith(prefix)
            || KeyOrder.Compare(key[prefix.Length..], leaf.Suffix(leaf.Count - 1)) <= 0
            || CompareNextSeparator(key) <= 0)
        {
            return false;
        }

        _found = new FoundPosition(_root, leaf.Count, LeafPage.NoKey, IsAfterAppended: true);
        return true;
    }

    // Inserts where TryFindAfterAppended has found; false if the leaf is full.
    private bool TryAppend(scoped in TreeEntry entry)
    {
        int frame = _frames[_leafLevel];
        Span<byte> page = _pages.Editable(frame);
        int bytes = LeafEditor.InsertBytes(new LeafPage(page), LeafPage.NoKey, entry);
        int body = PageLayout.BodyBytes(page);
        int room = _pages.Options.SplitBytes - body;
        if (bytes > room)
        {
            return false;
        }

        if (bytes > PageLayout.GapBytes(page))
        {
            // More keys are likely to follow, so the page grows by half instead of being copied for every few.
            page = _pages.EnsureGap(frame, Math.Clamp(body / 2, bytes, room));
        }

        LeafEditor.Insert(page, _found.Slot, LeafPage.NoKey, entry);
        AddCounts(entry.Live ? 1 : 0, 1);
        _appendedTo = _root;
        return true;
    }

    // Begins a leaf after the path's one, which stays as it is. The counts on the path already include the entry.
    private void AppendLeaf(LeafPage full, TreeEntry entry)
    {
        BuiltPage next = BuildLeaf(LeafSequence.Inserting(full, entry, full.Count), full.Count..(full.Count + 1));
        _separators[0].SetBetween(full.Entry(full.Count - 1), entry);
        AddChild(_leafLevel - 1, 0, new InnerChild(_pages.Create(next.Page), next.LiveCount, 1));
    }
}
