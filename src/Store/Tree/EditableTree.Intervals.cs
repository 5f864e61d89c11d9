using Keelson.Base.Identity;
using Keelson.Base.Memory;

namespace Keelson.Store.Tree;

/// <summary>
/// Changes all keys of an interval, leaf by leaf. A descent for each key would cost several times as much.
/// </summary>
internal sealed partial class EditableTree
{
    private readonly SeparatorBuffer _position = new();

    /// <summary>
    /// Adds a non-live version to every key that has a live one, and clears that one's live bit. A key's live version
    /// must be its newest.
    /// </summary>
    /// <param name="end">The first key after the interval; empty for the end of the tree.</param>
    /// <param name="first">The revision for the first key. Its sub revision rises by one from key to key.</param>
    /// <param name="payload">The payload of all new versions.</param>
    /// <param name="selection">The keys to change; null for all.</param>
    /// <returns>The number of versions added.</returns>
    public int InsertAboveLive(
        ReadOnlySpan<byte> start,
        ReadOnlySpan<byte> end,
        ChangeRevision first,
        ReadOnlySpan<byte> payload,
        ILiveSelection? selection = null)
    {
        using EpochPin pin = _pages.Epochs.Enter();
        int added = 0;
        _position.Set(new KeyView(default, start), ChangeRevision.Last);
        for (bool more = !_root.IsEmpty; more;)
        {
            Descend(_position.Key, _position.Revision!.Value, out _, out int from);
            LeafPage leaf = Leaf();
            int to = end.IsEmpty ? leaf.Count : leaf.Search(end, ChangeRevision.Last, out _);
            int live = CountLive(leaf, from, to, selection);
            TreeEntry entry = Check(
                default, new ChangeRevision(first.Main, first.Sub + added + live), payload, live: false);
            if (live > 0 && !HasSpace(leaf, live, entry))
            {
                // The halves have free space; the next descent finds the first one.
                Halve(LeafEditor.VersionBytes(leaf, entry), selection);
                continue;
            }

            more = TryFindNextLive() && (selection is null || selection.TryAdvance(_position))
                && (end.IsEmpty || _position.Key.SequenceCompareTo(end) < 0);
            InsertAboveLive(from..to, live, entry, selection);
            added += live;
        }

        return added;
    }

    private static int CountLive(LeafPage leaf, int from, int to, ILiveSelection? selection = null)
    {
        int live = 0;
        for (int slot = from; slot < to; slot++)
        {
            live += leaf.Live(slot) && (selection is null || selection.Has(leaf, slot)) ? 1 : 0;
        }

        return live;
    }

    private bool HasSpace(LeafPage leaf, int added, TreeEntry entry)
    {
        int bytes = PageLayout.BodyBytes(leaf.Bytes) + (added * LeafEditor.VersionBytes(leaf, entry));
        return leaf.Count == 1 || bytes <= _pages.Options.SplitBytes;
    }

    // The parts get space for the versions that will be added.
    private void Halve(int versionBytes, ILiveSelection? selection)
    {
        MakePathEditable();
        LeafPage leaf = Leaf();
        int middle = LeafPart.Middle(leaf);
        if (middle == 0)
        {
            // One key with many versions.
            Rebuild(LeafSequence.Of(leaf), sequential: false, PageLayout.BodyBytes(leaf.Bytes) * 2 / 3);
            return;
        }

        _parts.Clear();
        _parts.Add(CopyPart(leaf, 0, middle, versionBytes * CountLive(leaf, 0, middle, selection)));
        _parts.Add(CopyPart(leaf, middle, leaf.Count, versionBytes * CountLive(leaf, middle, leaf.Count, selection)));
        ReplaceLeaf();
    }

    private BuiltPage CopyPart(LeafPage leaf, int from, int to, int freeBytes)
    {
        NativeBlock page = _pages.Allocate(LeafPart.Measure(leaf, from, to) + freeBytes);
        LeafPart.Copy(leaf, from, to, page.Span);
        return new BuiltPage(page, CountLive(leaf, from, to), to - from);
    }

    // Sets the position to the start of the next leaf to the right of the path that may have live entries.
    private bool TryFindNextLive()
    {
        for (int level = _leafLevel - 1; level >= 0; level--)
        {
            var inner = new InnerPage(_pages.Page(_frames[level]));
            for (int slot = _slots[level] + 1; slot < inner.Count; slot++)
            {
                if (inner.Child(slot).LiveCount > 0)
                {
                    InnerEntry next = inner.Entry(slot);
                    _position.Set(next.Key, next.Revision ?? ChangeRevision.Last);
                    return true;
                }
            }
        }

        return false;
    }

    // Adds versions above the live ones in some slots of the leaf that the last descent reached. The entry supplies
    // everything but their keys; its revision is the one after the last new version.
    private void InsertAboveLive(Range slots, int live, TreeEntry entry, ILiveSelection? selection)
    {
        if (live == 0)
        {
            return;
        }

        MakePathEditable();
        AddCounts(-live, live);
        int frame = _frames[_leafLevel];
        Span<byte> page = _pages.EnsureGap(frame, live * LeafEditor.VersionBytes(Leaf(), entry));
        LeafEditor.InsertAboveLive(page, slots, live, entry, selection);
        if (PageLayout.BodyBytes(page) > _pages.Options.SplitBytes)
        {
            Rebuild(LeafSequence.Of(new LeafPage(page)), sequential: false, _pages.Options.SplitBytes);
        }
    }
}
