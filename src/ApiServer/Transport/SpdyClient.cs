using System.Buffers.Binary;
using System.Text;
using System.Threading.Channels;

namespace Keelson.ApiServer.Transport;

/// <summary>
/// The client's side of SPDY/3.1, as far as container runtimes speak it (github.com/moby/spdystream): without flow
/// control, and without headers in replies that would have to be read. One task reads, any may write.
/// </summary>
internal sealed class SpdyClient(Stream connection)
{
    private const int HeadBytes = 8;
    private const int BlockBytes = 32 * 1024;

    /// <summary>The control bit and the version. Data frames begin with their stream id instead.</summary>
    private const uint Control = 0x8003_0000;

    private const uint Open = Control | 1;
    private const uint Reply = Control | 2;
    private const uint Reset = Control | 3;
    private const uint Ping = Control | 6;
    private const int LastFlag = 1 << 24;

    /// <summary>An async lock: the channel is full while a frame is written.</summary>
    private readonly Channel<bool> _writeLock = Channel.CreateBounded<bool>(1);

    private readonly byte[] _block = new byte[BlockBytes];
    private int _nextStream = 1;
    private uint _kind;
    private int _unread;
    private bool _isLast;

    /// <summary>Headers are one zlib stream. It begins with the checksum of the protocol's dictionary.</summary>
    private static ReadOnlySpan<byte> ZlibStart => [0x78, 0xBB, 0xE3, 0xC6, 0xA7, 0xC2];

    /// <summary>An empty block, without which the reader's decompressor waits for more.</summary>
    private static ReadOnlySpan<byte> ZlibFlush => [0, 0, 0, 0xFF, 0xFF];

    /// <summary>Opens a stream with one header. Not to be called while anything else is read or written.</summary>
    /// <returns>The stream's id. Data that is sent before the server has replied may get lost.</returns>
    public async Task<int> OpenAsync(string name, string value, CancellationToken cancellation)
    {
        int stream = _nextStream;
        _nextStream += 2;
        byte[] headers = [.. Number(1), .. Text(name), .. Text(value)];
        // No associated stream, no priority, no slot.
        byte[] body =
            [.. Number(stream), .. new byte[6], .. stream == 1 ? ZlibStart : [], .. Stored(headers), .. ZlibFlush];
        await WriteAsync(Open, 0, body, cancellation);
        return stream;
    }

    public Task SendAsync(int stream, ReadOnlyMemory<byte> data, CancellationToken cancellation) =>
        WriteAsync((uint)stream, 0, data, cancellation);

    /// <summary>Says that this side sends nothing more in the stream.</summary>
    public Task EndAsync(int stream, CancellationToken cancellation) =>
        WriteAsync((uint)stream, LastFlag, default, cancellation);

    /// <summary>Large frames come in pieces. Null when the connection has ended.</summary>
    public async Task<SpdyFrame?> ReadAsync(CancellationToken cancellation)
    {
        while (_unread > 0 || await ReadHeadAsync(cancellation))
        {
            Memory<byte> piece = _block.AsMemory(0, Math.Min(_unread, BlockBytes));
            await connection.ReadExactlyAsync(piece, cancellation);
            _unread -= piece.Length;
            if (_kind <= int.MaxValue)
            {
                return new SpdyFrame((int)_kind, piece, _isLast && _unread == 0);
            }

            (uint kind, _kind) = (_kind, Control);
            if (kind is Reply or Reset && piece.Length >= sizeof(int))
            {
                int stream = BinaryPrimitives.ReadInt32BigEndian(piece.Span);
                return new SpdyFrame(stream, default, _isLast || kind == Reset);
            }

            if (kind == Ping)
            {
                await WriteAsync(Ping, 0, piece, cancellation);
            }
        }

        return null;
    }

    private static byte[] Number(int value)
    {
        byte[] bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return bytes;
    }

    private static byte[] Text(string text) => [.. Number(text.Length), .. Encoding.ASCII.GetBytes(text)];

    /// <summary>A deflate block without compression, which needs no dictionary (RFC 1951, section 3.2.4).</summary>
    private static byte[] Stored(byte[] bytes)
    {
        byte[] block = [0, 0, 0, 0, 0, .. bytes];
        BinaryPrimitives.WriteUInt16LittleEndian(block.AsSpan(1), (ushort)bytes.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(block.AsSpan(3), (ushort)(ushort.MaxValue - bytes.Length));
        return block;
    }

    private async Task<bool> ReadHeadAsync(CancellationToken cancellation)
    {
        Memory<byte> head = _block.AsMemory(0, HeadBytes);
        if (await connection.ReadAtLeastAsync(head, HeadBytes, throwOnEndOfStream: false, cancellation) < HeadBytes)
        {
            return false;
        }

        _kind = BinaryPrimitives.ReadUInt32BigEndian(_block);
        int flagsAndLength = BinaryPrimitives.ReadInt32BigEndian(_block.AsSpan(sizeof(int)));
        _isLast = (flagsAndLength & LastFlag) != 0;
        _unread = flagsAndLength & (LastFlag - 1);
        return true;
    }

    private async Task WriteAsync(uint kind, int flags, ReadOnlyMemory<byte> body, CancellationToken cancellation)
    {
        byte[] frame = [.. Number(unchecked((int)kind)), .. Number(flags | body.Length), .. body.Span];
        await _writeLock.Writer.WriteAsync(true, cancellation);
        try
        {
            await connection.WriteAsync(frame, cancellation);
            await connection.FlushAsync(cancellation);
        }
        finally
        {
            _writeLock.Reader.TryRead(out _);
        }
    }
}
