using System.Buffers;
using Keelson.Base.Codec;
using Keelson.Base.Memory;
using Keelson.Base;

namespace Keelson.Store.Tree;

/// <summary>
/// Writes the dirty pages of frozen roots, children before parents, because a parent contains its children's addresses.
/// The owner creates the checkpoint right after a freeze and continues. Another thread takes the pieces, writes and
/// syncs them, and completes the checkpoint.
/// </summary>
/// <remarks>
/// <para>
/// The parents of a dirty page are dirty too, so clean subtrees are skipped. Live pages in segments with much garbage
/// are also written again, and so are their parents, which contain the new addresses. In a large tree,
/// <see cref="PageEncoder"/> stores most leaves as patches in their parents.
/// </para>
/// <para>
/// Example: root R has a clean leaf A and a dirty leaf B. The checkpoint writes B, and then R with A's old and B's new
/// address. The caller's root record then names the new address of R. After a crash before that, the previous root
/// record still names a complete tree.
/// </para>
/// </remarks>
internal sealed class TreeCheckpoint : IDisposable
{
    /// <summary>A page that may need a read counts as this many visits, so that its piece ends soon.</summary>
    private const int VisitsOfRead = 32;

    private readonly PageStore _pages;
    private readonly IReadOnlyList<TreeRoot> _roots;
    private readonly IReadOnlySet<int> _relocate;
    private readonly PagePin _pin;
    private readonly Dictionary<int, long> _deadBytes;
    private readonly Dictionary<int, SavedPage> _written = [];
    private readonly Stack<Visit> _path = new();
    private readonly ArrayBufferWriter<byte> _piece = new();
    private readonly PageEncoder _encoder;
    private PageAddress _pageAddress;
    private int _pageCopied;
    private int _segment;
    private long _segmentEnd;
    private int _nextRoot;
    private int _visits;
    private bool _completed;

    /// <param name="pages">The page store of the roots.</param>
    /// <param name="roots">All roots of the last frozen batch.</param>
    /// <param name="relocate">Segments with much garbage, whose live pages are to move.</param>
    public TreeCheckpoint(PageStore pages, IReadOnlyList<TreeRoot> roots, IReadOnlySet<int>? relocate = null)
    {
        _pages = pages;
        _roots = [.. roots];
        _relocate = relocate ?? new HashSet<int>();
        foreach (TreeRoot root in _roots)
        {
            Invariant.Require(root.IsEmpty || !pages.IsEditable(root.Frame));
        }

        _pin = pages.Pin([.. _roots]);
        TreeSegment open = pages.BeginCheckpoint(_relocate, out _deadBytes);
        _encoder = new PageEncoder(pages, _relocate, _written);
        _segment = open.Number;
        _segmentEnd = open.Bytes;
    }

    /// <summary>
    /// The next piece; false when all have been taken. It is empty after many visits to pages that need not be written.
    /// </summary>
    public bool TryTake(out PageWrite write)
    {
        _visits = 0;
        _piece.ResetWrittenCount();
        int segment = _pageAddress.Segment;
        long offset = _pageAddress.Offset + _pageCopied;
        while (_piece.WrittenCount < _pages.Options.PieceBytesMax)
        {
            if (_pageCopied == _pageAddress.Length)
            {
                if (!NextPage())
                {
                    break;
                }

                if (_piece.WrittenCount == 0)
                {
                    segment = _pageAddress.Segment;
                    offset = _pageAddress.Offset;
                }
            }

            if (_pageAddress.Segment != segment)
            {
                break;
            }

            int freeBytes = _pages.Options.PieceBytesMax - _piece.WrittenCount;
            int length = Math.Min(freeBytes, _pageAddress.Length - _pageCopied);
            _piece.Write(_encoder.Bytes.Span.Slice(_pageCopied, length));
            _pageCopied += length;
        }

        write = new PageWrite(segment, offset, _piece.WrittenMemory);
        return _piece.WrittenCount > 0 || !IsAtEnd;
    }

    private bool IsAtEnd =>
        _nextRoot == _roots.Count && _path.Count == 0 && _pageCopied == _pageAddress.Length;

    /// <summary>
    /// Called when all pieces are written and synced: marks the pages clean and returns the roots' addresses, in the
    /// given order.
    /// </summary>
    public IReadOnlyList<PageAddress> Complete()
    {
        Invariant.Require(!_completed && IsAtEnd);
        _completed = true;
        _pages.CompleteCheckpoint(_written, _deadBytes);
        _encoder.RememberParents();
        PageAddress[] addresses =
            [.. _roots.Select(root => root.IsEmpty ? PageAddress.None : _pages.AddressOf(root.Frame))];
        _pin.Dispose();
        return addresses;
    }

