using System.Net;
using System.Net.Sockets;
using Keelson.Base.Net;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Logging;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Proxies;

/// <summary>
/// Passes each connection on to one of the members, so that clients need one address only. It does not look at the
/// bytes: TLS ends at the member.
/// </summary>
public sealed class TcpGateway : IAsyncDisposable
{
    private const int ConnectionsMax = 10_000;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    private readonly TcpForwarder _forwarder;
    private volatile TargetSelector _selector;
    private readonly TimeSpan _retryDelay;
    private readonly ILogger _logger;

    private TcpGateway(IPEndPoint listen, IReadOnlyList<ProxyTarget> targets, TimeSpan retryDelay, ILogger logger)
    {
        _selector = new TargetSelector(targets, retryDelay, TimeProvider.System);
        _retryDelay = retryDelay;
        _logger = logger;
        _forwarder = new TcpForwarder(
            listen, ConnectionsMax, (_, stopping) => ConnectAsync(stopping), TimeProvider.System, logger.AcceptFailed);
    }

    /// <summary>With the port that was chosen.</summary>
    public IPEndPoint EndPoint => _forwarder.EndPoint;

    /// <param name="retryDelay">How long an unreachable target is skipped.</param>
    /// <exception cref="IOException">The address cannot be listened on, or is among the targets.</exception>
    public static async Task<TcpGateway> StartAsync(
        IPEndPoint listen, IReadOnlyList<ProxyTarget> targets, TimeSpan retryDelay, ILogger logger)
    {
        await ProxyLoopGuard.RefuseAsync(listen, targets.Select(static target => target.Url));
        try
        {
            var gateway = new TcpGateway(listen, targets, retryDelay, logger);
            logger.ProxyReady($"{gateway.EndPoint}", targets.Select(static target => target.Url.Authority));
            return gateway;
        }
        catch (SocketException exception)
        {
            throw new IOException(
                $"cannot listen on {listen}: {exception.Message}; choose another --listen-addr", exception);
        }
    }

    /// <summary>Sends new connections to other targets; existing ones continue.</summary>
    /// <exception cref="IOException">The gateway is among them.</exception>
    public async Task RetargetAsync(IReadOnlyList<ProxyTarget> targets)
    {
        await ProxyLoopGuard.RefuseAsync(EndPoint, targets.Select(static target => target.Url));
        _selector = new TargetSelector(targets, _retryDelay, TimeProvider.System);
    }

    /// <summary>Closes all connections.</summary>
    public ValueTask DisposeAsync() => _forwarder.DisposeAsync();

    private async Task<Socket?> ConnectAsync(CancellationToken stopping)
    {
        foreach (ProxyTarget target in _selector.Order().TakeWhile(_ => !stopping.IsCancellationRequested))
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            timeout.CancelAfter(ConnectTimeout);
            try
            {
                var member = new DnsEndPoint(target.Url.IdnHost, target.Url.Port);
                Socket socket = await TcpDialer.ConnectAsync(member, timeout.Token);
                _selector.NoteReached(target);
                return socket;
            }
            catch (Exception exception) when (exception is SocketException or OperationCanceledException)
            {
                _selector.NoteFailed(target);
                _logger.Deactivated(target.Url.Authority, _retryDelay, exception.Message);
            }
        }

        return null;
    }
}
