using System.Net.Sockets;
using Keelson.Base.Codec;
using Keelson.Base.Tasks;

namespace Keelson.Rpc.Tunnels;

/// <summary>Serves a stream that the other end has opened: connects its target, and passes bytes both ways.</summary>
internal static class TunnelRelay
{
    /// <summary>How long a target may take to read what was sent before its stream was closed.</summary>
    private static readonly TimeSpan DrainMax = TimeSpan.FromSeconds(10);

    public static async Task RunAsync(TunnelStream stream, TunnelTarget? target, TunnelConnector connect)
    {
        await using (stream)
        {
            await using Stream? connection = await ConnectAsync(stream, target, connect);
            if (connection is not null)
            {
                await stream.AcceptAsync();
                await PassAsync(stream, connection);
            }
        }
    }

    private static async Task PassAsync(TunnelStream stream, Stream connection)
    {
        using var ending = new CancellationTokenSource();
        Task outward = CopyAsync(stream, connection, ending.Token);
        Task inward = CopyAsync(connection, stream, ending.Token);
        // A target may close without reading all. What it wrote before is still passed on.
        await Task.WhenAny(inward, stream.Ended);
        if (stream.Ended.IsCompleted)
        {
            // Nobody is left who could be told of a failure.
            await outward.WaitAsync(DrainMax).IgnoreFailure();
        }
        else if (!inward.IsCompletedSuccessfully)
        {
            stream.Reset();
        }

        await ending.CancelAsync();
        // The copies end by this cancellation, or have failed in a way that the stream's end has shown.
        await Task.WhenAll(outward, inward).IgnoreFailure();
    }

    /// <summary>Null if the stream was refused.</summary>
    private static async Task<Stream?> ConnectAsync(TunnelStream stream, TunnelTarget? target, TunnelConnector connect)
    {
        if (target is null)
        {
            stream.Refuse(new(TunnelRefusal.NotOwn, "the target is of an unknown kind"));
            return null;
        }

        using var abandoned = new CancellationTokenSource();
        try
        {
            Task<Stream> connecting = connect(target, abandoned.Token);
            if (await Task.WhenAny(connecting, stream.Ended) != connecting)
            {
                await abandoned.CancelAsync();
            }

            return await connecting;
        }
        catch (Exception exception)
        {
            bool isClosed = exception is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
            stream.Refuse(exception as TunnelRefusedException
                ?? new(isClosed ? TunnelRefusal.PortClosed : TunnelRefusal.Failed, exception.Message));
            return null;
        }
    }

    /// <summary>An empty read waits for data, so that an idle stream holds no buffer.</summary>
    private static async Task CopyAsync(Stream source, Stream destination, CancellationToken cancellation)
    {
        for (int count = -1; count != 0;)
        {
            _ = await source.ReadAsync(Memory<byte>.Empty, cancellation);
            byte[] block = BytePool.Rent(TunnelFrame.PayloadBytesMax);
            count = await source.ReadAsync(block.AsMemory(0, TunnelFrame.PayloadBytesMax), cancellation);
            await destination.WriteAsync(block.AsMemory(0, count), cancellation);
            BytePool.Return(block);
        }
    }
}
