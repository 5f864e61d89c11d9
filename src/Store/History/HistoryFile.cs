using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Base.Seams;

namespace Keelson.Store.History;

/// <summary>A segment's file that is open for reading, with its dictionary. Any thread.</summary>
/// <remarks>All methods throw <see cref="StoreDamageException"/> if the file is not what was written.</remarks>
internal sealed class HistoryFile : IDisposable
{
    private readonly IDiskFile _file;
    private readonly string _name;
    private readonly ulong _id;
    private int _dictionaryBytes;
    private BlockDecoder? _decoder;

    private HistoryFile(IDiskFile file, string name, ulong id) => (_file, _name, _id) = (file, name, id);

    /// <summary>A file with the right name may have the wrong content. The header says which segment it is.</summary>
    /// <exception cref="StoreVersionException">A newer program wrote it.</exception>
    public static HistoryFile Open(IDisk disk, ulong id, ChangeRevision first, bool isCompressed)
    {
        string name = HistorySegmentLayout.FileName(id);
        var file = new HistoryFile(OpenExisting(disk, name), name, id);
        try
        {
            file.ReadHeader(first, isCompressed);
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Reads the dictionary once; empty if the segment has none. Only compressed blocks need it, so the others stay
    /// readable if it is damaged.
    /// </summary>
    public ReadOnlyMemory<byte> LoadDictionary()
    {
        if (Volatile.Read(ref _decoder) is null)
        {
            BlockDecoder created = _dictionaryBytes == 0 ? new BlockDecoder([]) : ReadDictionary(_dictionaryBytes);
            if (Interlocked.CompareExchange(ref _decoder, created, null) is not null)
            {
                created.Dispose();
            }
        }

        return _decoder!.Dictionary;
    }

    /// <summary>Fills <paramref name="destination"/> with the bytes of the file, as they are stored.</summary>
    public void Read(int storedOffset, Span<byte> destination)
    {
        int read = _file.Read(storedOffset, destination);
        if (read < destination.Length)
        {
            throw new StoreDamageException(_name, storedOffset, $"{destination.Length} bytes", $"{read} bytes");
        }
    }

    /// <summary>Reads the frames of one block. Their own checksums are left to the caller.</summary>
    public void ReadBlock(BlockPlace block, Span<byte> frames)
    {
        if (!block.IsCompressed)
        {
            Read(block.StoredOffset, frames);
            return;
        }

        LoadDictionary();
        byte[] rented = BytePool.Rent(block.StoredLength);
        Span<byte> stored = rented.AsSpan(0, block.StoredLength);
        Read(block.StoredOffset, stored);
        bool isIntact = TryDecode(stored, frames);
        BytePool.Return(rented);
        if (!isIntact)
        {
            throw HistoryDamage.Block(_name, block);
        }
    }

    /// <summary>
    /// Gets the frames of a block from its stored bytes; false if those are damaged. A compressed one needs
    /// <see cref="LoadDictionary"/> first.
    /// </summary>
    public bool TryDecode(ReadOnlySpan<byte> stored, Span<byte> frames) => stored.Length == frames.Length
        ? stored.TryCopyTo(frames)
        : _decoder!.TryDecode(stored, frames);

    /// <summary>Reads and checks the footer. Its entries follow its head. The caller frees it.</summary>
    public NativeBlock ReadFooter(WrittenPart written)
    {
        Span<byte> head = stackalloc byte[HistorySegmentLayout.FooterHeadBytes];
        int length = HistorySegmentLayout.FooterBytes(head[.._file.Read(written.StoredEnd, head)], _id, written);
        if (length == 0)
        {
            throw new StoreDamageException(_name, written.StoredEnd, "a footer's head", "other bytes");
        }

        NativeBlock footer = NativeBlock.Allocate(length);
        try
        {
            Read(written.StoredEnd, footer.Span);
            CheckFooter(footer.Span, written);
            return footer;
        }
        catch
        {
            footer.Free();
            throw;
        }
    }

    public void Dispose()
    {
        _decoder?.Dispose();
        _file.Dispose();
    }

    private static IDiskFile OpenExisting(IDisk disk, string name)
    {
        try
        {
            return disk.Open(name, DiskOpenMode.Existing);
        }
        catch (DiskException exception) when (exception.Error == DiskError.NotFound)
        {
            throw new StoreDamageException(name, 0, "a segment", "no file");
        }
    }

    private void CheckFooter(ReadOnlySpan<byte> footer, WrittenPart written)
    {
        if (!HistorySegmentLayout.IsFooterIntact(footer))
        {
            throw new StoreDamageException(_name, written.StoredEnd, "a footer's checksum", "another");
        }

        var index = new SparseIndexView(footer[HistorySegmentLayout.FooterHeadBytes..], written.IsCompressed);
        if (!new BlockTable(index, written.End, written.StoredEnd).IsValid())
        {
            throw new StoreDamageException(_name, written.StoredEnd, "a sparse index that rises", "another");
        }
    }

    private void ReadHeader(ChangeRevision first, bool isCompressed)
    {
        Span<byte> header = stackalloc byte[HistorySegmentLayout.HeaderBytes];
        if (_file.Read(0, header) < header.Length
            || !HistorySegmentLayout.IsHeader(header, _id, first, isCompressed, out _dictionaryBytes))
        {
            FileFormat.History.Reads(HistorySegmentLayout.VersionOf(header, _id), _name);
            throw new StoreDamageException(_name, 0, "this segment's header", "other bytes");
        }
    }

    private BlockDecoder ReadDictionary(int bytes)
    {
        const int Offset = HistorySegmentLayout.HeaderBytes;
        byte[] stored = new byte[HistorySegmentLayout.ChecksumBytes + bytes];
        Read(Offset, stored);
        if (!HistorySegmentLayout.IsSealed(stored))
        {
            throw new StoreDamageException(_name, Offset, "a dictionary's checksum", "another");
        }

        try
        {
            return new BlockDecoder(stored.AsSpan(HistorySegmentLayout.ChecksumBytes));
        }
        catch (IOException exception)
        {
            throw new StoreDamageException(_name, Offset, "a dictionary", $"other bytes: {exception.Message}");
        }
    }
}
