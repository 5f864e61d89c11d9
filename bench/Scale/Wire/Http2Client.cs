using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace Keelson.Bench.Scale.Wire;

/// <summary>
/// One program's connection, made anew when a request finds it broken. With HttpClient, 200,000 watches would take more
/// of the machine than the server does, above all when each of them throws because the server was killed.
/// </summary>
/// <param name="servers">Any that accepts is used, as behind a load balancer.</param>
internal sealed class Http2Client(
    IReadOnlyList<IPEndPoint> servers, SslClientAuthenticationOptions tls, (string, string)[] headers) : IExchanger
{
    /// <summary>client-go's (transport/cache.go: TLSHandshakeTimeout).</summary>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Unlike real nodes, these share their processors: more at once would time out by their own work.
    /// </summary>
    private static readonly SemaphoreSlim Handshakes = new(256);

    private Http2Link? _link;

    /// <summary>Takes no lock: a link reports responses under its own, and whoever is told may send at once.</summary>
    public void Send(Exchange exchange)
    {
        while (Volatile.Read(ref _link) is var link && link?.TrySend(exchange) != true)
        {
            Http2Link next = new(new HeaderCodec([(":scheme", "https"), (":authority", $"{servers[0]}"), .. headers]));
            if (Interlocked.CompareExchange(ref _link, next, link) == link)
            {
                next.TrySend(exchange);
                _ = next.RunAsync(Task.Run(ConnectAsync));
                return;
            }
        }
    }

    public void Cancel(Exchange exchange) => _link?.Cancel(exchange);

    public void Dispose() => _link?.Close("the run has ended");

    private async Task<Stream> ConnectAsync()
    {
        await Handshakes.WaitAsync();
        SslStream? stream = null;
        try
        {
            using CancellationTokenSource timeout = new(HandshakeTimeout);
            Socket socket = await DialAsync(timeout.Token);
            stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            tls.TargetHost = $"{((IPEndPoint)socket.RemoteEndPoint!).Address}";
            tls.ApplicationProtocols = [SslApplicationProtocol.Http2];
            await stream.AuthenticateAsClientAsync(tls, timeout.Token);
            return Interlocked.Exchange(ref stream, null);
        }
        finally
        {
            Handshakes.Release();
            if (stream is not null)
            {
                await stream.DisposeAsync();
            }
        }
    }

    private async Task<Socket> DialAsync(CancellationToken timeout)
    {
        foreach (IPEndPoint server in servers.Shuffle())
        {
            Socket socket = new(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await socket.ConnectAsync(server, timeout).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (socket.Connected)
            {
                return socket;
            }

            socket.Dispose();
        }

        throw new IOException("no server accepts connections");
    }
}
