using Keelson.Base.Codec;

namespace Keelson.StoreServer.Peers;

/// <summary>
/// One connection that this member has made to another: sends what its queue holds, and a ping at each tick. What comes
/// back are pongs. Ends with an exception, which says why.
/// </summary>
internal sealed class PeerSession(Stream stream, PeerFrameReader reader, PeerSendQueue queue, PeerConnection link)
{
    /// <summary>Small messages are combined into writes of up to this size.</summary>
    private const int BatchBytes = 64 * 1024;

    private int _idleTicks;
    private int _pingDue;
    private long _pinged;
    private long _ponged;

    /// <summary>Called at each tick. False when nothing has been received for too long.</summary>
    public bool Tick()
    {
        Ping();
        return Interlocked.Increment(ref _idleTicks) <= link.Options.IdleTicksMax;
    }

    /// <summary>
    /// Whether the other side has read all that was taken from the queue before a timestamp: it has answered a later
    /// ping. If not, sends one.
    /// </summary>
    public bool Confirm(long timestamp)
    {
        if (Interlocked.Read(ref _ponged) > timestamp)
        {
            return true;
        }

        Ping();
        return false;
    }

    /// <summary>Closes the connection; pending reads and writes fail.</summary>
    public void Abort() => stream.Dispose();

    public Task RunAsync(CancellationToken cancellationToken) =>
        StreamDirections.RunAsync(stream, ReadAsync, WriteAsync, cancellationToken);

    private void Ping()
    {
        Volatile.Write(ref _pingDue, 1);
        queue.Signal();
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        while (await reader.ReadAsync(cancellationToken) is { } frame)
        {
            Volatile.Write(ref _idleTicks, 0);
            if (!frame.TryReadStamp(PeerFrameKind.Pong, out long stamp))
            {
                throw new PeerProtocolException($"{frame.Kind} where only pongs are expected");
            }

            Interlocked.Exchange(ref _ponged, Math.Max(_ponged, stamp));
            if (stamp != 0 && stamp == Interlocked.Read(ref _pinged))
            {
                link.Metrics.RoundTripTook(link.Options.Time.GetElapsedTime(stamp));
            }
        }

        throw new EndOfStreamException("the other side closed the connection");
    }

    private async Task WriteAsync(CancellationToken cancellationToken)
    {
        // One registration serves all waits, which then allocate nothing.
        using CancellationTokenRegistration ending = cancellationToken.Register(queue.Signal);
        while (true)
        {
            await queue.WaitAsync();
            cancellationToken.ThrowIfCancellationRequested();
            if (Interlocked.Exchange(ref _pingDue, 0) != 0)
            {
                await PingAsync(cancellationToken);
            }

            while (queue.TryTake(int.MaxValue, out PeerMessage message))
            {
                await SendAsync(message, cancellationToken);
            }

            link.Drained();
        }
    }

    private async Task PingAsync(CancellationToken cancellationToken)
    {
        long stamp = link.Options.Time.GetTimestamp();
        Interlocked.Exchange(ref _pinged, stamp);
        await stream.WriteAsync(PeerFrame.EncodeStamp(PeerFrameKind.Ping, stamp), cancellationToken);
    }

    // Sends a message, and in the same write the following ones that fit.
    private async Task SendAsync(PeerMessage message, CancellationToken cancellationToken)
    {
        int first = PeerFrameLayout.HeaderBytes + message.Bytes;
        byte[] rented = BytePool.Rent(Math.Max(BatchBytes, first));
        try
        {
            message.Write(rented.AsSpan(0, first));
            int filled = first;
            while (queue.TryTake(BatchBytes - filled - PeerFrameLayout.HeaderBytes, out PeerMessage next))
            {
                int bytes = PeerFrameLayout.HeaderBytes + next.Bytes;
                next.Write(rented.AsSpan(filled, bytes));
                filled += bytes;
            }

            await stream.WriteAsync(rented.AsMemory(0, filled), cancellationToken);
            link.Metrics.Sent(filled);
        }
        finally
        {
            BytePool.Return(rented);
        }
    }
}
