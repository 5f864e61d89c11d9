using Keelson.Base.Identity;
using Keelson.Base.Memory;

namespace Keelson.Store.Tree;

/// <summary>
/// Walks a whole tree and checks every rule that edits must keep: order, separators, counts, one parent per page,
/// sizes. The caller is the owner, in an epoch, or holds a pin. Loads pages that are only on disk.
/// </summary>
internal sealed class TreeVerifier
{
    /// <summary>A damaged tree can have very many errors; the first ones are enough.</summary>
    public const int ErrorsMax = 100;

    private readonly PageStore _pages;
    private readonly Action _afterLeaf;
    private readonly FrameSet _seen = new();
    private readonly List<TreeError> _errors = [];
    private int _leafPages;
    private int _innerPages;
    private long _leafBodyBytes;

    private TreeVerifier(PageStore pages, Action afterLeaf)
    {
        _pages = pages;
        _afterLeaf = afterLeaf;
    }

    /// <param name="pages">The page store of the tree.</param>
    /// <param name="root">The root of the tree.</param>
    /// <param name="afterLeaf">
    /// Called after each leaf, when no leaf is in use, so that the caller may evict pages if no other thread reads.
    /// </param>
    /// <exception cref="StoreDamageException">A page on disk is damaged.</exception>
    public static TreeReport Verify(PageStore pages, TreeRoot root, Action? afterLeaf = null)
    {
        var verifier = new TreeVerifier(pages, afterLeaf ?? (static () => { }));
        int depth = 0;
        if (!root.IsEmpty)
        {
            // A root that is a leaf may have been evicted.
            using (pages.Epochs.Enter())
            {
                depth = PageLayout.Level(pages.Page(root.Frame)) + 1;
            }

            InnerChild found = verifier.Walk(root.Frame, depth - 1, default);
            verifier.Require(
                found.LiveCount == root.LiveCount && found.EntryCount == root.EntryCount,
                TreeErrorKind.CountsDiffer,
                root.Frame);
        }

        return new TreeReport
        {
            Errors = verifier._errors,
            LeafPages = verifier._leafPages,
            InnerPages = verifier._innerPages,
            Depth = depth,
            LeafBodyBytes = verifier._leafBodyBytes,
        };
    }

    // Loading a page may evict a leaf, so each leaf is pinned while it is checked. Inner pages are never evicted, so
    // the walk as a whole needs no pin.
    private InnerChild Walk(int frame, int level, Bounds bounds)
    {
        InnerChild leaf = default;
        using (EpochPin pin = _pages.Epochs.Enter())
        {
            if (!IsWalkable(frame, level))
            {
                return default;
            }

            if (level == 0)
            {
                leaf = WalkLeaf(frame, bounds);
            }
        }

        if (level > 0)
        {
            return WalkInner(frame, level, bounds);
        }

        _afterLeaf();
        return leaf;
    }

    private bool IsWalkable(int frame, int level)
    {
        ReadOnlySpan<byte> page = _pages.Page(frame);
        bool first = _seen.Add(frame);
        Require(first, TreeErrorKind.ReachedTwice, frame);
        Require(PageLayout.Level(page) == level, TreeErrorKind.LevelDiffers, frame);
        Require(PageLayout.Count(page) > 0, TreeErrorKind.Empty, frame);
        return first && PageLayout.Level(page) == level;
    }

    private InnerChild WalkLeaf(int frame, Bounds bounds)
    {
        ReadOnlySpan<byte> page = _pages.Page(frame);
        var leaf = new LeafPage(page);
        _leafPages++;
        _leafBodyBytes += PageLayout.BodyBytes(page);
        int body = PageLayout.BodyBytes(page) - PageLayout.Garbage(page);
        RequireSize(page, frame, leaf.Count == 1 || body <= _pages.Options.SplitBytes);
        long live = 0;
        int bytes = PageLayout.HeaderBytes + PageLayout.Garbage(page);
        for (int slot = 0; slot < leaf.Count; slot++)
        {
            TreeEntry entry = leaf.Entry(slot);
            live += entry.Live ? 1 : 0;
            bool sharesKey = slot > 0 && leaf.KeyOffset(slot) == leaf.KeyOffset(slot - 1);
            bytes += PageLayout.LeafSlotBytes + leaf.EntryBytes(slot) + (sharesKey ? 0 : leaf.KeyCellBytes(slot));
            Require(bounds.Contains(entry.Key, entry.Revision), TreeErrorKind.OutOfRange, frame);
            if (slot > 0)
            {
                TreeEntry before = leaf.Entry(slot - 1);
                int order = before.Key.CompareTo(entry.Key);
                Require(order < 0 || (order == 0 && before.Revision > entry.Revision), TreeErrorKind.OutOfOrder, frame);
                Require(sharesKey == (order == 0), TreeErrorKind.KeyStoredTwice, frame);
            }
        }

        Require(bytes == PageLayout.BodyBytes(page), TreeErrorKind.SizesDiffer, frame);
        return new InnerChild(frame, live, leaf.Count);
    }

