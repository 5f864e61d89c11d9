using System.Diagnostics;
using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Authorization.Bootstrap;
using Keelson.ApiServer.Authorization.Rbac;
using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Pipeline;

/// <summary>Authenticates and authorizes requests, before their bodies are read.</summary>
internal sealed class AccessControl : IAsyncDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);

    private readonly RbacCache _rbac;
    private readonly RequestAuthenticator _authentication;
    private readonly Authorizer _authorizer;
    private readonly Impersonation _impersonation;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;

    /// <param name="rbac">Grants nothing until the watch cache has read the roles.</param>
    /// <param name="authorizer">Decides by the policy, among others.</param>
    /// <param name="authentication">Identifies clients.</param>
    /// <param name="features">Decides which forms of impersonation there are.</param>
    /// <param name="time">Limits how long the start may take.</param>
    public AccessControl(
        RbacCache rbac,
        Authorizer authorizer,
        RequestAuthenticator authentication,
        ServedFeatures features,
        TimeProvider time)
    {
        _rbac = rbac;
        _authentication = authentication;
        _authorizer = authorizer;
        _impersonation = new Impersonation(_authorizer, features);
        _time = time;
    }

    /// <summary>Gives the default roles of the version that is served by then.</summary>
    public required Func<BootstrapRoles> DefaultRoles { get; init; }

    /// <summary>
    /// Waits until the policy has been read, and adds missing default roles. No request can be authorized before that.
    /// </summary>
    /// <exception cref="IOException">The store does not respond.</exception>
    public async Task StartAsync(CancellationToken stopping)
    {
        using var timeout = new CancellationTokenSource(StartTimeout, _time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping, timeout.Token);
        BootstrapRoles roles = DefaultRoles();
        try
        {
            await _rbac.WaitAsync(limit.Token);
            await roles.WriteAsync(isNewCluster: ReferenceEquals(_rbac.Current, RbacPolicy.Empty), limit.Token);
        }
        catch (OperationCanceledException exception) when (!stopping.IsCancellationRequested)
        {
            throw new IOException("the store does not respond: permissions cannot be loaded", exception);
        }

        _running = roles.RunAsync(_stop.Token);
    }

    /// <summary>Adds the default roles of a version to which the cluster was raised.</summary>
    public async Task AddRolesAsync(CancellationToken stop)
    {
        BootstrapRoles roles = DefaultRoles();
        await roles.WriteAsync(isNewCluster: false, stop);
        await roles.RunAsync(stop);
    }

    /// <summary>Returns the user whose credentials a request has.</summary>
    public ValueTask<ApiResult<UserInfo>> AuthenticateAsync(HttpContext http, CancellationToken cancellation) =>
        _authentication.IdentifyAsync(http, cancellation);

    /// <inheritdoc cref="Impersonation.ApplyAsync"/>
    public ValueTask<ApiResult<UserInfo>> ImpersonateAsync(
        UserInfo user, RequestInfo info, HttpRequest http, CancellationToken cancellation) =>
        _impersonation.ApplyAsync(user, info, http, cancellation);

    /// <summary>Null if a further step of a request is allowed.</summary>
    public ValueTask<StatusError?> CheckAsync(UserInfo user, RequestInfo info, CancellationToken cancellation) =>
        CheckAsync(AccessRequest.Of(user, info), audit: null, cancellation);

    /// <summary>Null if the request is allowed.</summary>
    /// <param name="user">Whom the request acts as.</param>
    /// <param name="info">What the request asks for.</param>
    /// <param name="http">Has the request's label selector.</param>
    /// <param name="audit">Gets the decision and its reason; null if the request is not recorded.</param>
    public ValueTask<StatusError?> CheckAsync(
        UserInfo user, RequestInfo info, HttpRequest http, AuditNotes? audit, CancellationToken cancellation) =>
        CheckAsync(AccessRequest.Of(user, info, http.Parameter("labelSelector")), audit, cancellation);

    private ValueTask<StatusError?> CheckAsync(
        AccessRequest request, AuditNotes? audit, CancellationToken cancellation) =>
        audit is null && _authorizer.TryAllow(request)
            ? default
            : CheckSlowAsync(request, audit, cancellation);

    private async ValueTask<StatusError?> CheckSlowAsync(
        AccessRequest request, AuditNotes? audit, CancellationToken cancellation)
    {
        long started = Stopwatch.GetTimestamp();
        AccessDecision decision = await _authorizer.DecideAsync(request, cancellation);
        if (decision is { IsAllowed: false, DependsOnPods: true })
        {
            await _authorizer.Nodes.CatchUpAsync(cancellation);
            decision = await _authorizer.DecideAsync(request, cancellation);
        }

        _authorizer.Attempts.Count(decision, started);
        audit?.Annotate("authorization.k8s.io/decision", decision.IsAllowed ? "allow" : "forbid");
        audit?.Annotate(
            "authorization.k8s.io/reason", decision.Error is null ? decision.Explain(request.User) : "internal error");
        return request.FindRefusal(decision);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        try
        {
            await _running;
        }
        catch (OperationCanceledException)
        {
            // Expected at shutdown.
        }

        _stop.Dispose();
    }
}
