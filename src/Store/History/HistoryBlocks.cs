using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Base.Seams;

namespace Keelson.Store.History;

/// <summary>
/// Reads segment files in blocks. A block is the part between two entries of the sparse index, so no frame is split
/// between blocks. Called inside an epoch pin; any thread.
/// </summary>
internal sealed class HistoryBlocks(HistoryOptions options, EpochGate epochs, IDisk disk) : IDisposable
{
    /// <summary>
    /// When more evicted bytes than this wait for readers, the evicting thread checks which can be freed.
    /// </summary>
    private const long RetiredBytesMax = 4 << 20;

    /// <summary>
    /// Once one in this many blocks of a segment was read singly, in any order, the others will probably be read too.
    /// </summary>
    private const int BlocksPerSingleRead = 16;

    /// <summary>The number of blocks that are then read together, if they are small.</summary>
    private const int BlocksOfRun = 12;

    private readonly HistoryFiles _files = new(disk, options.OpenFilesMax);
    private readonly BlockCache _cache = new(epochs, options.CacheBytesMax);

    public long CacheBytes => _cache.Bytes;

    /// <summary>The offset of the block that contains <paramref name="revision"/> if the segment has it.</summary>
    public int Locate(HistorySegment segment, ChangeRevision revision, int end)
    {
        SparseIndexView index = IndexAround(segment, revision, ref end);
        return StartOf(index, index.FindRevision(revision));
    }

    /// <summary>Loads the block that contains <paramref name="revision"/> if the segment has it.</summary>
    public HistoryBlock Load(HistorySegment segment, ChangeRevision revision, int end)
    {
        SparseIndexView index = IndexAround(segment, revision, ref end);
        return LoadEntry(segment, index, index.FindRevision(revision), end);
    }

    /// <summary>
    /// Like <see cref="Load(HistorySegment, ChangeRevision, int)"/>. If the block begins where the reader's last one
    /// ended, the reader is probably sequential, and the same read fetches blocks after it.
    /// </summary>
    public HistoryBlock LoadNext(HistorySegment segment, ChangeRevision revision, int end, int lastEnd)
    {
        SparseIndexView index = IndexAround(segment, revision, ref end);
        int entry = index.FindRevision(revision);
        return StartOf(index, entry) == lastEnd
            ? LoadAhead(segment, lastEnd, end)
            : LoadEntry(segment, index, entry, end);
    }

    /// <summary>
    /// Loads the block that contains <paramref name="offset"/>, and fetches blocks after it with the same read.
    /// </summary>
    public HistoryBlock LoadAhead(HistorySegment segment, int offset, int end)
    {
        SparseIndexView index = IndexAround(segment, offset, ref end);
        int entry = index.FindOffset(offset);
        int start = StartOf(index, entry);
        int length = EndOf(index, entry, end) - start;
        BlockCacheStripe stripe = _cache.StripeOf(new BlockKey(segment.Id, start));
        if (!stripe.TryGet(new BlockKey(segment.Id, start), length, out _, out _) && length < options.ReadAheadBytes)
        {
            FetchRun(segment, index, entry, end, blocksMax: int.MaxValue);
        }

        return LoadEntry(segment, index, entry, end);
    }

    /// <summary>Closes a file that was reclaimed.</summary>
    public void Close(HistorySegment segment) => _files.Close(segment.Id);

    /// <inheritdoc cref="BlockCache.EvictUnused"/>
    public void EvictUnused() => _cache.EvictUnused();

    public void Dispose()
    {
        _cache.Dispose();
        _files.Dispose();
    }

    private static int StartOf(SparseIndexView index, int entry) =>
        entry < index.Count ? index.Offset(entry) : HistorySegmentLayout.HeaderBytes;

    private static int EndOf(SparseIndexView index, int entry, int end) =>
        entry + 1 < index.Count ? Math.Min(index.Offset(entry + 1), end) : end;

