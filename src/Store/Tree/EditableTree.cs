using System.Runtime.CompilerServices;
using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Base.Memory;

namespace Keelson.Store.Tree;

/// <summary>
/// A copy-on-write B+tree while its one owner thread changes it. It maps (key ascending, revision descending) to a
/// payload and a live bit, which marks the newest version of an existing key.
/// </summary>
/// <remarks>
/// <para>
/// Pages of earlier batches are immutable, because readers may use them. An edit first finds its position. Then it
/// copies each such page on the path from the root to the leaf, at most once per batch, and changes only the copies.
/// </para>
/// <para>
/// Example: root R has the leaves A and B. The first insertion into B in a batch copies R and B to R' and B'; R' refers
/// to A and B'. Readers of R still see the old tree. R and B are retired, and freed when no reader can reach them any
/// more.
/// </para>
/// <para>
/// Example of a split: B' holds "car", "cat", "dog" and "fox", and is over its limit. It keeps "car" and "cat", and a
/// new leaf C takes the rest. R' gets C with the separator "d", the shortest key after "cat" and not after "dog". If R'
/// is over its limit now, it splits in the same way, and a split of the root adds a level.
/// </para>
/// <para>
/// The owner may read its own root with cursors between edits, but must seek again after each edit.
/// </para>
/// </remarks>
internal sealed partial class EditableTree
{
    private readonly PageStore _pages;
    private readonly TreeCursor _next;
    private readonly int[] _frames = new int[PageLayout.DepthMax];
    private readonly int[] _slots = new int[PageLayout.DepthMax];
    private TreeRoot _root;
    private int _leafLevel;
    private FoundPosition _found;

    public EditableTree(PageStore pages, TreeRoot root)
    {
        _pages = pages;
        _root = root;
        _next = new TreeCursor(pages);
    }

    /// <summary>The tree as it is now.</summary>
    public TreeRoot Root => _root;

    /// <summary>Adds a version that the tree does not have.</summary>
    public void Insert(ReadOnlySpan<byte> key, ChangeRevision revision, ReadOnlySpan<byte> payload, bool live)
    {
        using EpochPin pin = _pages.Epochs.Enter();
        TreeEntry entry = Check(key, revision, payload, live);
        int slot = DescendForInsert(key, revision, out int keyOffset);
        InsertAt(slot, keyOffset, entry);
    }

    /// <summary>
    /// Finds the newest version of a key; false when it has none. <see cref="InsertFound"/> can then insert without a
    /// second descent, if no other edit comes between. The payload is valid as long as the caller's pin.
    /// </summary>
    /// <param name="inserts">
    /// Whether <see cref="InsertFound"/> follows almost always. The path is then copied before the leaf is searched, so
    /// that cold memory is read once and in order.
    /// </param>
    /// <param name="revision">The revision of the version found.</param>
    /// <param name="payload">The payload of the version found.</param>
    public bool TryFindNewest(
        ReadOnlySpan<byte> key, bool inserts, out ChangeRevision revision, out ReadOnlySpan<byte> payload)
    {
        revision = default;
        payload = default;
        if (TryFindAfterAppended(key))
        {
            return false;
        }

        using EpochPin pin = _pages.Epochs.Enter();
        Descend(key, ChangeRevision.Last, out int keyOffset, out int slot, inserts);
        _found = new FoundPosition(_root, slot, keyOffset);
        if (_root.IsEmpty)
        {
            return false;
        }

        LeafPage leaf = Leaf();
        if (slot < leaf.Count)
        {
            bool found = keyOffset != LeafPage.NoKey && leaf.KeyOffset(slot) == keyOffset;
            revision = found ? leaf.Revision(slot) : default;
            payload = found ? leaf.Payload(slot) : default;
            return found;
        }

        if (!NextLeafMayHold(key) || !_next.Seek(_root, key, ChangeRevision.Last) || _next.CompareKey(key) != 0)
        {
            return false;
        }

        revision = _next.Revision;
        payload = _next.Payload;
        return true;
    }

