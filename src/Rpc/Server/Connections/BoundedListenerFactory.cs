using System.Net;
using System.Net.Sockets;
using Keelson.Base.Net;
using Microsoft.AspNetCore.Connections;

namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// Creates listeners that share one limit of connections.
/// </summary>
internal sealed class BoundedListenerFactory : IConnectionListenerFactory, IDisposable
{
    private readonly HttpServerOptions _options;
    private readonly ConnectionGate _gate;
    private readonly BlockPool _blocks;
    private readonly StuckClients _stuck;

    public BoundedListenerFactory(HttpServerOptions options, ConnectionGate gate)
    {
        _options = options;
        _gate = gate;
        _stuck = new StuckClients(options, gate);
        _blocks = new BlockPool(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, options.UnsentAnswers);
    }

    public ValueTask<IConnectionListener> BindAsync(
        EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        (Socket socket, Action close) = Bind(endpoint);
        return ValueTask.FromResult<IConnectionListener>(
            new BoundedListener(
                token => AcceptAsync(socket, token),
                close,
                _gate,
                Failed,
                _options.Time)
            {
                EndPoint = Listeners.NameOf(socket, endpoint),
            });
    }

    public void Dispose()
    {
        _stuck.Dispose();
        _blocks.Dispose();
    }

    private (Socket Socket, Action Close) Bind(EndPoint endpoint)
    {
        try
        {
            if (endpoint is UnixDomainSocketEndPoint path)
            {
                return UnixSocket.Listen(path);
            }

            Socket socket = Listeners.Open(endpoint, _options.Listen.Select(static each => each.Address));
            return (socket, socket.Dispose);
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            // Kestrel turns this exception into an IOException with the address.
            throw new AddressInUseException(exception.Message, exception);
        }
        catch (SocketException exception)
        {
            throw new IOException($"cannot listen on {endpoint}: {ReasonOf(exception, endpoint)}", exception);
        }
    }

    private static string ReasonOf(SocketException exception, EndPoint endpoint) => exception.SocketErrorCode switch
    {
        SocketError.AddressNotAvailable when endpoint is UnixDomainSocketEndPoint => "there is no such directory",
        SocketError.AddressNotAvailable => "this machine does not have the address",
        _ => exception.Message,
    };

    private async ValueTask<ConnectionContext> AcceptAsync(Socket listening, CancellationToken cancellationToken)
    {
        Socket socket = await listening.AcceptAsync(cancellationToken);
        try
        {
            var memory = new ConnectionMemory(_blocks, _options.ConnectionObserver, _stuck);
            if (socket.LocalEndPoint is IPEndPoint)
            {
                socket.NoDelay = true;
                KeepAlive.Enable(socket);
            }

            return memory.Connection = new SocketConnection(socket, memory);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private void Failed(SocketException exception) => _options.ConnectionObserver?.AcceptFailed(exception);
}
