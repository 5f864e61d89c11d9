using System.Net.Security;
using Keelson.Rpc.Metrics;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Certificates;
using Keelson.StoreServer.Http;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Serving;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer;

/// <summary>The node's listeners: clients (gRPC and HTTP on one port), HTTP alone, metrics.</summary>
internal sealed class NodeServers : IAsyncDisposable
{
    /// <summary>
    /// How long unary calls may take to finish at a stop. This is longer than in etcd, which intends to let running
    /// requests finish (etcd 3.5, embed/etcd.go, stopServers) but closes client connections as soon as its listener is
    /// closed (3.5.16, embed/serve.go).
    /// </summary>
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);

    /// <summary>etcd: what gRPC itself adds to a request of the largest size (v3rpc/grpc.go).</summary>
    private const int GrpcOverheadBytes = 512 * 1024;

    /// <summary>The approximate memory of an open call or watch.</summary>
    private const int StreamBytes = 16 << 10;

    private readonly List<RpcServer> _servers = [];
    private readonly StoreServerOptions _options;
    private readonly Func<SslServerAuthenticationOptions>? _tls;
    private readonly ConnectionLog _connectionLog;

    private NodeServers(StoreServerOptions options, TransportTls? tls, ILogger logger)
    {
        _options = options;
        _tls = options.ClientTls ?? (tls is null ? null : tls.Accept);
        _connectionLog = new ConnectionLog(logger, TimeProvider.System);
    }

    /// <summary>URLs of the client listeners, with the ports that were chosen.</summary>
    public IReadOnlyList<string> ClientAddresses { get; private set; } = [];

    /// <summary>The maximum size of an encoded request.</summary>
    public static int MessageBytesMax(StoreServerOptions options) =>
        (int)options.RequestBytesMax + GrpcOverheadBytes;

    /// <exception cref="IOException">An address is in use, or there are too few file descriptors.</exception>
    public static async Task<NodeServers> StartAsync(
        StoreServerOptions options, TransportTls? tls, ClientCalls calls, HttpSurface http, ILogger logger)
    {
        var servers = new NodeServers(options, tls, logger);
        try
        {
            if (options.ListenClientUrls.Count > 0)
            {
                await servers.StartClientsAsync(calls, http);
            }

            await servers.StartHttpAsync(options.ListenClientHttpUrls, http);
            await servers.StartHttpAsync(options.ListenMetricsUrls, new MonitoringSurface(http));
        }
        catch
        {
            await servers.DisposeAsync();
            throw;
        }

        foreach ((EndpointUrl url, string address) in options.ListenClientUrls.Zip(servers.ClientAddresses))
        {
            LogClients(logger, url, address);
        }

        foreach (EndpointUrl url in options.ListenMetricsUrls)
        {
            logger.ServingMetrics(url.ToString());
        }

        return servers;
    }

    /// <summary>Accepts nothing new and waits for unary calls, at most five seconds; streams end themselves.</summary>
    public Task StopAsync() => Task.WhenAll(_servers.Select(server => server.StopAsync(DrainTimeout)));

    public async ValueTask DisposeAsync()
    {
        foreach (RpcServer server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    private async Task StartClientsAsync(ClientCalls calls, HttpSurface http)
    {
        RpcServerOptions rpc = Limits(_options.ListenClientUrls) with
        {
            Fallback = _options.ListenClientHttpUrls.Count == 0 ? http : null,
            Observer = calls.Observer,
            Gate = calls.Gate,
            UnsentAnswers = calls.Unsent,
            StreamsPerConnectionMax = StreamsMax(calls.Unsent),
            ConnectionsMax = ClientConnectionsMax(),
        };
        RpcServer server = await StartAsync(rpc, calls.Router);
        string[] groups = [.. _options.ListenClientUrls.Select(ListenerKeyOf).Distinct()];
        ClientAddresses =
        [
            .. _options.ListenClientUrls.Select(url =>
                server.EndPoints[Array.IndexOf(groups, ListenerKeyOf(url))] is System.Net.IPEndPoint ip
                    ? $"{url.Scheme}://{ip}"
                    : url.ToString()),
        ];
    }

    private async Task StartHttpAsync(IReadOnlyList<EndpointUrl> urls, IHttpFallback http)
    {
        if (urls.Count > 0)
        {
            RpcServerOptions rpc = Limits(urls) with
            {
                Fallback = http,
                ConnectionsMax = DescriptorBudget.HttpConnectionsMax,
                MakesRoom = true,
            };
            await StartAsync(rpc, new Router());
        }
    }

    private async Task<RpcServer> StartAsync(RpcServerOptions rpc, Router router)
    {
        var server = new RpcServer(rpc, router);
        _servers.Add(server);
        await server.StartAsync();
        return server;
    }

    private RpcServerOptions Limits(IReadOnlyList<EndpointUrl> urls) => new()
    {
        Listen = [.. urls.GroupBy(ListenerKeyOf).Select(ToAddress)],
        ReceiveMessageBytesMax = MessageBytesMax(_options),
        KeepAliveInterval = ZeroAsInfinite(_options.KeepAliveInterval),
        KeepAliveTimeout = ZeroAsInfinite(_options.KeepAliveTimeout),
        ConnectionObserver = _connectionLog,
    };

    /// <summary>One client's calls and watches must fit into the memory budget for responses.</summary>
    private int StreamsMax(AdmissionGate responses) =>
        (int)Math.Min(_options.ConcurrentStreamsMax, Math.Min(responses.Capacity / StreamBytes, 1 << 20));

    private int ClientConnectionsMax()
    {
        int httpServers = (_options.ListenClientHttpUrls.Count > 0 ? 1 : 0)
            + (_options.ListenMetricsUrls.Count > 0 ? 1 : 0);
        long open = ProcessFiles.AreKnown ? ProcessFiles.CountOpen() : 0;
        return DescriptorBudget.OfThisProcess().ClientConnectionsMax(open, httpServers);
    }

    private static TimeSpan ZeroAsInfinite(TimeSpan duration) =>
        duration == TimeSpan.Zero ? TimeSpan.MaxValue : duration;

    /// <summary>
    /// URLs with and without TLS may name the same port, which then serves both (etcd 3.5, embed/serve.go). Port 0
    /// means one port for each.
    /// </summary>
    private static string ListenerKeyOf(EndpointUrl url) =>
        url.IsUnix ? url.Host : url.Port == 0 ? url.ToString() : url.ToIPEndPoint()!.ToString();

    private ListenAddress ToAddress(IEnumerable<EndpointUrl> group)
    {
        EndpointUrl[] urls = [.. group];
        bool isSecured = urls.Any(static url => url.IsTls);
        Func<SslServerAuthenticationOptions>? tls = isSecured ? _tls : null;
        Invariant.Require(isSecured == tls is not null);
        ListenAddress address = urls[0].IsUnix
            ? ListenAddress.Unix(Path.GetFullPath(urls[0].Host), tls)
            : ListenAddress.Tcp(urls[0].ToIPEndPoint()!, tls);
        return address with { AcceptsPlainText = isSecured && urls.Any(static url => !url.IsTls) };
    }

    private static void LogClients(ILogger logger, EndpointUrl url, string address)
    {
        if (url.IsTls)
        {
            logger.ServingSecurely(address);
        }
        else if (!url.IsUnix)
        {
            logger.ServingInsecurely(address);
        }
    }
}