    private HistoryBlock LoadEntry(HistorySegment segment, SparseIndexView index, int entry, int end)
    {
        int start = StartOf(index, entry);
        int length = EndOf(index, entry, end) - start;
        var key = new BlockKey(segment.Id, start);
        BlockCacheStripe stripe = _cache.StripeOf(key);
        long evictions = stripe.Evictions;
        if (!stripe.TryGet(key, length, out NativeBlock bytes, out BlockIndex changes)
            && !(TryFetchAround(segment, index, entry, end) && stripe.TryGet(key, length, out bytes, out changes)))
        {
            NativeBlock fetched = Fetch(segment, start, length);
            changes = BlockIndex.Of(fetched.Span);
            bytes = stripe.Add(key, fetched, changes, out bool isKept);
            if (!isKept)
            {
                evictions = HistoryBlock.Transient;
            }

            CollectWhenDue();
        }

        return new HistoryBlock(bytes, stripe, evictions)
        {
            Segment = segment,
            Offset = start,
            Changes = changes,
            Next = entry + 1 < index.Count ? index.Revision(entry + 1) : new ChangeRevision(long.MaxValue, 0),
        };
    }

    /// <summary>
    /// Fetches a block with its neighbours while the cache has room, if many of the segment's blocks are wanted: a
    /// program that begins to read its data would otherwise make a system call for every few keys.
    /// </summary>
    private bool TryFetchAround(HistorySegment segment, SparseIndexView index, int entry, int end)
    {
        int first = entry - (entry % BlocksOfRun);
        int blocks = segment.Outline?.EntryCount ?? index.Count;
        bool isDense = segment.CountBlockRead() > blocks / BlocksPerSingleRead;
        if (!isDense
            || EndOf(index, entry, end) - StartOf(index, first) > options.ReadAheadBytes
            || _cache.Bytes + options.ReadAheadBytes > options.CacheBytesMax)
        {
            return false;
        }

        FetchRun(segment, index, first, end, BlocksOfRun);
        return true;
    }

    private void FetchRun(HistorySegment segment, SparseIndexView index, int entry, int end, int blocksMax)
    {
        int start = StartOf(index, entry);
        int stop = EndOf(index, entry, end);
        int last = entry;
        while (stop < end && last + 1 < index.Count && last - entry < blocksMax - 1
            && EndOf(index, last + 1, end) - start <= options.ReadAheadBytes)
        {
            last++;
            stop = EndOf(index, last, end);
        }

        // Pooled, because page faults on fresh memory would cost a program's first scan more than the read itself.
        byte[] run = BytePool.Rent(stop - start);
        if (TryFetch(segment, start, run.AsSpan(0, stop - start)))
        {
            AddRun(segment, index, (entry, last), end, run);
        }

        BytePool.Return(run);
        CollectWhenDue();
    }

    private void AddRun(
        HistorySegment segment, SparseIndexView index, (int First, int Last) entries, int end, byte[] run)
    {
        int start = StartOf(index, entries.First);
        // Pre-faults memory that the allocator then reuses for the blocks.
        NativeBlock.AllocateMapped(EndOf(index, entries.Last, end) - start).Free();
        for (int at = entries.First; at <= entries.Last; at++)
        {
            int from = StartOf(index, at);
            int length = EndOf(index, at, end) - from;
            var key = new BlockKey(segment.Id, from);
            BlockCacheStripe stripe = _cache.StripeOf(key);
            if (!stripe.TryGet(key, length, out _, out _))
            {
                NativeBlock part = NativeBlock.Allocate(length);
                run.AsSpan(from - start, length).CopyTo(part.Span);
                stripe.Add(key, part, BlockIndex.Of(part.Span), out _);
            }
        }
    }

    private void CollectWhenDue()
    {
        if (epochs.RetiredBytes > RetiredBytesMax)
        {
            epochs.Collect();
        }
    }

