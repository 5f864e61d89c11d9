using System.Buffers;
using System.Net;
using Keelson.Base.Codec;
using Keelson.Client;
using Keelson.NodeAgent.Checks;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Logs;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Stats;
using Keelson.NodeAgent.Workers;
using Keelson.Objects.Json;
using Keelson.Rpc.Metrics;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.NodeAgent.Serving;

/// <summary>
/// What the API server asks a node for: logs, programs, ports and usage (kubernetes, pkg/kubelet/server/server.go).
/// </summary>
internal sealed class NodeServer : IHttpApplication<HttpContext>, IAsyncDisposable
{
    private static readonly TimeSpan DrainMax = TimeSpan.FromSeconds(1);

    private readonly PodLogs _logs;
    private readonly PodStreams _streams;
    private readonly PodWorkers _workers;
    private readonly UsageMeter _usage;
    private readonly PodMetrics _pods;
    private readonly AgentContext _agent;
    private readonly CallerAuthorization? _access;
    private readonly Func<string, CancellationToken, Task<byte[]?>>? _machine;
    private readonly Func<string, Task<byte[]?>>? _orders;
    private readonly HttpServer _server;

    public NodeServer(AgentContext agent, PodWorkers workers, NodeServerOptions options)
    {
        _streams = new PodStreams(agent, workers);
        _logs = new PodLogs(agent, workers.Find);
        _workers = workers;
        _usage = new UsageMeter(agent, workers);
        _pods = new PodMetrics(agent, workers);
        _agent = agent;
        _access = options.Identify is { } identify ? new CallerAuthorization(agent, identify) : null;
        (_machine, _orders) = (options.RespondAsMachine, options.ObeyMaster);
        _server = new HttpServer(new HttpServerOptions { Listen = [ListenAddress.Tcp(options.Listen, options.Tls)] });
    }

    /// <summary>What is counted rather than read at a scrape; null for nothing.</summary>
    public ComponentMetrics? Metrics { get; init; }

    public required NodeChecks Checks { get; init; }

    /// <summary>Where the server listens, once it has started.</summary>
    public IPEndPoint EndPoint => (IPEndPoint)_server.EndPoints[0];

    /// <exception cref="IOException">The address is in use.</exception>
    public Task StartAsync(CancellationToken cancellation) => _server.StartAsync(this, cancellation);

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }

    public async Task ProcessRequestAsync(HttpContext context)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, _server.Stopping);
        string[] path = (context.Request.Path.Value ?? "").Split('/', StringSplitOptions.RemoveEmptyEntries);
        try
        {
            if (path is ["keelson", .. var rest] && _access?.IsMaster(context) == true)
            {
                await RespondAsMachineAsync(context, string.Join('/', rest), linked.Token);
                return;
            }

            if (_access is not null && await _access.AuthorizeAsync(context, path, linked.Token) is var (refusal, text))
            {
                await FailAsync(context, refusal, text);
                return;
            }

            await (path switch
            {
                ["healthz"] => context.Response.WriteAsync("ok", linked.Token),
                ["pods"] => ListPodsAsync(context, linked.Token),
                ["stats", "summary"] => WriteSummaryAsync(context, linked.Token),
                ["metrics", .. var page] when page is [] or ["resource" or "cadvisor" or "probes" or "slis"] =>
                    WriteMetricsAsync(context, page.FirstOrDefault(), linked.Token),
                ["containerLogs", var ns, var pod, var container] =>
                    CopyLogAsync(context, new PodIdentity(ns, pod, ""), container, linked.Token),
                ["exec" or "attach", _, _, _] or ["portForward", _, _] =>
                    _streams.ConnectAsync(context, path, linked.Token),
                _ => FailAsync(context, StatusCodes.Status404NotFound, "404 page not found\n"),
            });
        }
        catch (LogException exception)
        {
            int code = exception.IsNotFound ? StatusCodes.Status404NotFound : StatusCodes.Status400BadRequest;
            await FailAsync(context, code, exception.Message);
        }
        catch (Exception exception) when (exception is RuntimeException or HttpRequestException or ApiException)
        {
            await FailAsync(context, StatusCodes.Status500InternalServerError, exception.Message);
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException)
        {
            context.Abort();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _server.StopAsync(DrainMax);
        await _server.DisposeAsync();
        _streams.Dispose();
    }

    private static Task FailAsync(HttpContext context, int code, string message)
    {
        context.Response.StatusCode = code;
        return context.Response.WriteAsync(message);
    }

    private async Task RespondAsMachineAsync(HttpContext context, string path, CancellationToken cancellation)
    {
        byte[]? page;
        try
        {
            // The proxy of every API server adds this header, and its client cannot prevent that.
            bool isDirect = !context.Request.Headers.ContainsKey("X-Forwarded-Uri");
            page = isDirect && _orders is not null ? await _orders(path) : null;
            page ??= await Checks.RespondAsync(path, cancellation);
            page ??= _machine is null ? null : await _machine(path, cancellation);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            await FailAsync(context, StatusCodes.Status503ServiceUnavailable, exception.Message);
            return;
        }

        if (page is null)
        {
            await FailAsync(context, StatusCodes.Status404NotFound, "404 page not found\n");
            return;
        }

        await context.Response.Body.WriteAsync(page, cancellation);
    }

    private async Task ListPodsAsync(HttpContext context, CancellationToken cancellation)
    {
        var body = new PooledBuffer();
        body.Write("""{"kind":"PodList","apiVersion":"v1","metadata":{},"items":["""u8);
        foreach ((int index, PodWorker worker) in _workers.List().Index())
        {
            body.Write(index > 0 ? ","u8 : []);
            ObjectJson.Write(new JsonWriter(body), worker.Pod);
        }

        body.Write("]}"u8);
        context.Response.ContentType = "application/json";
        await context.Response.Body.WriteAsync(body.WrittenMemory, cancellation);
    }

    private async Task WriteSummaryAsync(HttpContext context, CancellationToken cancellation)
    {
        bool withFiles = context.Request.Query["only_cpu_and_memory"] != "true";
        var summary = new StatsSummary(await _usage.ReadAsync(withFiles, cancellation));
        context.Response.ContentType = "application/json";
        await context.Response.WriteAsync(summary.ToJson(), cancellation);
    }

    private async Task WriteMetricsAsync(HttpContext context, string? name, CancellationToken cancellation)
    {
        string page = name switch
        {
            "resource" => ResourceMetrics.Of(await _usage.ReadAsync(withFiles: false, cancellation)),
            "cadvisor" => await new ContainerMetrics(_agent)
                .RenderAsync(_workers.List().Select(static worker => worker.Pod), cancellation),
            "probes" => _pods.RenderProbes(),
            "slis" => ComponentMetrics.RenderChecks(("healthz", "ping", true)),
            _ => await _pods.RenderAsync(cancellation) + Metrics?.Render(),
        };
        context.Response.ContentType = PrometheusExporter.ContentType;
        await context.Response.WriteAsync(page, cancellation);
    }

    private async Task CopyLogAsync(
        HttpContext context, PodIdentity pod, string container, CancellationToken cancellation)
    {
        LogSelection options = LogSelection.Of(name => context.Request.Query[name].ToString(), _agent.Time.GetUtcNow());
        context.Response.ContentType = "text/plain";
        await _logs.CopyAsync(pod, container, options, context.Response.BodyWriter, cancellation);
    }
}
