using System.Text;
using Keelson.Rpc.Metrics;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Serving;
using Microsoft.AspNetCore.Http;

namespace Keelson.StoreServer.Http;

/// <summary>
/// What is served beside gRPC: /version, /metrics, the health checks (etcd 3.5, etcdhttp), and an extension's paths.
/// </summary>
internal sealed class HttpSurface(
    PrometheusExporter metrics, HealthChecks health, ServedStore store, INodeExtension? extension) : IHttpFallback
{
    private readonly CorsPolicy _browsers = new(store.Options);
    private readonly ClusterMember _cluster = store.Cluster;

    public Task HandleAsync(HttpContext context) =>
        Refuse(context) ?? RespondToBrowser(context) ?? extension?.TryHandle(context) ?? WritePageAsync(context);

    /// <summary>Serves only the informational pages, which never read or change data.</summary>
    public Task HandlePageAsync(HttpContext context) =>
        Refuse(context) ?? RespondToBrowser(context) ?? WritePageAsync(context);

    /// <summary>Refuses a host or an origin that is not allowed; null if the request may proceed.</summary>
    private Task? Refuse(HttpContext context) => (_browsers.AdmitOrigin(context), _browsers.AdmitsHost(context)) switch
    {
        (_, false) => HttpResponseWriter.WriteTextAsync(
            context,
            StatusCodes.Status421MisdirectedRequest,
            "Host is not allowed: use an advertised name, or name this host in the store's --host-whitelist\n"),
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
                context, PrometheusExporter.ContentType, Encoding.UTF8.GetBytes(metrics.Render()));
        }

        Func<Task>? page = path == "/version"
            ? () => HttpResponseWriter.WriteAsync(context, "application/json", Encoding.UTF8.GetBytes(Versions()))
            : health.Find(context);
        return page is null
            ? HttpResponseWriter.WriteTextAsync(context, StatusCodes.Status404NotFound, "404 page not found\n")
            : HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method) ? page()
            : HttpResponseWriter.WriteNotAllowedAsync(context, HttpMethods.Get);
    }

    private string Versions() =>
        $"{{\"etcdserver\":\"{EtcdVersion.Server}\",\"etcdcluster\":\"{_cluster.ClusterVersion}\","
        + $"\"storage\":\"{_cluster.StorageVersion}\"}}";
}
