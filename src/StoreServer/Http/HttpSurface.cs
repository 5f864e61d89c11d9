using System.Text;
using Keelson.Rpc.Metrics;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Gateway;
using Keelson.StoreServer.KeysV2;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Serving;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Http;

/// <summary>
/// What is served beside gRPC: /version, /metrics, the health checks (etcd 3.5, etcdhttp) and the JSON gateway.
/// </summary>
internal sealed class HttpSurface : IHttpFallback
{
    private readonly PrometheusExporter _metrics;
    private readonly HealthChecks _health;
    private readonly CorsPolicy _browsers;
    private readonly JsonGateway? _gateway;
    private readonly LocalSettings _settings;
    private readonly DebugPages _debug;
    private readonly ClusterMember _cluster;

    /// <param name="metrics">Serves /metrics.</param>
    /// <param name="health">Serves the health checks.</param>
    /// <param name="store">What is served, and which browsers may call.</param>
    /// <param name="gateway">Null if it is switched off.</param>
    /// <param name="logger">Its level can be changed.</param>
    public HttpSurface(
        PrometheusExporter metrics, HealthChecks health, ServedStore store, JsonGateway? gateway, ILogger logger)
    {
        _settings = new LocalSettings(store, logger);
        _debug = new DebugPages(store);
        _cluster = store.Cluster;
        _gateway = gateway;
        _metrics = metrics;
        _health = health;
        _browsers = new CorsPolicy(store.Options);
    }

    /// <summary>etcd's v2 API; null if it is switched off.</summary>
    public V2Service? Keys { get; init; }

    public Task HandleAsync(HttpContext context) =>
        Refuse(context) ?? RespondToBrowser(context) ?? _gateway?.TryHandle(context) ?? Keys?.TryHandle(context)
        ?? _settings.TryHandle(context) ?? _debug.TryHandle(context) ?? WritePageAsync(context);

    /// <summary>Serves only the informational pages, which never read or change data.</summary>
    public Task HandlePageAsync(HttpContext context) =>
        Refuse(context) ?? RespondToBrowser(context) ?? WritePageAsync(context);

    /// <summary>Refuses a host or an origin that is not allowed; null if the request may proceed.</summary>
    private Task? Refuse(HttpContext context) => (_browsers.AdmitOrigin(context), _browsers.AdmitsHost(context)) switch
    {
        (_, false) => HttpResponseWriter.WriteTextAsync(
            context, StatusCodes.Status421MisdirectedRequest, "Host is not allowed\n"),
        (false, _) => HttpResponseWriter.WriteTextAsync(
            context, StatusCodes.Status403Forbidden, "Origin is not allowed: name it in the store's --cors\n"),
        _ => null,
    };

    /// <summary>
    /// Answers a browser's CORS preflight request, which needs only the headers. Some load balancers use OPTIONS as a
    /// health check too.
    /// </summary>
    private static Task? RespondToBrowser(HttpContext context) =>
        HttpMethods.IsOptions(context.Request.Method) ? Task.CompletedTask : null;

    /// <summary>
    /// Metrics answer any method, and the other pages GET and HEAD. etcd refuses HEAD, but some load balancers use it
    /// as a health check.
    /// </summary>
    private Task WritePageAsync(HttpContext context)
    {
        string? path = context.Request.Path.Value;
        if (path == "/metrics")
        {
            return HttpResponseWriter.WriteAsync(
                context, PrometheusExporter.ContentType, Encoding.UTF8.GetBytes(_metrics.Render()));
        }

        Func<Task>? page = path == "/version"
            ? () => HttpResponseWriter.WriteAsync(context, "application/json", Encoding.UTF8.GetBytes(Versions()))
            : _health.Find(context);
        return page is null
            ? HttpResponseWriter.WriteTextAsync(context, StatusCodes.Status404NotFound, "404 page not found\n")
            : HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method) ? page()
            : HttpResponseWriter.WriteNotAllowedAsync(context, HttpMethods.Get);
    }

    private string Versions() =>
        $"{{\"etcdserver\":\"{EtcdVersion.Server}\",\"etcdcluster\":\"{_cluster.ClusterVersion}\","
        + $"\"storage\":\"{_cluster.StorageVersion}\"}}";
}
