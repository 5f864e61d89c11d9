using System.Net;
using System.Net.Sockets;

namespace Keelson.NodeAgent.Tests.Tunnels;

/// <summary>A load balancer whose connections can fall silent and stay open, as when the server loses power.</summary>
internal sealed class FreezingLink : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<Socket> _sockets = [];
    private volatile Era _era;

    public FreezingLink(IPEndPoint server)
    {
        _era = new Era(server);
        _listener.Start();
        _ = AcceptAsync();
    }

    public IPEndPoint EndPoint => (IPEndPoint)_listener.LocalEndpoint;

    /// <summary>The present connections pass nothing more, and new ones go to the server.</summary>
    public void FreezeAndTurnTo(IPEndPoint server) => _era = new Era(server);

    public void Dispose()
    {
        _listener.Dispose();
        lock (_sockets)
        {
            _sockets.ForEach(static socket => socket.Dispose());
        }
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            Socket client = await _listener.AcceptSocketAsync();
            var server = new Socket(SocketType.Stream, ProtocolType.Tcp);
            lock (_sockets)
            {
                _sockets.AddRange([client, server]);
            }

            Era era = _era;
            await server.ConnectAsync(era.Server);
            _ = Task.WhenAll(CopyAsync(client, server, era), CopyAsync(server, client, era));
        }
    }

    private async Task CopyAsync(Socket from, Socket to, Era era)
    {
        byte[] block = new byte[16 << 10];
        for (int count; (count = await from.ReceiveAsync(block)) > 0 && ReferenceEquals(era, _era);)
        {
            await to.SendAsync(block.AsMemory(0, count));
        }
    }

    private sealed record Era(IPEndPoint Server);
}
