using Keelson.Network.Services;
using Microsoft.AspNetCore.Http;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>
/// What load balancers ask a node: whether its proxy works, and whether it has endpoints of a service (kubernetes,
/// pkg/proxy/healthcheck).
/// </summary>
internal sealed class ProxyHealth(TimeProvider time)
{
    /// <summary>How long the rules may lag before the proxy counts as unhealthy.</summary>
    private static readonly TimeSpan LagMax = TimeSpan.FromMinutes(1);

    private volatile State _state = new(null, null, []);
    private volatile bool _isNodeLeaving;

    public IReadOnlySet<int> Ports => _state.Checks.Keys.ToHashSet();

    public DateTimeOffset LastWritten => _state.Written ?? DateTimeOffset.UnixEpoch;

    private bool IsHealthy => _state is { Written: not null } state
        && (state.LagsSince is not { } since || time.GetElapsedTime(since) < LagMax);

    /// <summary>Balancers stop using a node that is about to go.</summary>
    public void Observe(Node? node) => _isNodeLeaving = node?.Metadata.DeletionTimestamp is not null
        || node?.Spec.Taints?.Exists(static taint => taint.Key == "ToBeDeletedByClusterAutoscaler") == true;

    public void BeginWriting() => _state = _state with { LagsSince = _state.LagsSince ?? time.GetTimestamp() };

    /// <param name="checks">The checks of all families: a pod has an address in each, and counts once.</param>
    public void EndWriting(IEnumerable<HealthCheckPort> checks) => _state = new State(
        time.GetUtcNow(),
        null,
        checks.GroupBy(static port => port.Port)
            .ToDictionary(static same => same.Key, static same => same.MaxBy(static port => port.LocalEndpoints)!));

    public Task RespondAsync(HttpContext context) => context.Request.Path.Value switch
    {
        "/healthz" => RespondToProxyAsync(context, IsHealthy && !_isNodeLeaving),
        "/livez" => RespondToProxyAsync(context, IsHealthy),
        _ => WriteAsync(context, StatusCodes.Status404NotFound, "{}"),
    };

    public Task RespondToServiceAsync(HttpContext context, int port)
    {
        HealthCheckPort check = _state.Checks.GetValueOrDefault(port) ?? new HealthCheckPort(port, "", "", 0);
        bool isHealthy = IsHealthy;
        context.Response.Headers["X-Load-Balancing-Endpoint-Weight"] = $"{check.LocalEndpoints}";
        // Names of objects have nothing in them that would need an escape.
        return WriteAsync(context, CodeOf(isHealthy && check.LocalEndpoints > 0), $$"""
            {
              "service": {"namespace": "{{check.Namespace}}", "name": "{{check.Name}}"},
              "localEndpoints": {{check.LocalEndpoints}},
              "serviceProxyHealthy": {{(isHealthy ? "true" : "false")}}
            }
            """);
    }

    private static int CodeOf(bool isHealthy) =>
        isHealthy ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;

    private static Task WriteAsync(HttpContext context, int code, string json)
    {
        context.Response.StatusCode = code;
        context.Response.ContentType = "application/json";
        return context.Response.WriteAsync(json + "\n");
    }

    private Task RespondToProxyAsync(HttpContext context, bool isHealthy) => WriteAsync(context, CodeOf(
        isHealthy), $$"""
        {
          "lastUpdated": "{{LastWritten:O}}",
          "currentTime": "{{time.GetUtcNow():O}}",
          "healthy": {{(isHealthy ? "true" : "false")}}
        }
        """);

    private sealed record State(DateTimeOffset? Written, long? LagsSince, Dictionary<int, HealthCheckPort> Checks);
}
