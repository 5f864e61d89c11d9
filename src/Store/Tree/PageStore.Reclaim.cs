
namespace Keelson.Store.Tree;

/// <summary>Frees pages that no tree refers to any more, once no reader or pin can reach them.</summary>
/// <remarks>
/// <para>
/// A page lives from the batch that created it to the batch that replaced it. A pin of a root keeps all pages that
/// lived in the root's batch.
/// </para>
/// <para>
/// Example: page A is created in batch 3 and replaced in batch 7. A pin on a root of batch 5 keeps A; a pin on a root
/// of batch 7 does not. Without a pin, A is freed when every reader has left that entered before the roots of batch 7
/// were published.
/// </para>
/// </remarks>
internal sealed partial class PageStore
{
    // An initial capacity avoids the JIT compilation that an empty collection of structs needs.
    private readonly Queue<RetiredPage> _retiredPages = new(4);
    private readonly List<RetiredPage> _pinnedPages = new(4);
    // Sorted, since there may be hundreds of pins.
    private readonly List<long> _pinnedBatches = [];
    private List<int> _replacedNow = [];
    private List<int> _replacedBefore = [];
    private long _heldBytes;
    private long _retiredBytes;

    /// <summary>Roughly the bytes of pages that only the epochs of readers keep in memory. Any thread.</summary>
    public long RetiredBytes => Volatile.Read(ref _retiredBytes);

    /// <summary>
    /// Bytes of replaced pages that pins keep and that cannot be evicted: inner pages, and leaves that were never
    /// written. Counted when a pin is released, as by each checkpoint. Any thread.
    /// </summary>
    public long HeldBytes => Volatile.Read(ref _heldBytes);

    /// <summary>Pages that wait for readers or pins before they can be freed.</summary>
    public int WaitingPages
    {
        get
        {
            lock (_lock)
            {
                return _retiredPages.Count + _pinnedPages.Count + _replacedBefore.Count;
            }
        }
    }

    /// <summary>
    /// Ends a batch: its pages become immutable. Call it before publishing the batch's roots, and after publishing
    /// those of the previous batch; a pin of these allows it once more in between.
    /// </summary>
    public void Freeze()
    {
        lock (_lock)
        {
            CountDeadPagesLocked();

            // Pages that the previous batch replaced are unreachable only now, since its roots were published after its
            // freeze.
            long stamp = _epochs.Stamp();
            foreach (int frame in _replacedBefore)
            {
                _retiredPages.Enqueue(new RetiredPage(frame, 0, Batch - 1, stamp));
            }

            _replacedBefore.Clear();
            (_replacedBefore, _replacedNow) = (_replacedNow, _replacedBefore);
            Batch++;
            ReclaimLocked();
        }
    }

    /// <summary>
    /// Pins all pages of these roots. The caller is the owner, or entered its epoch before it loaded the roots.
    /// </summary>
    public PagePin Pin(params ReadOnlySpan<TreeRoot> roots)
    {
        lock (_lock)
        {
            // All pages below a root were created no later than the root's page, and lived in that batch.
            var batches = new List<long>(roots.Length);
            foreach (TreeRoot root in roots)
            {
                if (!root.IsEmpty)
                {
                    batches.Add(_frames[root.Frame].CreatedBatch);
                }
            }

            batches.ForEach(batch => _pinnedBatches.Insert(FirstPinnedLocked(batch), batch));
            return new PagePin(this, batches);
        }
    }

    internal void Release(IReadOnlyList<long> batches, bool isShared)
    {
        lock (_lock)
        {
            foreach (long batch in batches)
            {
                _pinnedBatches.RemoveAt(FirstPinnedLocked(batch));
            }

            // A reader may have just loaded the pinned root, so its pages pass through the queue again, and those
            // already queued get a new stamp. If the frequent pins of single reads did that, nothing would be freed.
            long stamp = _epochs.Stamp();
            for (int left = isShared ? _retiredPages.Count : 0; left > 0; left--)
            {
                _retiredPages.Enqueue(_retiredPages.Dequeue() with { Stamp = stamp });
            }

            int kept = 0;
            long held = 0;
            for (int index = 0; index < _pinnedPages.Count; index++)
            {
                RetiredPage page = _pinnedPages[index];
                if (IsPinnedLocked(page))
                {
                    _pinnedPages[kept++] = page;
                    held += UnevictableBytes(_frames[page.Frame]);
                }
                else
                {
                    _retiredPages.Enqueue(page with { Stamp = stamp });
                }
            }

            _pinnedPages.RemoveRange(kept, _pinnedPages.Count - kept);
            Volatile.Write(ref _heldBytes, held);
        }
    }

    private static int UnevictableBytes(in Frame entry) =>
        entry.Address != 0 && (entry.Level != 0 || entry.DiskSegment == 0) ? Bytes(entry.Address).Length : 0;

    private void ReclaimLocked()
    {
        long oldest = _epochs.Advance();
        while (_retiredPages.TryPeek(out RetiredPage page) && page.Stamp < oldest)
        {
            _retiredPages.Dequeue();
            if (page.Frame == 0)
            {
                Interlocked.Add(ref _droppedBytes, -Bytes(page.Address).Length);
                Free(page.Address);
            }
            else if (IsPinnedLocked(page))
            {
                _pinnedPages.Add(page);
            }
            else
            {
                FreeFrameLocked(page.Frame);
            }
        }

        Volatile.Write(ref _retiredBytes, (long)_retiredPages.Count * _options.SplitBytes);
        CloseUnusedLocked(oldest);
    }

    private bool IsPinnedLocked(RetiredPage page)
    {
        int pinned = FirstPinnedLocked(_frames[page.Frame].CreatedBatch);
        return pinned < _pinnedBatches.Count && _pinnedBatches[pinned] < page.Died;
    }

    /// <summary>The index of this batch among the pinned ones, or of the next higher one.</summary>
    private int FirstPinnedLocked(long batch)
    {
        int position = _pinnedBatches.BinarySearch(batch);
        return position < 0 ? ~position : position;
    }

    /// <summary>
    /// A page that readers may still see: either the whole frame, or only the memory of an evicted page.
    /// </summary>
    private readonly record struct RetiredPage(int Frame, nint Address, long Died, long Stamp);
}
