using Keelson.Base;
using Keelson.Base.Memory;

namespace Keelson.Store.Tree;

/// <summary>Insertion into a B+tree, and the splits that it causes.</summary>
internal sealed partial class EditableTree
{
    // An initial capacity avoids the JIT compilation that an empty collection of structs needs.
    private readonly List<BuiltPage> _parts = new(4);
    private readonly List<LeafPartition.Part> _partition = new(4);
    private readonly SeparatorBuffer[] _separators = [new(), new()];

    // Inserts at a slot of the leaf that the last descent reached, and updates the counts on the path.
    private void InsertAt(int slot, int keyOffset, TreeEntry entry)
    {
        if (_root.IsEmpty)
        {
            InsertFirst(entry);
            return;
        }

        MakePathEditable();
        AddCounts(entry.Live ? 1 : 0, 1);
        int frame = _frames[_leafLevel];
        Span<byte> page = _pages.Editable(frame);
        var leaf = new LeafPage(page);
        if (entry.Key.StartsWith(leaf.Prefix))
        {
            bool appends = slot == leaf.Count && keyOffset == LeafPage.NoKey;
            int bytes = LeafEditor.InsertBytes(leaf, keyOffset, entry);
            if (PageLayout.BodyBytes(page) + bytes <= _pages.Options.SplitBytes)
            {
                LeafEditor.Insert(_pages.EnsureGap(frame, bytes), slot, keyOffset, entry);
                _appendedTo = appends ? _root : TreeRoot.Empty;
                return;
            }

            if (appends && PageLayout.Garbage(page) == 0 && PageLayout.ContinuesRun(page, slot))
            {
                AppendLeaf(leaf, entry);
                return;
            }
        }

        Rebuild(LeafSequence.Inserting(leaf, entry, slot), PageLayout.ContinuesRun(page, slot));
    }

    private void InsertFirst(TreeEntry entry)
    {
        BuiltPage part = BuildLeaf(LeafSequence.Only(entry), 0..1);
        _root = new TreeRoot(_pages.Create(part.Page), part.LiveCount, 1);
    }

    // Replaces the leaf by one or more that hold the entries. The counts on the path already include the new entry.
    private void Rebuild(LeafSequence entries, bool sequential) =>
        Rebuild(entries, sequential, _pages.Options.SplitBytes);

    // The new leaves are not larger than the limit, which may be below the usual one to leave free space.
    private void Rebuild(LeafSequence entries, bool sequential, int bodyBytesMax)
    {
        new LeafPartition(entries, bodyBytesMax, _partition).Cut(sequential);
        _parts.Clear();
        foreach (LeafPartition.Part part in _partition)
        {
            _parts.Add(BuildLeaf(entries, part.Entries, part.Shape));
        }

        ReplaceLeaf();
    }

    // Replaces the leaf with the parts. The counts on the path already include all of their entries.
    private void ReplaceLeaf()
    {
        long live = 0;
        long all = 0;
        foreach (BuiltPage part in _parts)
        {
            live += part.LiveCount;
            all += part.EntryCount;
        }

        _pages.Exchange(_frames[_leafLevel], _parts[0].Page);
        for (int index = 1; index < _parts.Count; index++)
        {
            live -= _parts[index - 1].LiveCount;
            all -= _parts[index - 1].EntryCount;
            Attach(index, live, all);
        }
    }

    // Adds a part to the right of the previous one. Its counts include all later parts, which take theirs from it in
    // turn.
    private void Attach(int index, long live, long all)
    {
        var right = new LeafPage(_parts[index].Page.Span);
        var left = new LeafPage(_parts[index - 1].Page.Span);
        if (index > 1)
        {
            // Adding the previous part may have split parents, so the path must be found again.
            Descend(_separators[0].Set(left.Entry(0)), left.Revision(0), out _, out _);
        }

        _separators[0].SetBetween(left.Entry(left.Count - 1), right.Entry(0));
        int frame = _pages.Create(_parts[index].Page);
        AddChild(_leafLevel - 1, 0, new InnerChild(frame, live, all));
    }

