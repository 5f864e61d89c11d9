using System.Text;
using System.Text.Json.Nodes;
using Keelson.Base.Net;
using Keelson.Base.Tasks;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Keelson.Rpc.Certificates;
using Keelson.Rpc.Metrics;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Http;
using Microsoft.AspNetCore.Http;

namespace Keelson.EtcdServer.Proxies;

/// <summary>A proxy's HTTP: health and metrics of the members, and below /proxy its own.</summary>
internal sealed class ProxyPages(Upstream upstream, PrometheusExporter metrics, EtcdChannelOptions members)
    : IHttpFallback
{
    public Task HandleAsync(HttpContext context) => context.Request.Path.Value switch
    {
        "/health" or "/proxy/health" => WriteHealthAsync(context),
        "/metrics" => PassMetricsAsync(context),
        "/proxy/metrics" => HttpResponseWriter.WriteAsync(
            context, PrometheusExporter.ContentType, Encoding.UTF8.GetBytes(metrics.Render())),
        _ => HttpResponseWriter.WriteTextAsync(context, StatusCodes.Status404NotFound, "404 page not found\n"),
    };

    /// <summary>A member that demands authentication counts as healthy too.</summary>
    private async Task WriteHealthAsync(HttpContext context)
    {
        RpcResult<RangeReply> read = await upstream.Client.RangeAsync(
            new RangeCommand(KeyBounds.Single("health"u8.ToArray())), context.RequestAborted);
        read.Value?.Dispose();
        bool isHealthy =
            read.IsOK || read.Status == EtcdErrors.PermissionDenied || read.Status == EtcdErrors.UserNameIsEmpty;
        var body = new JsonObject
        {
            ["health"] = isHealthy ? "true" : "false",
            ["reason"] = isHealthy ? "" : $"GET ERROR:{read.Status.Message}",
        };
        context.Response.StatusCode = isHealthy ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        await HttpResponseWriter.WriteAsync(context, "application/json", Encoding.UTF8.GetBytes(body.ToJsonString()));
    }

    /// <summary>Passes on the metrics of the first member that responds.</summary>
    private async Task PassMetricsAsync(HttpContext context)
    {
        using var client = new HttpClient(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            SslOptions = members.TlsPerConnection?.Invoke() ?? ClientTls.CreateDefault(),
        }.DialDirectlyFirst());
        client.Timeout = members.ConnectTimeout;
        string error = "none has an address for HTTP";
        foreach (Uri member in upstream.Endpoints.Where(static url => url.Scheme is "http" or "https"))
        {
            try
            {
                byte[] text = await client.GetByteArrayAsync(new Uri(member, "/metrics"), context.RequestAborted);
                await HttpResponseWriter.WriteAsync(context, PrometheusExporter.ContentType, text);
                return;
            }
            catch (Exception exception) when (exception is HttpRequestException or TaskCanceledException)
            {
                error = exception.Explain();
            }
        }

        await HttpResponseWriter.WriteTextAsync(
            context, StatusCodes.Status502BadGateway, $"no member responded: {error}\n");
    }
}
