using System.Net;
using System.Net.Sockets;
using Keelson.StoreServer.Logging;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Proxies;

/// <summary>
/// Passes each connection on to one of the members, so that clients need one address only. It does not look at the
/// bytes: TLS ends at the member.
/// </summary>
public sealed class TcpGateway : IAsyncDisposable
{
    private const int ConnectionsMax = 10_000;
    private const int PieceBytes = 16 << 10;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    private readonly CancellationTokenSource _stopping = new();
    private readonly SemaphoreSlim _slots = new(ConnectionsMax);
    private readonly TcpListener _listener;
    private volatile TargetSelector _selector;
    private readonly TimeSpan _retryDelay;
    private readonly ILogger _logger;
    private Task _accepting = Task.CompletedTask;

    private TcpGateway(IPEndPoint listen, IReadOnlyList<ProxyTarget> targets, TimeSpan retryDelay, ILogger logger)
    {
        _listener = new TcpListener(listen);
        _selector = new TargetSelector(targets, retryDelay, TimeProvider.System);
        _retryDelay = retryDelay;
        _logger = logger;
    }

    /// <summary>With the port that was chosen.</summary>
    public IPEndPoint EndPoint => (IPEndPoint)_listener.LocalEndpoint;

    /// <param name="listen">Where clients connect.</param>
    /// <param name="targets">The members.</param>
    /// <param name="retryDelay">How long an unreachable target is skipped.</param>
    /// <param name="logger">Logs unreachable targets.</param>
    /// <exception cref="IOException">The address cannot be listened on, or is among the targets.</exception>
    public static async Task<TcpGateway> StartAsync(
        IPEndPoint listen, IReadOnlyList<ProxyTarget> targets, TimeSpan retryDelay, ILogger logger)
    {
        await OwnAddress.RefuseAsync(listen, targets.Select(static target => target.Url));
        var gateway = new TcpGateway(listen, targets, retryDelay, logger);
        try
        {
            gateway._listener.Start();
        }
        catch (SocketException exception)
        {
            await gateway.DisposeAsync();
            throw new IOException(
                $"cannot listen on {listen}: {exception.Message}; choose another --listen-addr", exception);
        }

        gateway._accepting = gateway.AcceptAsync(gateway._stopping.Token);
        logger.ProxyReady($"{gateway.EndPoint}", targets.Select(static target => target.Url.Authority));
        return gateway;
    }

    /// <summary>Sends new connections to other targets; existing ones continue.</summary>
    /// <exception cref="IOException">The gateway is among them.</exception>
    public async Task RetargetAsync(IReadOnlyList<ProxyTarget> targets)
    {
        await OwnAddress.RefuseAsync(EndPoint, targets.Select(static target => target.Url));
        _selector = new TargetSelector(targets, _retryDelay, TimeProvider.System);
    }

    /// <summary>Closes all connections.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        for (int slot = 0; slot < ConnectionsMax; slot++)
        {
            await _slots.WaitAsync();
        }

        _slots.Dispose();
        _stopping.Dispose();
    }

    private async Task AcceptAsync(CancellationToken stopping)
    {
        while (true)
        {
            await _slots.WaitAsync(stopping);
            try
            {
                _ = ServeAsync(await _listener.AcceptSocketAsync(stopping), stopping);
            }
            catch (Exception exception) when (exception is SocketException or OperationCanceledException)
            {
                _slots.Release();
                stopping.ThrowIfCancellationRequested();
                // Without file descriptors accept fails at once, again and again.
                _logger.AcceptFailed(exception.Message);
                await Task.Delay(RetryDelays.AfterFailedAccept, stopping);
            }
        }
    }

    private async Task ServeAsync(Socket client, CancellationToken stopping)
    {
        try
        {
            using Socket? member = await ConnectAsync(stopping);
            if (member is not null)
            {
                using var broken = CancellationTokenSource.CreateLinkedTokenSource(stopping);
                await Task.WhenAll(CopyAsync(client, member, broken), CopyAsync(member, client, broken));
            }
        }
        finally
        {
            client.Dispose();
            _slots.Release();
        }
    }

    private async Task<Socket?> ConnectAsync(CancellationToken stopping)
    {
        foreach (ProxyTarget target in _selector.Order().TakeWhile(_ => !stopping.IsCancellationRequested))
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            timeout.CancelAfter(ConnectTimeout);
            Socket? socket = null;
            try
            {
                socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(target.Url.IdnHost, target.Url.Port, timeout.Token);
                _selector.NoteReached(target);
                return socket;
            }
            catch (Exception exception) when (exception is SocketException or OperationCanceledException)
            {
                socket?.Dispose();
                _selector.NoteFailed(target);
                _logger.Deactivated(target.Url.Authority, _retryDelay, exception.Message);
            }
        }

        return null;
    }

    /// <summary>A half-close is passed on and the other direction continues; an error ends both.</summary>
    private static async Task CopyAsync(Socket from, Socket to, CancellationTokenSource broken)
    {
        var piece = new byte[PieceBytes];
        try
        {
            to.NoDelay = true;
            to.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            await using var output = new NetworkStream(to);
            for (int length; (length = await from.ReceiveAsync(piece, broken.Token)) > 0;)
            {
                await output.WriteAsync(piece.AsMemory(0, length), broken.Token);
            }

            to.Shutdown(SocketShutdown.Send);
        }
        catch (Exception exception) when (exception is SocketException or IOException or OperationCanceledException)
        {
            await broken.CancelAsync();
        }
    }
}
