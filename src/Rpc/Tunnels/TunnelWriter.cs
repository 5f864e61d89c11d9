using Keelson.Base.Codec;

namespace Keelson.Rpc.Tunnels;

/// <summary>
/// Writes a tunnel's frames in the order in which they come. A stream waits for each of its frames before it sends the
/// next, so streams take turns.
/// </summary>
/// <param name="fail">Ends the tunnel, with the reason.</param>
internal sealed class TunnelWriter(Stream connection, Action<string> fail, CancellationToken ended)
{
    /// <summary>Only a peer that keeps sending without reading can cause more frames than this to wait.</summary>
    private const int WaitingMax = 8 * TunnelSession.StreamsMax;

    private readonly Lock _lock = new();
    private readonly Queue<Outgoing> _waiting = new();
    private bool _isWriting;

    /// <summary>Copies the payload before it returns. The result is false if the tunnel has ended first.</summary>
    public Task<bool> SendAsync(TunnelFrameType type, uint stream, ReadOnlySpan<byte> payload = default)
    {
        var frame = new Outgoing(TunnelFrame.HeaderBytes + payload.Length);
        new TunnelFrame(type, payload.Length, stream).Write(frame.Bytes);
        payload.CopyTo(frame.Bytes.AsSpan(TunnelFrame.HeaderBytes));
        bool wasWriting;
        int count;
        lock (_lock)
        {
            _waiting.Enqueue(frame);
            (count, wasWriting, _isWriting) = (_waiting.Count, _isWriting, true);
        }

        if (!wasWriting)
        {
            _ = DrainAsync();
        }
        else if (count > WaitingMax)
        {
            fail("the other end does not read");
        }

        return frame.Task;
    }

    private async Task DrainAsync()
    {
        while (TakeNext() is { } frame)
        {
            try
            {
                ended.ThrowIfCancellationRequested();
                await connection.WriteAsync(frame.Bytes.AsMemory(0, frame.Length), ended);
                await connection.FlushAsync(ended);
                BytePool.Return(frame.Bytes);
                frame.SetResult(true);
            }
            catch (Exception exception)
            {
                fail(exception.GetBaseException().Message);
                frame.SetResult(false);
            }
        }
    }

    private Outgoing? TakeNext()
    {
        lock (_lock)
        {
            _isWriting = _waiting.TryDequeue(out Outgoing? frame);
            return frame;
        }
    }

    private sealed class Outgoing(int length)
        : TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public byte[] Bytes { get; } = BytePool.Rent(length);

        public int Length => length;
    }
}