    // Adds a child to the right of the path's child at this level and moves its counts from that child. The buffer
    // holds its separator.
    private void AddChild(int level, int buffer, InnerChild child)
    {
        SeparatorBuffer separator = _separators[buffer];
        var entry = new InnerEntry(new KeyView(default, separator.Key), separator.Revision, child);
        if (level < 0)
        {
            AddRoot(entry);
            return;
        }

        int frame = _frames[level];
        Span<byte> page = _pages.Editable(frame);
        InnerEditor.AddCounts(page, _slots[level], -child.LiveCount, -child.EntryCount);
        int slot = _slots[level] + 1;
        if (entry.Key.StartsWith(PageLayout.Prefix(page)))
        {
            int bytes = InnerEditor.InsertBytes(page, entry);
            if (PageLayout.BodyBytes(page) + bytes <= SplitBytesOf(page))
            {
                InnerEditor.Insert(_pages.EnsureGap(frame, bytes), slot, entry);
                return;
            }
        }

        RebuildInner(level, buffer, InnerSequence.Inserting(new InnerPage(page), entry, slot));
    }

    private void RebuildInner(int level, int buffer, InnerSequence entries)
    {
        const int splitChildrenMin = 4;
        int frame = _frames[level];
        ReadOnlySpan<byte> page = _pages.Page(frame);
        bool fits = InnerBuilder.Measure(entries, 0, entries.Count).BodyBytes <= SplitBytesOf(page);
        int pageLevel = PageLayout.Level(page);
        if (fits || entries.Count < splitChildrenMin)
        {
            BuiltPage whole = BuildInner(entries, 0..entries.Count, pageLevel);
            _pages.Exchange(frame, whole.Page);
            return;
        }

        bool appends = entries.AddedAt == entries.Count - 1 && PageLayout.ContinuesRun(page, entries.AddedAt);
        int cut = appends ? entries.Count - 1 : InnerBuilder.Middle(entries);
        BuiltPage left = BuildInner(entries, ..cut, pageLevel);
        BuiltPage right = BuildInner(entries, cut..entries.Count, pageLevel);
        int other = 1 - buffer;
        InnerEntry promoted = entries[cut];
        _separators[other].Set(promoted.Key, promoted.Revision);
        _pages.Exchange(frame, left.Page);
        AddChild(level - 1, other, new InnerChild(_pages.Create(right.Page), right.LiveCount, right.EntryCount));
    }

    // Adds a level: the children of the new root are the old root and its new right sibling.
    private void AddRoot(InnerEntry right)
    {
        var old = new InnerChild(
            _root.Frame, _root.LiveCount - right.Child.LiveCount, _root.EntryCount - right.Child.EntryCount);
        int level = PageLayout.Level(_pages.Page(_root.Frame)) + 1;
        Invariant.Require(level < PageLayout.DepthMax);
        NativeBlock page = _pages.Allocate(InnerEditor.RootBytes(right));
        InnerEditor.BuildRoot(page.Span, level, old, right);
        _root = _root with { Frame = _pages.Create(page) };
    }

    private BuiltPage BuildLeaf(LeafSequence entries, Range range) =>
        BuildLeaf(entries, range, LeafBuilder.Measure(entries, range.Start.Value, range.End.Value));

    private BuiltPage BuildLeaf(LeafSequence entries, Range range, PageShape shape)
    {
        NativeBlock page = _pages.Allocate(shape.PageBytes);
        int live = LeafBuilder.Build(entries, range, shape, page.Span);
        return new BuiltPage(page, live, range.End.Value - range.Start.Value);
    }

    private BuiltPage BuildInner(InnerSequence entries, Range range, int level)
    {
        PageShape shape = InnerBuilder.Measure(entries, range.Start.Value, range.End.Value);
        NativeBlock page = _pages.Allocate(shape.PageBytes);
        InnerChild sum = InnerBuilder.Build(entries, range, level, shape.PrefixLength, page.Span);
        return new BuiltPage(page, sum.LiveCount, sum.EntryCount);
    }

    private int SplitBytesOf(ReadOnlySpan<byte> page) => _pages.Options.SplitBytesOf(PageLayout.Level(page));

    private readonly record struct BuiltPage(NativeBlock Page, long LiveCount, long EntryCount);
}
