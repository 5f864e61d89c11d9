namespace Keelson.Bench.Load.Transport;

/// <summary>The unsent part of a message that did not fit into the peer's flow-control windows.</summary>
internal sealed class MessageRemainder
{
    private byte[] _bytes = [];
    private int _start;
    private int _end;

    public int Stream { get; private set; }

    /// <summary>The flags of the message's last frame.</summary>
    public FrameFlags Flags { get; private set; }

    public ReadOnlySpan<byte> Bytes => _bytes.AsSpan(_start, _end - _start);

    public bool IsEmpty => _start == _end;

    /// <summary>Returns a buffer for the whole message with its prefix.</summary>
    public Span<byte> Begin(int stream, FrameFlags flags, int length)
    {
        if (length > _bytes.Length)
        {
            _bytes = new byte[length];
        }

        (Stream, Flags, _start, _end) = (stream, flags, 0, length);
        return _bytes.AsSpan(0, length);
    }

    public void Sent(int length) => _start += length;
}
