using Keelson.Base.Seams;
using Keelson.Store.History;

namespace Keelson.Store.Host.Scrubbing;

/// <summary>Checks the header, the frames and the footer of one history segment.</summary>
internal sealed class HistoryScrub(IDiskFile file, SegmentState segment)
{
    private const int PieceBytes = 256 << 10;

    /// <summary>Each item is a piece that was read, in bytes.</summary>
    /// <param name="isClosed">Whether the segment has a footer.</param>
    /// <exception cref="StoreDamageException">The file is not what was written.</exception>
    public IEnumerable<int> Run(bool isClosed)
    {
        int offset = HistorySegmentLayout.HeaderBytes;
        if (!HistorySegmentLayout.IsHeader(Read(0, new byte[offset]), segment.Id, segment.First))
        {
            throw Damage(0, "this segment's header");
        }

        var piece = new byte[Math.Min(PieceBytes, segment.End)];
        while (offset < segment.End)
        {
            int bytes =
                CheckFrames(offset, Read(offset, piece.AsSpan(0, Math.Min(piece.Length, segment.End - offset))));
            if (bytes == 0 && piece.Length >= segment.End - offset)
            {
                throw Damage(offset, "a whole frame");
            }

            // A frame may be larger than a piece.
            if (bytes <= 0)
            {
                piece = new byte[Math.Min(2L * piece.Length, segment.End - offset)];
            }

            offset += bytes;
            yield return bytes;
        }

        if (isClosed)
        {
            yield return CheckFooter();
        }
    }

    /// <summary>Returns the length of the whole frames with which the bytes begin.</summary>
    private int CheckFrames(int offset, ReadOnlySpan<byte> bytes)
    {
        int done = 0;
        while (HistoryFrameLayout.FrameBytes(bytes[done..]) is > 0 and var length)
        {
            if (!HistoryFrameLayout.IsIntact(bytes.Slice(done, length)))
            {
                throw Damage(offset + done, "a frame with its checksum");
            }

            done += length;
        }

        return done;
    }

    private int CheckFooter()
    {
        ReadOnlySpan<byte> head = Read(segment.End, new byte[HistorySegmentLayout.FooterHeadBytes]);
        int length = HistorySegmentLayout.FooterBytes(head, segment.Id, segment.End / HistoryFrameLayout.HeaderBytes);
        if (length == 0 || !HistorySegmentLayout.IsFooterIntact(Read(segment.End, new byte[length])))
        {
            throw Damage(segment.End, "a footer with its checksum");
        }

        return length;
    }

    private ReadOnlySpan<byte> Read(int offset, Span<byte> destination)
    {
        int read = file.Read(offset, destination);
        return read == destination.Length
            ? destination
            : throw new StoreDamageException(segment.FileName, offset, $"{destination.Length} bytes", $"{read} bytes");
    }

    private StoreDamageException Damage(int offset, string expected) =>
        new(segment.FileName, offset, expected, "other bytes");
}
