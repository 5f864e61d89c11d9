using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Base.Seams;

namespace Keelson.Store.History;

/// <summary>
/// Reads segment files in blocks. A block is the part between two entries of the sparse index, so no frame is split
/// between blocks. The cache has them decompressed. Called inside an epoch pin; any thread.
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

    private readonly OpenHandles<HistorySegment, HistoryFile> _files = new(
        options.OpenFilesMax,
        static segment => segment.Id,
        segment => HistoryFile.Open(disk, segment.Id, segment.First, segment.Written.IsCompressed));

    private readonly BlockCache _cache = new(epochs, options.CacheBytesMax);

    public long CacheBytes => _cache.Bytes;

    /// <summary>The offset of the block that contains <paramref name="revision"/> if the segment has it.</summary>
    public int Locate(HistorySegment segment, ChangeRevision revision)
    {
        SparseIndexView index = TableAround(segment, revision).Index;
        return index.Offset(index.FindRevision(revision));
    }

    /// <summary>Loads the block that contains <paramref name="revision"/> if the segment has it.</summary>
    public HistoryBlock Load(HistorySegment segment, ChangeRevision revision)
    {
        BlockTable table = TableAround(segment, revision);
        return LoadEntry(segment, table, table.Index.FindRevision(revision));
    }

    /// <summary>Loads the block that contains <paramref name="offset"/>.</summary>
    public HistoryBlock Load(HistorySegment segment, int offset)
    {
        BlockTable table = TableAround(segment, offset);
        return LoadEntry(segment, table, table.Index.FindOffset(offset));
    }

    /// <summary>
    /// Like <see cref="Load(HistorySegment, ChangeRevision)"/>. If the block begins where the reader's last one ended,
    /// the reader is probably sequential, and the same read fetches blocks after it.
    /// </summary>
    public HistoryBlock LoadNext(HistorySegment segment, ChangeRevision revision, int lastEnd)
    {
        BlockTable table = TableAround(segment, revision);
        int entry = table.Index.FindRevision(revision);
        return table.Index.Offset(entry) == lastEnd
            ? LoadAhead(segment, table, entry)
            : LoadEntry(segment, table, entry);
    }

    /// <summary>
    /// Loads the block that contains <paramref name="offset"/>, and fetches blocks after it with the same read.
    /// </summary>
    public HistoryBlock LoadAhead(HistorySegment segment, int offset)
    {
        BlockTable table = TableAround(segment, offset);
        return LoadAhead(segment, table, table.Index.FindOffset(offset));
    }

    /// <summary>
    /// The dictionary of a compressed segment, which may be empty. Null if it cannot be read: a checkpoint then writes
    /// blocks that are readable without it, and reads and the scrubber report the damage.
    /// </summary>
    public byte[]? TryReadDictionary(HistorySegment segment)
    {
        try
        {
            using var held = _files.Hold(segment);
            return held.File.LoadDictionary().ToArray();
        }
        catch (Exception exception) when (exception is DiskException or StoreDamageException)
        {
            return null;
        }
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

    private HistoryBlock LoadAhead(HistorySegment segment, in BlockTable table, int entry)
    {
        BlockPlace place = table[entry];
        var key = new BlockKey(segment.Id, place.Offset);
        if (!_cache.StripeOf(key).TryGet(key, place.Length, out _, out _) && place.Length < options.ReadAheadBytes)
        {
            FetchRun(segment, table, entry, blocksMax: int.MaxValue);
        }

        return LoadEntry(segment, table, entry);
    }

    private HistoryBlock LoadEntry(HistorySegment segment, in BlockTable table, int entry)
    {
        BlockPlace place = table[entry];
        var key = new BlockKey(segment.Id, place.Offset);
        BlockCacheStripe stripe = _cache.StripeOf(key);
        long evictions = stripe.Evictions;
        if (!stripe.TryGet(key, place.Length, out NativeBlock bytes, out BlockIndex changes)
            && !(TryFetchAround(segment, table, entry) && stripe.TryGet(key, place.Length, out bytes, out changes)))
        {
            NativeBlock fetched = Fetch(segment, place);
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
            Place = place,
            Changes = changes,
            Next = table.After(entry),
        };
    }

    /// <summary>
    /// Fetches a block with its neighbours while the cache has room, if many of the segment's blocks are wanted: a
    /// program that begins to read its data would otherwise make a system call for every few keys. Decompressing the
    /// neighbours would cost more than that saves.
    /// </summary>
    private bool TryFetchAround(HistorySegment segment, in BlockTable table, int entry)
    {
        int first = entry - (entry % BlocksOfRun);
        int blocks = segment.Outline?.EntryCount ?? table.Index.Count;
        bool isDense = segment.CountBlockRead() > blocks / BlocksPerSingleRead;
        BlockPlace run = table.Span(first, entry);
        if (!isDense || run.IsCompressed || run.Length > options.ReadAheadBytes
            || _cache.Bytes + options.ReadAheadBytes > options.CacheBytesMax)
        {
            return false;
        }

        FetchRun(segment, table, first, BlocksOfRun);
        return true;
    }

    private void FetchRun(HistorySegment segment, in BlockTable table, int first, int blocksMax)
    {
        int last = first;
        while (table[last].End < table.End && last - first < blocksMax - 1
            && table.Span(first, last + 1).Length <= options.ReadAheadBytes)
        {
            last++;
        }

        BlockPlace run = table.Span(first, last);
        // Pooled, because page faults on fresh memory would cost a program's first scan more than the read itself.
        byte[] stored = BytePool.Rent(run.StoredLength);
        try
        {
            using var held = _files.Hold(segment);
            if (run.IsCompressed)
            {
                held.File.LoadDictionary();
            }

            held.File.Read(run.StoredOffset, stored.AsSpan(0, run.StoredLength));
            // Pre-faults memory that the allocator then reuses for the blocks.
            NativeBlock.AllocateMapped(run.Length).Free();
            for (int entry = first; entry <= last; entry++)
            {
                BlockPlace place = table[entry];
                int start = place.StoredOffset - run.StoredOffset;
                Add(segment, held.File, place, stored.AsSpan(start, place.StoredLength));
            }
        }
        catch (Exception exception) when (exception is DiskException or StoreDamageException)
        {
            // The wanted block may be unaffected, and is then read by itself.
        }

        BytePool.Return(stored);
        CollectWhenDue();
    }

    /// <summary>A block that cannot be decompressed is left out. Whoever wants it reads it again, and fails.</summary>
    private void Add(HistorySegment segment, HistoryFile file, BlockPlace place, ReadOnlySpan<byte> stored)
    {
        var key = new BlockKey(segment.Id, place.Offset);
        BlockCacheStripe stripe = _cache.StripeOf(key);
        if (stripe.TryGet(key, place.Length, out _, out _))
        {
            return;
        }

        NativeBlock frames = NativeBlock.Allocate(place.Length);
        if (file.TryDecode(stored, frames.Span))
        {
            stripe.Add(key, frames, BlockIndex.Of(frames.Span), out _);
        }
        else
        {
            frames.Free();
        }
    }

    private void CollectWhenDue()
    {
        if (epochs.RetiredBytes > RetiredBytesMax)
        {
            epochs.Collect();
        }
    }

    private NativeBlock Fetch(HistorySegment segment, BlockPlace place)
    {
        using var held = _files.Hold(segment);
        NativeBlock block = NativeBlock.Allocate(place.Length);
        try
        {
            held.File.ReadBlock(place, block.Span);
        }
        catch
        {
            block.Free();
            throw;
        }

        return block;
    }

    /// <summary>All blocks if the index is in memory, or else those of the footer's part for a revision.</summary>
    private BlockTable TableAround(HistorySegment segment, ChangeRevision revision) =>
        segment.Written is { HasFooter: false } written
            ? written.Table
            : LoadPart(segment, OutlineOf(segment).Parts.FindRevision(revision));

    private BlockTable TableAround(HistorySegment segment, int offset) =>
        segment.Written is { HasFooter: false } written
            ? written.Table
            : LoadPart(segment, OutlineOf(segment).Parts.FindOffset(offset));

    private BlockTable LoadPart(HistorySegment segment, int part)
    {
        WrittenPart written = segment.Written;
        FooterOutline outline = OutlineOf(segment);
        (int offset, int length) = outline.Locate(part);
        offset += HistorySegmentLayout.FooterHeadBytes;
        var key = new BlockKey(segment.Id, written.End + offset);
        BlockCacheStripe stripe = _cache.StripeOf(key);
        if (!stripe.TryGet(key, out NativeBlock entries))
        {
            int storedOffset = written.StoredEnd + offset;
            entries = Fetch(segment, new BlockPlace(key.Offset, length, storedOffset, length));
            if (!outline.IsIntact(part, entries.Span))
            {
                entries.Free();
                throw new StoreDamageException(segment.FileName, storedOffset, "a footer's checksum", "another");
            }

            entries = stripe.Add(key, entries, index: default, out _);
        }

        BlockPlace covered = new BlockTable(outline.Parts, written.End, written.StoredEnd)[part];
        return new BlockTable(
            new SparseIndexView(entries.Span, written.IsCompressed),
            covered.End,
            covered.StoredOffset + covered.StoredLength);
    }

    private FooterOutline OutlineOf(HistorySegment segment) => segment.Outline ??= ReadFooter(segment);

    private FooterOutline ReadFooter(HistorySegment segment)
    {
        using var held = _files.Hold(segment);
        NativeBlock footer = held.File.ReadFooter(segment.Written);
        var outline = new FooterOutline(
            new SparseIndexView(footer.Span[HistorySegmentLayout.FooterHeadBytes..], segment.Written.IsCompressed));
        footer.Free();
        return outline;
    }
}
