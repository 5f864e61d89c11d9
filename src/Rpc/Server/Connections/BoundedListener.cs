using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// Accepts connections while their limit allows it. Kestrel's own listener (10.0, SocketConnectionListener) retries
/// immediately after any error. Without a free file descriptor it would do nothing else.
/// </summary>
internal sealed class BoundedListener : IConnectionListener
{
    /// <summary>
    /// After a failed accept, Go's net/http waits for the same time and doubles it (Go 1.22, Server.Serve).
    /// </summary>
    private static readonly ExponentialBackoff Backoff = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromSeconds(1));

    private readonly CancellationTokenSource _unbound = new();
    private readonly Func<CancellationToken, ValueTask<ConnectionContext>> _accept;
    private readonly ConnectionGate _gate;
    private readonly Action<SocketException>? _failed;
    private readonly Action _close;
    private readonly TimeProvider _time;

    /// <param name="accept">Accepts one connection.</param>
    /// <param name="close">Stops listening; called once.</param>
    /// <param name="gate">The limit of connections, which all listeners of a server share.</param>
    /// <param name="failed">Notified of the first of several failures without a connection in between.</param>
    /// <param name="time">The clock for the delays.</param>
    public BoundedListener(
        Func<CancellationToken, ValueTask<ConnectionContext>> accept,
        Action close,
        ConnectionGate gate,
        Action<SocketException>? failed,
        TimeProvider time)
    {
        _accept = accept;
        _close = close;
        _gate = gate;
        _failed = failed;
        _time = time;
    }

    public required EndPoint EndPoint { get; init; }

    /// <summary>Returns null when the listener is closed.</summary>
    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        bool isEntered = false;
        try
        {
            await _gate.EnterAsync(_unbound.Token);
            isEntered = true;
            var connection = new CountedConnection(await AcceptWithRetriesAsync(), _gate);
            _gate.Add(connection);
            isEntered = false;
            return connection;
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException)
        {
            return null;
        }
        finally
        {
            if (isEntered)
            {
                _gate.Leave();
            }
        }
    }

    public async ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        if (!_unbound.IsCancellationRequested)
        {
            await _unbound.CancelAsync();
            _close();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await UnbindAsync();
        _unbound.Dispose();
    }

    private async ValueTask<ConnectionContext> AcceptWithRetriesAsync()
    {
        TimeSpan delay = TimeSpan.Zero;
        while (true)
        {
            try
            {
                return await _accept(_unbound.Token);
            }
            catch (SocketException exception) when (!_unbound.IsCancellationRequested)
            {
                bool isFirst = delay == TimeSpan.Zero;
                delay = Backoff.After(delay);
                // The connection was reset while it waited in the kernel's queue, which needs no delay (accept(2),
                // ECONNABORTED).
                if (exception.SocketErrorCode is SocketError.ConnectionAborted or SocketError.ConnectionReset)
                {
                    continue;
                }

                if (isFirst)
                {
                    _failed?.Invoke(exception);
                }

                await Task.Delay(delay, _time, _unbound.Token);
            }
            catch (ArgumentException) when (OperatingSystem.IsMacOS())
            {
                // macOS accepts a connection that was reset in its queue without an address, which .NET refuses.
            }
            catch (SocketException)
            {
                throw new OperationCanceledException();
            }
        }
    }
}
