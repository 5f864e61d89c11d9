using System.Diagnostics.Metrics;
using System.Net;
using System.Text;
using Keelson.Base.Tasks;
using Keelson.Etcd;
using Keelson.EtcdServer.Json;
using Keelson.Rpc.Health;
using Keelson.Rpc.Metrics;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Certificates;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Metrics;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Serving;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Proxies;

/// <summary>Serves etcd's calls by passing them on to the members. It keeps no data.</summary>
public sealed class GrpcProxy : IAsyncDisposable
{
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);

    private readonly Meter _meter = new("Keelson.Proxy");
    private readonly CancellationTokenSource _stopping = new();
    private readonly HealthService _health = new();
    private readonly List<RpcServer> _servers = [];
    private readonly GrpcProxyOptions _options;
    private readonly PrometheusExporter _exporter;
    private readonly Upstream _upstream;
    private readonly ProxyMembers _members;
    private readonly ILogger _logger;
    private Task _background = Task.CompletedTask;

    private GrpcProxy(GrpcProxyOptions options, ILogger logger)
    {
        _options = options;
        _logger = logger;
        _exporter = new PrometheusExporter(_meter);
        _upstream = new Upstream(ResponseTurn.ApplyTo(options.Members));
        _members = new ProxyMembers(_upstream, options, logger);
        ProcessMetrics.AddTo(_meter);
    }

    internal ReadGates Gates { get; } = new(AnswerMemory.OfThisProcess());

    /// <summary>With the port that was chosen.</summary>
    public EndPoint EndPoint => _servers[0].EndPoints[0];

    /// <exception cref="IOException">
    /// An address is in use or belongs to a member, or a certificate is invalid.
    /// </exception>
    public static async Task<GrpcProxy> StartAsync(GrpcProxyOptions options, ILogger logger)
    {
        await ProxyLoopGuard.RefuseAsync(
            options.Serving.ListenClientUrls[0].ToIPEndPoint()!, options.Members.Endpoints);
        var proxy = new GrpcProxy(options, logger);
        try
        {
            await proxy.ServeAsync();
            return proxy;
        }
        catch
        {
            await proxy.DisposeAsync();
            throw;
        }
    }

    /// <summary>Ends streams, and lets other calls finish.</summary>
    public async ValueTask DisposeAsync()
    {
        _health.Stop();
        await _stopping.CancelAsync();
        foreach (RpcServer server in _servers)
        {
            await server.StopAsync(DrainTimeout);
            await server.DisposeAsync();
        }

        // The background work ends by the cancellation.
        await _background.IgnoreFailure();
        _upstream.Dispose();
        _exporter.Dispose();
        _meter.Dispose();
        _stopping.Dispose();
    }

    private async Task ServeAsync()
    {
        StoreServerOptions serving = _options.Serving;
        TransportTls? tls = NodeTls.Load(serving, serving.EffectiveDataDirectory, TimeProvider.System, _logger).Clients;
        Router router = Route();
        var rpc = new RpcServerOptions
        {
            Listen = Addresses(serving.ListenClientUrls),
            Fallback = new ProxyPages(_upstream, _exporter, _options.Members),
            Observer = new CallObserver(_meter, router, serving, _logger),
            ConnectionObserver = new ConnectionLog(_logger, TimeProvider.System),
            ReceiveMessageBytesMax = (int)serving.RequestBytesMax,
            // As received, as an array, with its namespace, and as it is sent to the member.
            MessageCopies = 4,
            UnsentAnswers = Gates.Responses,
            StreamsPerConnectionMax = (int)Math.Min(serving.ConcurrentStreamsMax, 1 << 20),
            KeepAliveInterval = ZeroAsInfinite(serving.KeepAliveInterval),
            KeepAliveTimeout = ZeroAsInfinite(serving.KeepAliveTimeout),
        };
        await StartAsync(rpc, router);
        if (serving.ListenMetricsUrls.Count > 0)
        {
            await StartAsync(rpc with { Listen = Addresses(serving.ListenMetricsUrls), Observer = null }, new Router());
        }

        _background = Task.WhenAll(
            _members.RegisterAsync(_stopping.Token),
            _upstream.FollowMembersAsync(_options.SyncInterval, _logger, _stopping.Token));
        _health.Set("", HealthCheckResponse.Types.ServingStatus.Serving);
        _logger.ProxyReady($"{EndPoint}", _upstream.Endpoints.Select(static url => url.OriginalString));

        ListenAddress[] Addresses(IEnumerable<EndpointUrl> urls) =>
            [.. urls.Select(url => url.IsUnix
                ? ListenAddress.Unix(url.Host, url.IsTls ? tls!.Accept : null)
                : ListenAddress.Tcp(url.ToIPEndPoint()!, url.IsTls ? tls!.Accept : null))];
    }

    private static TimeSpan ZeroAsInfinite(TimeSpan duration) =>
        duration == TimeSpan.Zero ? TimeSpan.MaxValue : duration;

    private async Task StartAsync(RpcServerOptions rpc, Router router)
    {
        var server = new RpcServer(rpc, router);
        _servers.Add(server);
        await server.StartAsync();
    }

    private Router Route()
    {
        var router = new Router();
        var keys = new KeyNamespace(Encoding.UTF8.GetBytes(_options.Namespace));
        var forwarded = new ForwardedCalls(_upstream, keys, _options, _logger, _stopping.Token) { Gates = Gates };
        foreach (string path in ApiSchema.Etcd.Methods)
        {
            string[] names = path[1..].Split('/');
            if (path == WatchFeed.Path)
            {
                router.AddBidiStream(names[0], names[1], new WatchFeeds(_upstream, keys, _meter, _stopping.Token));
            }
            else if (path == ProxyMembers.ListPath && _options.Advertised.Length > 0)
            {
                router.AddUnary(names[0], names[1], new MessageUnaryHandler<MemberListRequest, MemberListResponse>(
                    MemberListRequest.Parser, (call, _) => _members.ListAsync(call)));
            }
            else if (ApiSchema.Etcd.Of(path).IsStream)
            {
                router.AddBidiStream(names[0], names[1], forwarded);
            }
            else
            {
                router.AddUnary(names[0], names[1], forwarded);
            }
        }

        _health.AddTo(router);
        return router;
    }
}
