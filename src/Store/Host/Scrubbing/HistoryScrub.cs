using Keelson.Base.Memory;
using Keelson.Base.Seams;
using Keelson.Store.History;

namespace Keelson.Store.Host.Scrubbing;

/// <summary>Checks all of one history segment: its header, dictionary and footer, and each block and frame.</summary>
internal sealed class HistoryScrub(SegmentState segment)
{
    /// <summary>Blocks are read together up to this many bytes of frames.</summary>
    private const int PieceBytes = 256 << 10;

    private byte[] _stored = [];
    private byte[] _frames = [];

    /// <summary>Each item is a piece that was read, in bytes.</summary>
    /// <param name="openIndex">The sparse index if the segment is open; null if it has a footer.</param>
    /// <exception cref="StoreDamageException">The file is not what was written.</exception>
    public IEnumerable<int> Run(IDisk disk, byte[]? openIndex)
    {
        using var file = HistoryFile.Open(disk, segment.Id, segment.First, segment.IsCompressed);
        file.LoadDictionary();
        WrittenPart written = segment.Written(openIndex ?? ReadIndex(file));
        if (openIndex is null)
        {
            yield return written.Index!.Length;
        }

        for (int entry = 0; entry < written.Table.Index.Count;)
        {
            yield return CheckPiece(file, written.Table, ref entry);
        }
    }

    private static Span<byte> Fit(ref byte[] buffer, int length)
    {
        if (buffer.Length < length)
        {
            buffer = new byte[Math.Max(length, Math.Min(2 * length, PieceBytes))];
        }

        return buffer.AsSpan(0, length);
    }

    private byte[] ReadIndex(HistoryFile file)
    {
        NativeBlock footer = file.ReadFooter(segment.Written(index: null));
        byte[] index = [.. footer.Span[HistorySegmentLayout.FooterHeadBytes..]];
        footer.Free();
        return index;
    }

    /// <summary>Checks blocks from <paramref name="entry"/> on, and moves past them. Returns the bytes read.</summary>
    private int CheckPiece(HistoryFile file, BlockTable table, ref int entry)
    {
        int last = entry;
        while (last + 1 < table.Index.Count && table.Span(entry, last + 1).Length <= PieceBytes)
        {
            last++;
        }

        BlockPlace piece = table.Span(entry, last);
        Span<byte> stored = Fit(ref _stored, piece.StoredLength);
        file.Read(piece.StoredOffset, stored);
        for (; entry <= last; entry++)
        {
            BlockPlace block = table[entry];
            CheckBlock(file, block, stored.Slice(block.StoredOffset - piece.StoredOffset, block.StoredLength));
        }

        return piece.StoredLength;
    }

    private void CheckBlock(HistoryFile file, BlockPlace block, Span<byte> stored)
    {
        Span<byte> frames = block.IsCompressed ? Fit(ref _frames, block.Length) : stored;
        if (block.IsCompressed && !file.TryDecode(stored, frames))
        {
            throw HistoryDamage.Block(segment.FileName, block);
        }

        while (!frames.IsEmpty)
        {
            int length = HistoryFrameLayout.FrameBytes(frames);
            if (length == 0 || !HistoryFrameLayout.IsIntact(frames[..length]))
            {
                throw new StoreDamageException(
                    segment.FileName,
                    block.StoredOffsetOf(block.End - frames.Length),
                    length == 0 ? "a whole frame" : "a frame with its checksum",
                    "other bytes");
            }

            frames = frames[length..];
        }
    }
}
