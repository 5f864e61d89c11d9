using System.Runtime.CompilerServices;

namespace Keelson.StoreServer.Peers;

/// <summary>
/// Reads frames from a stream. One read may return many small frames. For a large one, memory is allocated only as its
/// bytes arrive, so an announced length alone costs nothing.
/// </summary>
/// <remarks>Each payload is a new array, because consensus keeps slices of it.</remarks>
internal sealed class PeerFrameReader(Stream stream)
{
    private const int BufferBytes = 64 * 1024;
    private const int FirstPieceBytes = 1 << 20;

    private readonly byte[] _buffer = new byte[BufferBytes];
    private int _start;
    private int _end;
    private long _received;
    private int _waiting;

    /// <summary>The largest accepted payload; changed only between frames.</summary>
    public required int PayloadBytesMax { get; set; }

    /// <summary>Bytes that arrived so far; from any thread.</summary>
    public long Received => Interlocked.Read(ref _received);

    /// <summary>Whether the reader waits for bytes at the moment; from any thread.</summary>
    public bool IsWaiting => Volatile.Read(ref _waiting) != 0;

    /// <summary>The next frame; null if the stream ends between frames.</summary>
    /// <exception cref="PeerProtocolException">These bytes are no frame.</exception>
    /// <exception cref="IOException">The connection is lost, or ends inside a frame.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<PeerFrame?> ReadAsync(CancellationToken cancellationToken)
    {
        while (_end - _start < PeerFrameLayout.HeaderBytes)
        {
            _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
            (_start, _end) = (0, _end - _start);
            int read = EndRead(await BeginReadAsync(_buffer.AsMemory(_end), cancellationToken));
            if (read == 0)
            {
                return _end == 0 ? null : throw new EndOfStreamException("the connection ends inside a frame");
            }

            _end += read;
        }

        var header = PeerFrameHeader.Read(
            _buffer.AsSpan(_start, PeerFrameLayout.HeaderBytes), PayloadBytesMax);
        _start += PeerFrameLayout.HeaderBytes;
        return header.Take(await ReadPayloadAsync(header.Length, cancellationToken));
    }

    private async ValueTask<byte[]> ReadPayloadAsync(int length, CancellationToken cancellationToken)
    {
        // Every byte is overwritten before the frame is returned.
        byte[] payload = GC.AllocateUninitializedArray<byte>(Math.Min(length, FirstPieceBytes));
        int filled = Math.Min(_end - _start, payload.Length);
        _buffer.AsSpan(_start, filled).CopyTo(payload);
        _start += filled;
        while (filled < length)
        {
            if (filled == payload.Length)
            {
                Array.Resize(ref payload, (int)Math.Min(length, 2L * payload.Length));
            }

            int read = EndRead(await BeginReadAsync(payload.AsMemory(filled), cancellationToken));
            filled += read > 0 ? read : throw new EndOfStreamException("the connection ends inside a frame");
        }

        return payload;
    }

    private ValueTask<int> BeginReadAsync(Memory<byte> destination, CancellationToken cancellationToken)
    {
        Volatile.Write(ref _waiting, 1);
        return stream.ReadAsync(destination, cancellationToken);
    }

    private int EndRead(int read)
    {
        Volatile.Write(ref _waiting, 0);
        Interlocked.Add(ref _received, read);
        return read;
    }
}