    private NativeBlock Fetch(HistorySegment segment, int offset, int length)
    {
        NativeBlock block = NativeBlock.Allocate(length);
        try
        {
            Fetch(segment, offset, block.Span);
        }
        catch
        {
            block.Free();
            throw;
        }

        return block;
    }

    /// <summary>
    /// False if part of it cannot be read. The wanted block may be unaffected, and is then read by itself.
    /// </summary>
    private bool TryFetch(HistorySegment segment, int offset, Span<byte> destination)
    {
        try
        {
            Fetch(segment, offset, destination);
            return true;
        }
        catch (Exception exception) when (exception is DiskException or StoreDamageException)
        {
            return false;
        }
    }

    private void Fetch(HistorySegment segment, int offset, Span<byte> destination)
    {
        int read = _files.Read(segment, offset, destination);
        if (read < destination.Length)
        {
            throw new StoreDamageException(
                segment.FileName, offset, $"{destination.Length} bytes", $"{read} bytes");
        }
    }

    /// <summary>The segment's sparse index if it is in memory, or else the part of its footer for a revision.</summary>
    /// <param name="end">The end of the frames, which is lowered to the end of those that the result covers.</param>
    private SparseIndexView IndexAround(HistorySegment segment, ChangeRevision revision, scoped ref int end) =>
        segment.Index is { } index
            ? index.View
            : LoadPart(segment, OutlineOf(segment).Parts.FindRevision(revision), ref end);

    private SparseIndexView IndexAround(HistorySegment segment, int offset, scoped ref int end) =>
        segment.Index is { } index
            ? index.View
            : LoadPart(segment, OutlineOf(segment).Parts.FindOffset(offset), ref end);

    private SparseIndexView LoadPart(HistorySegment segment, int part, scoped ref int end)
    {
        FooterOutline outline = OutlineOf(segment);
        end = EndOf(outline.Parts, part, end);
        (int offset, int length) = outline.Locate(part);
        var key = new BlockKey(segment.Id, segment.End + HistorySegmentLayout.FooterHeadBytes + offset);
        BlockCacheStripe stripe = _cache.StripeOf(key);
        if (stripe.TryGet(key, out NativeBlock cached))
        {
            return new SparseIndexView(cached.Span);
        }

        NativeBlock entries = Fetch(segment, key.Offset, length);
        if (!outline.IsIntact(part, entries.Span))
        {
            entries.Free();
            throw new StoreDamageException(segment.FileName, key.Offset, "a footer's checksum", "another");
        }

        return new SparseIndexView(stripe.Add(key, entries, index: default, out _).Span);
    }

    private FooterOutline OutlineOf(HistorySegment segment) => segment.Outline ??= ReadFooter(segment);

    private FooterOutline ReadFooter(HistorySegment segment)
    {
        Span<byte> head = stackalloc byte[HistorySegmentLayout.FooterHeadBytes];
        int read = _files.Read(segment, segment.End, head);
        // Every entry refers to a different frame, which limits their number.
        int entriesMax = segment.End / HistoryFrameLayout.HeaderBytes;
        int length = HistorySegmentLayout.FooterBytes(head[..read], segment.Id, entriesMax);
        if (length == 0)
        {
            throw new StoreDamageException(segment.FileName, segment.End, "a footer's head", "other bytes");
        }

        NativeBlock footer = Fetch(segment, segment.End, length);
        try
        {
            if (!HistorySegmentLayout.IsFooterIntact(footer.Span))
            {
                throw new StoreDamageException(segment.FileName, segment.End, "a footer's checksum", "another");
            }

            var index = new SparseIndexView(footer.Span[HistorySegmentLayout.FooterHeadBytes..]);
            if (!index.IsAscendingWithin(HistorySegmentLayout.HeaderBytes, segment.End))
            {
                throw new StoreDamageException(segment.FileName, segment.End, "a sparse index that rises", "another");
            }

            return new FooterOutline(index);
        }
        finally
        {
            footer.Free();
        }
    }
}