    /// <summary>Releases the roots. Without <see cref="Complete"/> it is as if there had been no checkpoint.</summary>
    public void Dispose()
    {
        if (!_completed)
        {
            _completed = true;
            _pages.AbandonCheckpoint(_deadBytes);
            foreach (SavedPage saved in _written.Values)
            {
                _pages.FreePatch(saved.Patch);
            }
        }

        _pin.Dispose();
    }

    // Moves to the next page to write and encodes it; false at the end, or after the maximum of visits.
    private bool NextPage()
    {
        while (_visits++ < _pages.Options.PieceVisitsMax)
        {
            if (!_path.TryPop(out Visit visit))
            {
                if (_nextRoot == _roots.Count)
                {
                    return false;
                }

                EnterRoot(_roots[_nextRoot++]);
            }
            else if (!TryEnterChild(visit) && MustWrite(visit.Frame) && Encode(visit.Frame))
            {
                return true;
            }
        }

        return false;
    }

    // Enters the next child of a page that may have to be written; false when there is none left.
    private bool TryEnterChild(Visit visit)
    {
        if (_pages.LevelOf(visit.Frame) == 0)
        {
            return false;
        }

        using EpochPin pin = _pages.Epochs.Enter();
        var inner = new InnerPage(_pages.Page(visit.Frame));
        for (int child = visit.NextChild; child < inner.Count; child++)
        {
            if (MustVisit(inner.Frame(child)))
            {
                _path.Push(visit with { NextChild = child + 1 });
                _path.Push(new Visit(inner.Frame(child), 0));
                return true;
            }
        }

        return false;
    }

    // A patched leaf that has become a root has lost the parent that stored its patch.
    private void EnterRoot(TreeRoot root)
    {
        if (!root.IsEmpty && (MustVisit(root.Frame) || IsPatchedStill(root.Frame)))
        {
            _path.Push(new Visit(root.Frame, 0));
        }
    }

    // A clean page matters only if it, or a page below it, may have to move.
    private bool MustVisit(int frame)
    {
        PageAddress address = _pages.AddressOf(frame);
        return !_written.ContainsKey(frame)
            && (address.IsNone
                || (_relocate.Count > 0 && (_pages.LevelOf(frame) > 0 || _relocate.Contains(address.Segment))));
    }

    // A leaf is visited only in order to be written.
    private bool MustWrite(int frame)
    {
        PageAddress address = _pages.AddressOf(frame);
        return address.IsNone || _pages.LevelOf(frame) == 0 || _relocate.Contains(address.Segment)
            || _encoder.HasRelocatedRecord(_pages.OriginOf(frame)) || HasMovedChild(frame);
    }

    private bool HasMovedChild(int frame)
    {
        using EpochPin pin = _pages.Epochs.Enter();
        var inner = new InnerPage(_pages.Page(frame));
        bool moved = false;
        for (int child = 0; child < inner.Count && !moved; child++)
        {
            moved = _written.ContainsKey(inner.Frame(child));
        }

        return moved;
    }

    // Returns false if the page takes no bytes of its own.
    private bool Encode(int frame)
    {
        using EpochPin pin = _pages.Epochs.Enter();
        if (!_pages.AddressOf(frame).IsNone || _pages.OriginOf(frame) is LeafOrigin)
        {
            _visits += VisitsOfRead;
        }

        SavedPage saved = _encoder.Encode(frame, isRoot: _path.Count == 0);
        if (!saved.Patch.IsNull)
        {
            _written.Add(frame, saved);
            return false;
        }

        ReadOnlySpan<byte> disk = _encoder.Bytes.Span;
        if (_segmentEnd > 0 && _segmentEnd + disk.Length > _pages.Options.SegmentBytesMax)
        {
            _segment++;
            _segmentEnd = 0;
        }

        _pageAddress = new PageAddress(_segment, _segmentEnd, disk.Length, Crc32C.Compute(disk));
        _pageCopied = 0;
        _segmentEnd += disk.Length;
        _written.Add(frame, saved with { Address = _pageAddress });
        return true;
    }

    private bool IsPatchedStill(int frame) => !_written.ContainsKey(frame) && !_pages.PatchOf(frame).IsEmpty;

    private readonly record struct Visit(int Frame, int NextChild);
}