    private InnerChild WalkInner(int frame, int level, Bounds bounds)
    {
        ReadOnlySpan<byte> page = _pages.Page(frame);
        var inner = new InnerPage(page);
        _innerPages++;
        // Separators do not count: one cut of a page with long ones may leave a half that is still over the limit.
        int slots = PageLayout.HeaderBytes + (inner.Count * PageLayout.InnerSlotBytes);
        RequireSize(page, frame, slots <= _pages.Options.SplitBytesOf(level));
        long live = 0;
        long all = 0;
        Bounds child = bounds;
        for (int slot = 0; slot < inner.Count; slot++)
        {
            bool last = slot + 1 == inner.Count;
            Bound? upper = last ? bounds.Upper : Bound.Of(inner.Entry(slot + 1));
            child = new Bounds(child.Lower, upper);
            Require(last || bounds.Holds(upper), TreeErrorKind.OutOfRange, frame);
            Require(child.Lower is null || upper is null || child.Lower.CompareTo(upper) < 0,
                TreeErrorKind.OutOfOrder, frame);
            InnerChild expected = inner.Child(slot);
            InnerChild found = Walk(expected.Frame, level - 1, child);
            Require(
                found.LiveCount == expected.LiveCount && found.EntryCount == expected.EntryCount,
                TreeErrorKind.CountsDiffer,
                expected.Frame);
            live += expected.LiveCount;
            all += expected.EntryCount;
            child = new Bounds(upper, null);
        }

        return new InnerChild(frame, live, all);
    }

    private void RequireSize(ReadOnlySpan<byte> page, int frame, bool fits)
    {
        Require(fits, TreeErrorKind.Oversize, frame);
        Require(PageLayout.GapBytes(page) >= 0, TreeErrorKind.SizesDiffer, frame);
    }

    private void Require(bool rule, TreeErrorKind kind, int frame)
    {
        if (!rule && _errors.Count < ErrorsMax)
        {
            _errors.Add(new TreeError(kind, frame));
        }
    }

    private sealed record Bound(byte[] Key, ChangeRevision? Revision) : IComparable<Bound>
    {
        public static Bound Of(InnerEntry entry)
        {
            var key = new byte[entry.Key.Length];
            entry.Key.CopyTo(key);
            return new Bound(key, entry.Revision);
        }

        public int CompareTo(Bound? other)
        {
            int order = Key.AsSpan().SequenceCompareTo(other is null ? default : other.Key);
            ChangeRevision otherRevision = other?.Revision ?? ChangeRevision.Last;
            return order != 0 ? order : otherRevision.CompareTo(Revision ?? ChangeRevision.Last);
        }

        /// <summary>Whether the position is at or after this bound.</summary>
        public bool IsAtOrBefore(KeyView key, ChangeRevision revision)
        {
            int order = key.CompareTo(Key);
            return order > 0 || (order == 0 && revision <= (Revision ?? ChangeRevision.Last));
        }

    }

    private readonly record struct Bounds(Bound? Lower, Bound? Upper)
    {
        public bool Contains(KeyView key, ChangeRevision revision) =>
            (Lower is null || Lower.IsAtOrBefore(key, revision))
            && (Upper is null || !Upper.IsAtOrBefore(key, revision));

        public bool Holds(Bound? inside) =>
            inside is null
            || ((Lower is null || Lower.CompareTo(inside) <= 0) && (Upper is null || inside.CompareTo(Upper) < 0));
    }
}
