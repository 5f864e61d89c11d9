using Keelson.ApiServer.Requests;
using Keelson.Client.Failover;
using Keelson.Etcd;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Keelson.ApiServer.Pipeline;

/// <summary>Turns clients away at once, with the reason, while this server cannot serve any object.</summary>
/// <param name="space">Null for a store in another process.</param>
internal sealed class RequestGate(IStoreSpace? space)
{
    private static readonly StatusError Starting =
        StatusErrors.Unavailable("this server is waiting for its KMS plugin to decrypt the objects that it needs");

    private static readonly StatusError Stalled =
        StatusErrors.Unavailable("this master's disk is full, so it cannot follow the other masters");

    private static readonly StatusError BadDisk =
        StatusErrors.Unavailable("this master's disk does not respond, or its data is being repaired");

    private static readonly StatusError Unready = StatusErrors.Unavailable("other components are still starting");

    private static readonly StatusError OnlyReadable =
        new(StatusCodes.Status403Forbidden, "Forbidden", "this server is a view of a backup, and can only be read");

    private static readonly StatusError Paused = StatusErrors.Unavailable("the cluster is being restored");

    private static readonly StatusError Replaced =
        StatusErrors.Unavailable("this master serves the cluster that a restore has replaced");

    private static readonly StatusError Retired =
        new(StatusCodes.Status403Forbidden, "Forbidden", $"this machine {OldestRelease.Refusal}");

    private volatile bool _isInitialized;

    /// <inheritdoc cref="ApiServerOptions.GenerationBegan"/>
    public long? GenerationBegan { get; init; }

    /// <inheritdoc cref="ApiServerOptions.Readiness"/>
    public Task Readiness { get; init; } = Task.CompletedTask;

    /// <inheritdoc cref="ApiServerOptions.IsReadOnly"/>
    public bool IsReadOnly { get; init; }

    /// <inheritdoc cref="ApiServerOptions.AreWritesPaused"/>
    public Func<bool>? AreWritesPaused { get; init; }

    public bool IsOpen => Error is null;

    private StatusError? Error => space switch
    {
        _ when !_isInitialized => Starting,
        { IsStalled: true } => Stalled,
        { HasDiskOutage: true } => BadDisk,
        _ => null,
    };

    /// <summary>Ends a watch when it would get no more events, so that its client resumes on another server.</summary>
    public CancellationTokenRegistration EndAtOutage(RequestInfo info, CancellationTokenSource request) =>
        space is not null && info.Verb == "watch"
            ? space.NextDiskOutage.UnsafeRegister(static watch => ((CancellationTokenSource)watch!).Cancel(), request)
            : default;

    /// <summary>Called once the server has read its roles and admission rules.</summary>
    public void Open() => _isInitialized = true;

    /// <summary>Null if the request may go on.</summary>
    public StatusError? Check(HttpContext context, RequestInfo info, UserInfo user)
    {
        // Nodes, controllers and schedulers have such names. People may use any release's commands.
        if (OldestRelease.RefusesAgent(context.Request.Headers.UserAgent.ToString())
            && user.Name.StartsWith("system:", StringComparison.Ordinal))
        {
            return Retired;
        }

        // The server's own clients have no port. These subresources would reach the pods of the real cluster.
        if (IsReadOnly && context.Connection.RemotePort > 0 && (!HttpMethods.IsGet(context.Request.Method)
            || info.Subresource is "exec" or "attach" or "portforward" or "proxy" or "log"))
        {
            return OnlyReadable;
        }

        if (AreWritesPaused?.Invoke() == true && !HttpMethods.IsGet(context.Request.Method))
        {
            return Paused;
        }

        if (context.Request.Headers.TryGetValue(GenerationHeader.Earliest, out StringValues text)
            && GenerationHeader.TryParse(text, out long earliest)
            && (GenerationBegan ?? 0) < earliest)
        {
            return Replaced;
        }

        if (Error is not { } error || info.Path is "/livez" or "/version" or Metrics.ServerMetrics.Path)
        {
            return !Readiness.IsCompleted && info.Path is "/healthz" or "/readyz" ? Unready : null;
        }

        // Behind a Service or a load balancer, only a new connection reaches another server.
        context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        return error;
    }
}
