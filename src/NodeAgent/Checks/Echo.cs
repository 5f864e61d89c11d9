using System.Net;
using System.Net.Sockets;
using Keelson.Base.Tasks;

namespace Keelson.NodeAgent.Checks;

/// <summary>Sends back what the <see cref="PodCalls"/> of other nodes send, until it is cancelled.</summary>
internal static class Echo
{
    /// <summary>The port "echo". It is free, since each echo has a network of its own.</summary>
    public const int Port = 7;

    /// <summary>More than one packet of any MTU, and little for a slow line.</summary>
    public const int StreamBytes = 16 << 10;

    /// <param name="listener">Is disposed of at the end.</param>
    public static async Task ServeStreamsAsync(Socket listener, CancellationToken stop)
    {
        using Socket owned = listener;
        while (true)
        {
            // The other side reports an exchange that fails.
            _ = ReplyAsync(await listener.AcceptAsync(stop), stop).IgnoreFailure();
        }
    }

    /// <summary>A datagram is one byte, so that nobody can use this to amplify traffic.</summary>
    /// <param name="socket">Is disposed of at the end.</param>
    public static async Task ServeDatagramsAsync(Socket socket, CancellationToken stop)
    {
        using Socket owned = socket;
        byte[] datagram = new byte[1];
        var anyone = new IPEndPoint(((IPEndPoint)socket.LocalEndPoint!).Address, 0);
        while (true)
        {
            SocketReceiveFromResult received = await socket.ReceiveFromAsync(datagram, anyone, stop);
            // The other side reports a datagram that is lost.
            await socket.SendToAsync(datagram.AsMemory(), received.RemoteEndPoint, stop).AsTask().IgnoreFailure();
        }
    }

    private static async Task ReplyAsync(Socket connection, CancellationToken stop)
    {
        await using var stream = new NetworkStream(connection, ownsSocket: true);
        byte[] bytes = new byte[StreamBytes];
        await stream.ReadExactlyAsync(bytes, stop);
        await stream.WriteAsync(bytes, stop);
    }
}
