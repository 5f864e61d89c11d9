using System.Net;
using System.Net.Sockets;

namespace Keelson.Compatibility.Processes;

/// <summary>A proxy to a server that a test can interrupt: open and new connections are reset.</summary>
internal sealed class BreakableLink : IDisposable
{
    private readonly IPEndPoint _server;
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<Socket> _open = [];
    private readonly Lock _lock = new();
    private bool _isBroken;

    public BreakableLink(IPEndPoint server)
    {
        _server = server;
        _listener.Start();
        EndPoint = (IPEndPoint)_listener.LocalEndpoint;
        _ = AcceptAsync();
    }

    /// <summary>The proxy's address.</summary>
    public IPEndPoint EndPoint { get; }

    /// <summary>Connections that were reset.</summary>
    public int Broken { get; private set; }

    public void Break()
    {
        lock (_lock)
        {
            _isBroken = true;
            Broken += _open.Count / 2;
            _open.ForEach(Reset);
            _open.Clear();
        }
    }

    public void Repair()
    {
        lock (_lock)
        {
            _isBroken = false;
        }
    }

    public void Dispose()
    {
        _listener.Dispose();
        Break();
    }

    private static void Reset(Socket socket)
    {
        socket.LingerState = new LingerOption(enable: true, seconds: 0);
        socket.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                Socket client = await _listener.AcceptSocketAsync();
                var server = new Socket(SocketType.Stream, ProtocolType.Tcp);
                await server.ConnectAsync(_server);
                if (!TryKeep(client, server))
                {
                    Reset(client);
                    Reset(server);
                    continue;
                }

                _ = CopyAsync(client, server);
                _ = CopyAsync(server, client);
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The test has ended.
        }
    }

    private bool TryKeep(Socket client, Socket server)
    {
        lock (_lock)
        {
            if (!_isBroken)
            {
                _open.AddRange([client, server]);
            }

            return !_isBroken;
        }
    }

    private static async Task CopyAsync(Socket source, Socket target)
    {
        try
        {
            await using var from = new NetworkStream(source);
            await using var to = new NetworkStream(target);
            await from.CopyToAsync(to);
            target.Shutdown(SocketShutdown.Send);
        }
        catch (Exception exception) when (exception is IOException or SocketException or ObjectDisposedException)
        {
            // One side has disconnected, or the proxy is interrupted.
        }
    }
}
