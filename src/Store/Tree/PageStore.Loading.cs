using Keelson.Base.Codec;
using Keelson.Base.Memory;
using Keelson.Base.Seams;
using Keelson.Base;

namespace Keelson.Store.Tree;

/// <summary>
/// Loads pages from disk: reads, checks and installs them. If two threads load the same page, the second copy is
/// discarded.
/// </summary>
internal sealed partial class PageStore
{
    /// <summary>
    /// Loads a root that a checkpoint wrote; reads only its topmost page. Called at the start of the store, before
    /// there are readers.
    /// </summary>
    /// <exception cref="StoreDamageException">The bytes on disk are not the ones that were written.</exception>
    public TreeRoot Load(PageAddress address, long liveCount, long entryCount)
    {
        if (address.IsNone)
        {
            return TreeRoot.Empty;
        }

        int frame;
        lock (_lock)
        {
            frame = TakeUnloadedLocked(address, Frame.LevelUnknown);
        }

        using EpochPin pin = _epochs.Enter();
        PageAt(frame);
        return new TreeRoot(frame, liveCount, entryCount);
    }

    private nint Load(int frame)
    {
        // Loading may evict other pages, so a reader without a pin would use freed memory.
        Invariant.Require(_epochs.HasReaders);
        PageAddress address;
        int level;
        byte[] patch;
        lock (_lock)
        {
            // A checkpoint that moves the leaf frees its patch at once.
            (address, level, patch) = (_frames[frame].Disk, _frames[frame].Level, _frames[frame].Patch.Span.ToArray());
        }

        try
        {
            nint page = Fetch(frame, address, level, patch);
            EvictWhenFarOver();
            return page;
        }
        catch (StoreDamageException) when (HasMoved(frame, address))
        {
            // A checkpoint has moved the page meanwhile, and its old file is deleted.
            return Load(frame);
        }
    }

    private bool HasMoved(int frame, PageAddress address)
    {
        lock (_lock)
        {
            return _frames[frame].Disk != address;
        }
    }

    private nint Fetch(int frame, PageAddress address, int level, byte[] patch)
    {
        Invariant.Require(!address.IsNone);
        RequireInsideFile(address);
        NativeBlock read = Allocate(address.Length);
        try
        {
            ReadChecked(address, read.Span);
            if (patch.Length > 0)
            {
                ApplyPatch(address, patch, ref read);
            }

            if (level is 1 or Frame.LevelUnknown && ParentRecord.IsRecord(read.Span))
            {
                SavedParent parent = ParentRecord.ReadChain(address, read.Span.ToArray(), ReadRecord);
                return InstallInner(frame, parent.Page, parent);
            }

            CheckLayout(address, level, read.Span);
            if (PageLayout.Level(read.Span) > 0)
            {
                return InstallInner(frame, read.Span, parent: null);
            }

            (NativeBlock leaf, read) = (read, default);
            return InstallLeaf(frame, leaf);
        }
        finally
        {
            if (!read.IsNull)
            {
                Discard(read);
            }
        }
    }

    /// <summary>Replaces an image with its leaf.</summary>
    private void ApplyPatch(PageAddress address, byte[] patch, ref NativeBlock page)
    {
        bool fits = PagePatch.TryMeasure(page.Span, patch, out int length);
        if (fits)
        {
            NativeBlock image = page;
            page = Allocate(length);
            fits = PagePatch.TryApply(image.Span, patch, page.Span);
            Discard(image);
        }

        if (!fits)
        {
            throw address.Damage($"a leaf that its parent's patch fits", $"other bytes with a valid checksum");
        }
    }

    private byte[] ReadRecord(PageAddress address)
    {
        RequireInsideFile(address);
        var record = new byte[address.Length];
        ReadChecked(address, record);
        return record;
    }

    private nint InstallLeaf(int frame, NativeBlock page)
    {
        ref Frame entry = ref _frames[frame];
        entry.Level = 0;
        entry.Referenced = true;
        nint other = Interlocked.CompareExchange(ref entry.Address, page.Address, 0);
        if (other == 0)
        {
            return page.Address;
        }

        Discard(page);
        return other;
    }

    // Children get their frames under the lock and only once, so that a second reader finds the page of the first.
    private nint InstallInner(int frame, ReadOnlySpan<byte> disk, SavedParent? parent)
    {
        lock (_lock)
        {
            ref Frame entry = ref _frames[frame];
            if (entry.Address != 0)
            {
                return entry.Address;
            }

            NativeBlock page = Allocate(InnerDiskPage.MemoryBytes(disk));
            int childLevel = PageLayout.Level(disk) - 1;
            InnerDiskPage.ToMemory(disk, page.Span, child => TakeUnloadedLocked(child, childLevel));
            entry.Level = (byte)(childLevel + 1);
            entry.Origin = childLevel == 0 ? InstallPatchesLocked(new InnerPage(page.Span), parent) : null;
            Volatile.Write(ref entry.Address, page.Address);
            return page.Address;
        }
    }

    private int TakeUnloadedLocked(PageAddress address, int level)
    {
        int frame = _frames.TakeLocked();
        ref Frame entry = ref _frames[frame];
        entry.Disk = address;
        entry.Level = (byte)level;
        return frame;
    }

    private void ReadChecked(PageAddress address, Span<byte> bytes)
    {
        try
        {
            CheckBytes(address, bytes[.._files.Read(address.Segment, address.Offset, bytes)]);
        }
        catch (DiskException exception) when (exception.Error == DiskError.NotFound)
        {
            throw MissingFile(address);
        }
    }

    /// <param name="bytes">What was read at the address.</param>
    /// <exception cref="StoreDamageException">It is not what was written.</exception>
    public static void CheckBytes(PageAddress address, ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != address.Length)
        {
            throw address.Damage($"{address.Length} bytes", $"{bytes.Length} bytes");
        }

        uint checksum = Crc32C.Compute(bytes);
        if (checksum != address.Checksum)
        {
            throw address.Damage($"CRC-32C {address.Checksum:x8}", $"CRC-32C {checksum:x8}");
        }
    }

    /// <exception cref="StoreDamageException">The bytes from that address are no page of this level.</exception>
    public static void CheckLayout(PageAddress address, int level, ReadOnlySpan<byte> page)
    {
        PageError error = PageCheck.Find(page, level);
        if (error != PageError.None)
        {
            throw address.Damage($"a page of level {level}", $"{error}");
        }
    }

    // A parent with a correct checksum may still contain any address. Memory is allocated only for bytes that the file
    // can hold.
    private void RequireInsideFile(PageAddress address)
    {
        const int uncheckedBytesMax = 64 * 1024;
        bool possible = address.Length >= PageLayout.HeaderBytes && address.Offset >= 0 && address.Segment > 0;
        if (!possible || (address.Length > uncheckedBytesMax && FileBytes(address) - address.Length < address.Offset))
        {
            throw address.Damage($"a page inside its file", $"{address}");
        }
    }

    private long FileBytes(PageAddress address)
    {
        try
        {
            return _files.Length(address.Segment);
        }
        catch (DiskException exception) when (exception.Error == DiskError.NotFound)
        {
            throw MissingFile(address);
        }
    }

    // Frees the block by its allocated length, because the length in the header of a page from disk may be wrong.
    private void Discard(NativeBlock block)
    {
        Interlocked.Add(ref _residentBytes, -block.Length);
        _pool.Return(block);
    }

    private static StoreDamageException MissingFile(PageAddress address) =>
        new(PageAddress.FileName(address.Segment), 0, "a segment", "no file");
}
