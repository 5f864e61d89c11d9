using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.StoreServer.Http;

/// <summary>
/// What --listen-metrics-urls serve. Readers of metrics and health need no certificate, and so must not reach any data
/// (etcd 3.5, embed/etcd.go: serveMetrics).
/// </summary>
internal sealed class MonitoringSurface(HttpSurface all) : IHttpFallback
{
    public Task HandleAsync(HttpContext context) => all.HandlePageAsync(context);
}
