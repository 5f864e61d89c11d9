namespace Keelson.Bench.Api.Clients;

/// <summary>Finds the ends of a protobuf watch's events. Each follows its length in four bytes.</summary>
internal sealed class FrameCounter
{
    private int _lengthBytes;
    private int _left;

    /// <summary>The number of events that end in the next piece of the stream.</summary>
    public int Count(ReadOnlySpan<byte> piece)
    {
        int ended = 0;
        while (!piece.IsEmpty)
        {
            if (_lengthBytes < sizeof(int))
            {
                (_left, _lengthBytes) = ((_left << 8) | piece[0], _lengthBytes + 1);
                piece = piece[1..];
                continue;
            }

            int taken = Math.Min(_left, piece.Length);
            piece = piece[taken..];
            if ((_left -= taken) == 0)
            {
                (_lengthBytes, ended) = (0, ended + 1);
            }
        }

        return ended;
    }
}