    /// <summary>Copies the path to the leaf of a key in advance, for an insertion that will follow.</summary>
    public void PrepareInsert(ReadOnlySpan<byte> key)
    {
        using EpochPin pin = _pages.Epochs.Enter();
        Descend(key, ChangeRevision.Last, out _, out _, inserts: true);
    }

    /// <summary>
    /// Adds a version at the position that <see cref="TryFindNewest"/> has just found, and clears the live bit of the
    /// one before it. The new version must be newer than all others of the key.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void InsertFound(ReadOnlySpan<byte> key, ChangeRevision revision, ReadOnlySpan<byte> payload, bool live)
    {
        Invariant.Require(_found.Root == _root);
        TreeEntry entry = Check(key, revision, payload, live);
        if (_found.IsAfterAppended && TryAppend(entry))
        {
            return;
        }

        using EpochPin pin = _pages.Epochs.Enter();
        InsertVersionAt(_found.Slot, _found.KeyOffset, entry);
    }

    private void InsertVersionAt(int slot, int keyOffset, TreeEntry entry)
    {
        // This is the whole key, since Check creates entries without a common prefix.
        ReadOnlySpan<byte> key = entry.Key.Suffix;
        ChangeRevision revision = entry.Revision;
        if (_root.IsEmpty)
        {
            InsertAt(slot, keyOffset, entry);
            return;
        }

        LeafPage leaf = Leaf();
        bool atEnd = slot == leaf.Count;
        if (!atEnd && keyOffset != LeafPage.NoKey && leaf.KeyOffset(slot) == keyOffset)
        {
            ChangeLive(slot, false);
        }

        bool mayContinue = atEnd && NextLeafMayHold(key);
        InsertAt(slot, keyOffset, entry);
        if (mayContinue && _next.Seek(_root, key, revision) && _next.Next() && _next.SameKey && _next.Live)
        {
            Descend(key, _next.Revision, out _, out int older);
            ChangeLive(older, false);
        }
    }

    /// <summary>Changes payload and live bit of a version; false if the tree does not have it.</summary>
    public bool Replace(ReadOnlySpan<byte> key, ChangeRevision revision, ReadOnlySpan<byte> payload, bool live)
    {
        using EpochPin pin = _pages.Epochs.Enter();
        TreeEntry entry = Check(key, revision, payload, live);
        if (!Descend(key, revision, out _, out int slot))
        {
            return false;
        }

        MakePathEditable();
        AddCounts((live ? 1 : 0) - (Leaf().Live(slot) ? 1 : 0), 0);
        Span<byte> page = _pages.Editable(_frames[_leafLevel]);
        if (!LeafEditor.TryOverwrite(page, slot, entry))
        {
            Rebuild(LeafSequence.Replacing(new LeafPage(page), entry, slot), sequential: false);
        }

        return true;
    }

    /// <summary>Sets the live bit of a version; false if the tree does not have it.</summary>
    public bool SetLive(ReadOnlySpan<byte> key, ChangeRevision revision, bool live)
    {
        using EpochPin pin = _pages.Epochs.Enter();
        if (!Descend(key, revision, out _, out int slot))
        {
            return false;
        }

        ChangeLive(slot, live);
        return true;
    }

    /// <summary>Removes a version; false if the tree does not have it.</summary>
    public bool Remove(ReadOnlySpan<byte> key, ChangeRevision revision)
    {
        using EpochPin pin = _pages.Epochs.Enter();
        if (!Descend(key, revision, out _, out int slot))
        {
            return false;
        }

        MakePathEditable();
        AddCounts(Leaf().Live(slot) ? -1 : 0, -1);
        Span<byte> page = _pages.Editable(_frames[_leafLevel]);
        LeafEditor.Remove(page, slot);
        AfterRemoval();
        return true;
    }

