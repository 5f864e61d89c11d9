using Keelson.Base.Seams;

namespace Keelson.Store.Host.Disk;

/// <summary>A file of a <see cref="MemoryDisk"/>, in pieces, so that it grows without copying.</summary>
internal sealed class MemoryFile : IDiskFile
{
    private const int PieceBytes = 64 << 10;

    private readonly Lock _lock = new();
    private readonly List<byte[]> _pieces = [];
    private long _length;

    public long Length => Volatile.Read(ref _length);

    public int Read(long offset, Span<byte> destination)
    {
        lock (_lock)
        {
            int count = (int)Math.Clamp(_length - offset, 0, destination.Length);
            for (int done = 0; done < count;)
            {
                Span<byte> piece = PieceAt(offset + done);
                int taken = Math.Min(piece.Length, count - done);
                piece[..taken].CopyTo(destination[done..]);
                done += taken;
            }

            return count;
        }
    }

    public void Write(long offset, ReadOnlySpan<byte> source)
    {
        if (source.IsEmpty)
        {
            return;
        }

        lock (_lock)
        {
            Grow(offset + source.Length);
            while (!source.IsEmpty)
            {
                Span<byte> piece = PieceAt(offset);
                int taken = Math.Min(piece.Length, source.Length);
                source[..taken].CopyTo(piece);
                offset += taken;
                source = source[taken..];
            }
        }
    }

    public void WriteDurable(long offset, ReadOnlySpan<byte> source) => Write(offset, source);

    public void Sync()
    {
        // Nothing survives the process.
    }

    public void Truncate(long length)
    {
        lock (_lock)
        {
            if (length >= _length)
            {
                Grow(length);
                return;
            }

            // What is cut off reads as zeros if the file grows again.
            int kept = (int)((length + PieceBytes - 1) / PieceBytes);
            _pieces.RemoveRange(kept, _pieces.Count - kept);
            if (length % PieceBytes != 0)
            {
                PieceAt(length).Clear();
            }

            _length = length;
        }
    }

    /// <summary>Other readers or writers may have the file open: its memory goes with the last reference.</summary>
    public void Dispose()
    {
    }

    private void Grow(long length)
    {
        while ((long)_pieces.Count * PieceBytes < length)
        {
            _pieces.Add(new byte[PieceBytes]);
        }

        _length = Math.Max(_length, length);
    }

    /// <summary>The bytes from here to the end of their piece.</summary>
    private Span<byte> PieceAt(long offset) => _pieces[(int)(offset / PieceBytes)].AsSpan((int)(offset % PieceBytes));
}
