using Keelson.Base.Codec;
using Keelson.Base.Seams;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Keeps blocks on the disk until a load reads them back. Only this object knows their places and checksums, so the
/// file is never synced, and is garbage after a crash.
/// </summary>
internal sealed class ScratchFile(IDisk disk) : IDisposable
{
    /// <summary>
    /// Tree segments are numbered from 1, so no root names this one. Every release therefore removes it together with
    /// the other files of an interrupted load.
    /// </summary>
    public static readonly string Name = PageAddress.FileName(0);

    private IDiskFile? _file;
    private long _end;

    /// <summary>Writes the blocks now, and returns a sequence that reads them when it is walked.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Keep(IEnumerable<ReadOnlyMemory<byte>> blocks)
    {
        if (_file is null)
        {
            Delete();
            _file = disk.Open(Name, DiskOpenMode.New);
        }

        List<PageAddress> places = [];
        foreach (ReadOnlyMemory<byte> block in blocks)
        {
            _file.Write(_end, block.Span);
            places.Add(new PageAddress(0, _end, block.Length, Crc32C.Compute(block.Span)));
            _end += block.Length;
        }

        return places.Select(Read);
    }

    /// <summary>Removes the file, also one that an earlier load has left.</summary>
    public void Delete()
    {
        Dispose();
        if (disk.List().Contains(Name))
        {
            disk.Delete(Name);
        }
    }

    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    /// <exception cref="StoreDamageException">The disk has returned other bytes.</exception>
    private ReadOnlyMemory<byte> Read(PageAddress place)
    {
        byte[] block = new byte[place.Length];
        uint checksum = Crc32C.Compute(block.AsSpan(0, _file!.Read(place.Offset, block)));
        if (checksum != place.Checksum)
        {
            throw new StoreDamageException(Name, place.Offset, $"the checksum {place.Checksum:x8}", $"{checksum:x8}");
        }

        return block;
    }
}
