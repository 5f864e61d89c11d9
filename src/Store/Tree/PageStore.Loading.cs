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
        lock (_lock)
        {
            address = _frames[frame].Disk;
            level = _frames[frame].Level;
        }

        try
        {
            nint page = Fetch(frame, address, level);
            EvictWhenFarOver();
            return page;
        }
        catch (DiskException exception) when (exception.Error == DiskError.NotFound && HasMoved(frame, address))
        {
            // A checkpoint has moved the page meanwhile, and its old file is deleted.
            return Load(frame);
        }
        catch (DiskException exception) when (exception.Error == DiskError.NotFound)
        {
            throw new StoreDamageException(PageAddress.FileName(address.Segment), 0, "a segment", "no file");
        }
    }

    private bool HasMoved(int frame, PageAddress address)
    {
        lock (_lock)
        {
            return _frames[frame].Disk != address;
        }
    }

    private nint Fetch(int frame, PageAddress address, int level)
    {
        Invariant.Require(!address.IsNone);
        RequireInsideFile(address);
        NativeBlock read = Allocate(address.Length);
        try
        {
            ReadChecked(address, level, read.Span);
        }
        catch
        {
            Discard(read);
            throw;
        }

        return PageLayout.Level(read.Span) == 0 ? InstallLeaf(frame, read) : InstallInner(frame, read);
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
    private nint InstallInner(int frame, NativeBlock read)
    {
        lock (_lock)
        {
            ref Frame entry = ref _frames[frame];
            if (entry.Address == 0)
            {
                NativeBlock page = Allocate(InnerDiskPage.MemoryBytes(read.Span));
                int childLevel = PageLayout.Level(read.Span) - 1;
                InnerDiskPage.ToMemory(read.Span, page.Span, child => TakeUnloadedLocked(child, childLevel));
                entry.Level = (byte)(childLevel + 1);
                Volatile.Write(ref entry.Address, page.Address);
            }

            Discard(read);
            return entry.Address;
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

    private void ReadChecked(PageAddress address, int level, Span<byte> page) =>
        Check(address, level, page[.._files.Read(address.Segment, address.Offset, page)]);

    /// <param name="page">What was read at the address.</param>
    /// <exception cref="StoreDamageException">It is not what was written.</exception>
    public static void Check(PageAddress address, int level, ReadOnlySpan<byte> page)
    {
        if (page.Length != address.Length)
        {
            throw Damage(address, $"{address.Length} bytes", $"{page.Length} bytes");
        }

        uint checksum = Crc32C.Compute(page);
        if (checksum != address.Checksum)
        {
            throw Damage(address, $"CRC-32C {address.Checksum:x8}", $"CRC-32C {checksum:x8}");
        }

        PageError error = PageCheck.Find(page, level);
        if (error != PageError.None)
        {
            throw Damage(address, $"a page of level {level}", $"{error}");
        }
    }

    // A parent with a correct checksum may still contain any address. Memory is allocated only for bytes that the file
    // can hold.
    private void RequireInsideFile(PageAddress address)
    {
        const int uncheckedBytesMax = 64 * 1024;
        bool possible = address.Length >= PageLayout.HeaderBytes && address.Offset >= 0 && address.Segment > 0;
        if (!possible
            || (address.Length > uncheckedBytesMax && _files.Length(address.Segment) - address.Length < address.Offset))
        {
            throw Damage(address, $"a page inside its file", $"{address}");
        }
    }

    // Frees the block by its allocated length, because the length in the header of a page from disk may be wrong.
    private void Discard(NativeBlock block)
    {
        Interlocked.Add(ref _residentBytes, -block.Length);
        _pool.Return(block);
    }

    private static StoreDamageException Damage(PageAddress page, FormattableString expected, FormattableString found) =>
        new(
            PageAddress.FileName(page.Segment),
            page.Offset,
            FormattableString.Invariant(expected),
            FormattableString.Invariant(found));
}
