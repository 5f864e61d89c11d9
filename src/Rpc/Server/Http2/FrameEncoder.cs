using System.Buffers.Binary;
using System.Text;
using Keelson.Base.Codec;
using Keelson.Rpc.Server.Headers;

namespace Keelson.Rpc.Server.Http2;

/// <summary>Writes the frames of a connection. One thread at a time.</summary>
/// <param name="encoding">The encoding of the response headers.</param>
internal sealed class FrameEncoder(Encoding encoding)
{
    private readonly PooledBuffer _block = new();
    private bool _hasWrittenHeaders;

    /// <summary>The largest payload that the client accepts; initially the protocol's minimum.</summary>
    public int PayloadBytesMax { get; set; } = 16_384;

    public static void Write(
        PooledBuffer output, FrameType type, FrameFlags flags, int stream, ReadOnlySpan<byte> payload)
    {
        WriteHeader(output, new FrameHeader(payload.Length, type, flags, stream));
        payload.CopyTo(output.GetSpan(payload.Length));
        output.Advance(payload.Length);
    }

    public static void WriteHeader(PooledBuffer output, FrameHeader header)
    {
        header.Write(output.GetSpan(FrameHeader.Bytes));
        output.Advance(FrameHeader.Bytes);
    }

    public static void WriteReset(PooledBuffer output, int stream, Http2Error error)
    {
        Span<byte> payload = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(payload, (int)error);
        Write(output, FrameType.ResetStream, FrameFlags.None, stream, payload);
    }

    /// <summary>Begins a response; ends it too if it has nothing but headers.</summary>
    public void WriteHeaders(PooledBuffer output, int stream, int status, HeaderList headers, bool isAll)
    {
        _block.Clear();
        if (!_hasWrittenHeaders)
        {
            _hasWrittenHeaders = true;
            HeaderEncoder.WriteEmptyTable(_block);
        }

        HeaderEncoder.WriteStatus(_block, status);
        HeaderEncoder.Write(_block, headers, encoding);
        WriteBlock(output, stream, isAll);
    }

    public void WriteTrailers(PooledBuffer output, int stream, HeaderList trailers)
    {
        _block.Clear();
        HeaderEncoder.Write(_block, trailers, encoding);
        WriteBlock(output, stream, isLast: true);
    }

    private void WriteBlock(PooledBuffer output, int stream, bool isLast)
    {
        ReadOnlySpan<byte> rest = _block.Written;
        var type = FrameType.Headers;
        FrameFlags flags = isLast ? FrameFlags.EndStream : FrameFlags.None;
        while (rest.Length > PayloadBytesMax)
        {
            Write(output, type, flags, stream, rest[..PayloadBytesMax]);
            rest = rest[PayloadBytesMax..];
            type = FrameType.Continuation;
            flags = FrameFlags.None;
        }

        Write(output, type, flags | FrameFlags.EndHeaders, stream, rest);
    }
}
