using System.Net;
using System.Net.Sockets;
using Keelson.Base;
using Keelson.Network.Services;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>Relays the connections that arrive at one address to another.</summary>
internal sealed class TcpRelay : IAsyncDisposable
{
    /// <summary>Further clients wait in the kernel's queue.</summary>
    private const int ConnectionsMax = 2048;

    private const int BufferBytes = 16 << 10;
    private const int KeepAliveSeconds = 60;

    private readonly Socket _listener;
    private readonly IPEndPoint _target;
    private readonly SemaphoreSlim _free = new(ConnectionsMax);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _accepting;

    /// <exception cref="SocketException">The address is in use.</exception>
    public TcpRelay(Relay relay, TimeProvider time)
    {
        _target = relay.Target;
        _listener = new Socket(relay.Listen.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            _listener.Bind(relay.Listen);
            _listener.Listen();
        }
        catch
        {
            _listener.Dispose();
            throw;
        }

        _accepting = AcceptAsync(time);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        for (int taken = 0; taken < ConnectionsMax; taken++)
        {
            await _free.WaitAsync();
        }

        _free.Dispose();
        _stop.Dispose();
    }

    /// <summary>The end of what one side sends is passed on, and the other side may still answer.</summary>
    private static async Task CopyAsync(Socket from, Socket to, CancellationTokenSource linked)
    {
        try
        {
            await using var source = new NetworkStream(from);
            await using var sink = new NetworkStream(to);
            await source.CopyToAsync(sink, BufferBytes, linked.Token);
            to.Shutdown(SocketShutdown.Send);
        }
        catch (Exception exception) when (exception is IOException or SocketException or OperationCanceledException)
        {
            await linked.CancelAsync();
        }
    }

    private async Task AcceptAsync(TimeProvider time)
    {
        while (!_stop.IsCancellationRequested)
        {
            bool isTaken = false;
            try
            {
                await _free.WaitAsync(_stop.Token);
                isTaken = true;
                _ = RelayAsync(await _listener.AcceptAsync(_stop.Token));
            }
            catch (Exception exception) when (exception is SocketException or OperationCanceledException)
            {
                _ = isTaken ? _free.Release() : 0;
                // No descriptor is free, for example.
                await Task.Delay(_stop.IsCancellationRequested ? TimeSpan.Zero : RetryDelays.AfterFailedAccept, time);
            }
        }
    }

    private async Task RelayAsync(Socket client)
    {
        try
        {
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
            using var server = new Socket(_target.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            foreach (Socket socket in (Socket[])[client, server])
            {
                // A removed pod does not close its connections.
                socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
                socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
                socket.NoDelay = true;
            }

            await server.ConnectAsync(_target, linked.Token);
            await Task.WhenAll(CopyAsync(client, server, linked), CopyAsync(server, client, linked));
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            // The client learns of it when its connection is closed.
        }
        finally
        {
            client.Dispose();
            _free.Release();
        }
    }
}