    /// <summary>The position at which the search for a key ended; valid until the tree changes.</summary>
    private readonly record struct FoundPosition(TreeRoot Root, int Slot, int KeyOffset, bool IsAfterAppended = false);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static TreeEntry Check(
        ReadOnlySpan<byte> key, ChangeRevision revision, ReadOnlySpan<byte> payload, bool live)
    {
        Invariant.Require(key.Length <= TreeEntry.KeyBytesMax);
        Invariant.Require(payload.Length <= TreeEntry.PayloadBytesMax);
        Invariant.Require(revision.Sub >= 0);
        return new TreeEntry(new KeyView(default, key), revision, payload, live);
    }

    private int DescendForInsert(ReadOnlySpan<byte> key, ChangeRevision revision, out int keyOffset)
    {
        keyOffset = LeafPage.NoKey;
        if (_root.IsEmpty)
        {
            return 0;
        }

        Invariant.Require(!Descend(key, revision, out keyOffset, out int slot));
        return slot;
    }

    // Records the path to a position; true if the leaf has exactly this version at the slot.
    private bool Descend(
        ReadOnlySpan<byte> key, ChangeRevision revision, out int keyOffset, out int slot, bool inserts = false)
    {
        keyOffset = LeafPage.NoKey;
        slot = 0;
        _appendedTo = TreeRoot.Empty;
        if (_root.IsEmpty)
        {
            return false;
        }

        int frame = _root.Frame;
        for (int level = 0; ; level++)
        {
            _frames[level] = frame;
            ReadOnlySpan<byte> page = _pages.Page(frame);
            if (PageLayout.Level(page) == 0)
            {
                _leafLevel = level;
                if (inserts)
                {
                    MakePathEditable();
                    page = _pages.Page(_frames[level]);
                }

                var leaf = new LeafPage(page);
                slot = leaf.Search(key, revision, out keyOffset);
                return keyOffset != LeafPage.NoKey && slot < leaf.Count
                    && leaf.KeyOffset(slot) == keyOffset && leaf.Revision(slot) == revision;
            }

            var inner = new InnerPage(page);
            _slots[level] = inner.Search(key, revision);
            frame = inner.Frame(_slots[level]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private LeafPage Leaf() => new(_pages.Page(_frames[_leafLevel]));

    // Older versions of a key lie in the next leaf only if the separator before it has this very key.
    private bool NextLeafMayHold(ReadOnlySpan<byte> key) => CompareNextSeparator(key) == 0;

    // Positive if the separator after the path's leaf has a greater key, or if the leaf is the last one.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int CompareNextSeparator(ReadOnlySpan<byte> key)
    {
        for (int level = _leafLevel - 1; level >= 0; level--)
        {
            var inner = new InnerPage(_pages.Page(_frames[level]));
            if (_slots[level] + 1 < inner.Count)
            {
                return inner.Entry(_slots[level] + 1).Key.CompareTo(key);
            }
        }

        return 1;
    }

    private void MakePathEditable()
    {
        for (int level = 0; level <= _leafLevel; level++)
        {
            MakeEditable(level);
        }
    }

    private void MakeEditable(int level)
    {
        if (_pages.IsEditable(_frames[level]))
        {
            return;
        }

        int copy = _pages.Copy(_frames[level]);
        _frames[level] = copy;
        if (level == 0)
        {
            _root = _root with { Frame = copy };
        }
        else
        {
            InnerEditor.SetFrame(_pages.Editable(_frames[level - 1]), _slots[level - 1], copy);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void AddCounts(long live, long all)
    {
        _root = _root with { LiveCount = _root.LiveCount + live, EntryCount = _root.EntryCount + all };
        for (int level = 0; level < _leafLevel; level++)
        {
            InnerEditor.AddCounts(_pages.Editable(_frames[level]), _slots[level], live, all);
        }
    }

    private void ChangeLive(int slot, bool live)
    {
        if (Leaf().Live(slot) == live)
        {
            return;
        }

        MakePathEditable();
        LeafEditor.SetLive(_pages.Editable(_frames[_leafLevel]), slot, live);
        AddCounts(live ? 1 : -1, 0);
    }
}
