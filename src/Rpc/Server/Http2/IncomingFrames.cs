using System.Net.Security;
using Keelson.Rpc.Reservations;

namespace Keelson.Rpc.Server.Http2;

/// <summary>Splits what a client sends into frames. Their payloads are valid until the next read.</summary>
internal sealed class IncomingFrames(Stream transport, RequestMemory memory)
{
    /// <summary>The protocol's default payload limit, which the server's settings do not raise.</summary>
    public const int PayloadBytesMax = 16_384;

    private const int FirstBytes = 4096;

    /// <summary>Several of the longest frames.</summary>
    private const int BytesMax = 64 << 10;

    /// <summary>A TLS stream holds no buffers of its own while it waits in a zero-byte read.</summary>
    private readonly bool _waitsWithoutBuffer = transport is SslStream;

    private byte[] _buffer = new byte[FirstBytes];
    private int _start;
    private int _end;
    private bool _mayBeLarge;

    private static ReadOnlySpan<byte> Preface => "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8;

    /// <summary>Reads what every client sends first. False if the connection ended before.</summary>
    /// <param name="first">Bytes that were read already.</param>
    /// <exception cref="Http2Exception">The client sends something else.</exception>
    public async ValueTask<bool> ReadPrefaceAsync(ReadOnlyMemory<byte> first)
    {
        first.Span.CopyTo(_buffer);
        _end = first.Length;
        while (_end < Preface.Length)
        {
            int count = await transport.ReadAsync(_buffer.AsMemory(_end));
            if (count == 0)
            {
                return false;
            }

            _end += count;
        }

        if (!_buffer.AsSpan().StartsWith(Preface))
        {
            throw new Http2Exception(Http2Error.Protocol, "a connection that does not begin as HTTP/2");
        }

        _start = Preface.Length;
        return true;
    }

    /// <summary>Waits for more bytes; false at the end of the connection.</summary>
    public async ValueTask<bool> ReadAsync()
    {
        CompactOrGrow();
        if (_waitsWithoutBuffer)
        {
            int nothing = await transport.ReadAsync(Memory<byte>.Empty);
            Invariant.Require(nothing == 0);
        }

        int count = await transport.ReadAsync(_buffer.AsMemory(_end));
        _end += count;
        return count > 0;
    }

    /// <summary>False if the next frame has not arrived completely.</summary>
    /// <exception cref="Http2Exception">The frame is larger than allowed.</exception>
    public bool TryTake(out FrameHeader frame, out ReadOnlySpan<byte> payload)
    {
        ReadOnlySpan<byte> rest = _buffer.AsSpan(_start, _end - _start);
        frame = default;
        payload = default;
        if (rest.Length < FrameHeader.Bytes)
        {
            return false;
        }

        frame = FrameHeader.Read(rest);
        if (frame.Length > PayloadBytesMax)
        {
            throw new Http2Exception(Http2Error.FrameSize, "a frame above the limit");
        }

        if (rest.Length < FrameHeader.Bytes + frame.Length)
        {
            return false;
        }

        payload = rest.Slice(FrameHeader.Bytes, frame.Length);
        _start += FrameHeader.Bytes + frame.Length;
        return true;
    }

    /// <summary>Called when the connection reads no more.</summary>
    public void End() => memory.GiveBackReadBuffer(_mayBeLarge ? BytesMax : 0);

    /// <summary>
    /// Moves the beginning of a frame to the front. A read that fills the buffer makes it larger. Not every connection
    /// can keep a large one: the others have room for one frame, and only while data is arriving.
    /// </summary>
    private void CompactOrGrow()
    {
        int length = _end - _start;
        bool isFull = _end == _buffer.Length;
        _mayBeLarge = _mayBeLarge || (isFull && memory.TryTakeReadBuffer(BytesMax));
        int size = (isFull, _mayBeLarge) switch
        {
            (true, true) => Math.Min(4 * _buffer.Length, BytesMax),
            (true, false) => FrameHeader.Bytes + PayloadBytesMax,
            (false, false) when length == 0 => FirstBytes,
            _ => _buffer.Length,
        };
        byte[] target = size == _buffer.Length ? _buffer : new byte[size];
        _buffer.AsSpan(_start, length).CopyTo(target);
        _buffer = target;
        _start = 0;
        _end = length;
    }
}
