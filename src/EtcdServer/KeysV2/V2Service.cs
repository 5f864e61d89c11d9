using Keelson.EtcdServer.Gateway;
using Keelson.EtcdServer.KeysV2.Nodes;
using Keelson.Rpc;
using Keelson.Rpc.Reservations;
using Keelson.Rpc.Server;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Serving;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>etcd's v2 API: everything below /v2/.</summary>
internal sealed class V2Service : IDisposable
{
    private const string NoAccess = "Insufficient credentials";

    private readonly ServedStore _store;
    private readonly V2KeysHandler _keys;
    private readonly MembersHandler _members;
    private readonly StatisticsHandler _statistics;
    private readonly UsersHandler _users;
    private readonly V2Writer _writer;
    private readonly V2Sweeper _sweeper;
    private readonly WaitHub _waits;
    private readonly ILogger _logger;

    public V2Service(ServedStore store, ReadGates gates, TimeProvider time, ILogger logger)
    {
        _store = store;
        _logger = logger;
        var tree = new V2Store(store, time);
        var counts = new V2Counts();
        _writer = new V2Writer(tree, store, counts);
        _sweeper = new V2Sweeper(tree, _writer, store, time);
        _waits = new WaitHub(tree);
        _waits.Follow(store.Engine.State);
        _keys = new V2KeysHandler(store, tree, _writer, gates)
        {
            Waits = new WaitResponder(store, tree, _waits),
            View = new V3KeyView(store),
            Counts = counts,
        };
        _members = new MembersHandler(store);
        _statistics = new StatisticsHandler(store, counts, _waits, time);
        _users = new UsersHandler(store);
    }

    /// <summary>A state was published. On the apply loop.</summary>
    public void Follow(StoreState state) => _waits.Follow(state);

    /// <summary>Runs until the node stops.</summary>
    public Task RunAsync(ServerLoops loops) => Task.WhenAll(
        loops.RunAsync(_writer.RunAsync), loops.RunAsync(_waits.RunAsync), loops.RunAsync(_sweeper.RunAsync));

    public void Dispose()
    {
        _writer.Dispose();
        _waits.Dispose();
    }

    /// <summary>Handles a request whose path belongs to the v2 API; null for other paths.</summary>
    public Task? TryHandle(HttpContext context)
    {
        if (!context.Request.Path.StartsWithSegments("/v2", StringComparison.Ordinal))
        {
            return null;
        }

        if (RequestTarget.Of(context) is not { } target)
        {
            return V2Response.WriteTextAsync(context, StatusCodes.Status400BadRequest, "400 Bad Request");
        }

        if (target.CleanPath != target.Path)
        {
            context.Response.Headers.Location =
                new PathString(target.CleanPath).ToUriComponent() + context.Request.QueryString;
            context.Response.StatusCode = StatusCodes.Status301MovedPermanently;
            return Task.CompletedTask;
        }

        return RespondAsync(context, target);
    }

    private async Task RespondAsync(HttpContext context, RequestTarget target)
    {
        try
        {
            V2Permission? permission = await AuthorizeAsync(context);
            await (permission is null ? RefuseAsync(context, target) : Route(context, target, permission));
        }
        catch (BadHttpRequestException exception) when (!context.Response.HasStarted)
        {
            await V2Response.WriteAsync(
                context,
                RequestRefusal.IsCause(exception)
                    ? V2Writer.Refuse(StoreError.TooManyRequests)
                    : new V2Error(V2ErrorCode.InvalidForm, exception.Message));
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException)
        {
            // Mostly the client has left. If it has not, an empty response must not look like a success.
            context.Abort();
        }
        catch (Exception exception)
        {
            RpcStatus? error = _store.Errors.Explain(exception);
            if (error is null)
            {
                _logger.HandlerFailed(target.Path, exception);
            }

            if (!context.Response.HasStarted)
            {
                await V2Response.WriteErrorAsync(
                    context, StatusCodes.Status500InternalServerError, error?.Message ?? "Internal Server Error");
            }
        }
    }

    /// <summary>
    /// While authentication is enabled, only root may use the v2 API, with a token as for the JSON gateway. Null for
    /// others.
    /// </summary>
    private async ValueTask<V2Permission?> AuthorizeAsync(HttpContext context)
    {
        if (!_store.Access.IsEnabled)
        {
            return V2Permission.Unrestricted;
        }

        // Read before the check, so that a change during it invalidates the permission.
        long changed = _store.Access.Changed;
        using var call = new GatewayCall(context, V2KeysHandler.Path);
        var authorized = new AuthorizedCall(call);
        RpcStatus status = await _store.Access.AuthorizeAsync(authorized, AccessRules.LocalSettings, default);
        return status.IsOK ? new V2Permission(changed, authorized.Conditions) : null;
    }

    private static Task RefuseAsync(HttpContext context, RequestTarget target) => IsIn(target.Path, V2KeysHandler.Path)
        ? V2Response.WriteAsync(context, new V2Error(V2ErrorCode.Unauthorized, NoAccess))
        : V2Response.WriteErrorAsync(context, StatusCodes.Status401Unauthorized, NoAccess);

    private Task Route(HttpContext context, RequestTarget target, V2Permission permission)
    {
        string path = target.Path;
        return path switch
        {
            _ when IsIn(path, V2KeysHandler.Path) => _keys.HandleAsync(context, target, permission),
            _ when IsIn(path, MembersHandler.Path) => _members.HandleAsync(context, target),
            "/v2/machines" => _members.WriteMachinesAsync(context),
            "/v2/stats/store" or "/v2/stats/self" or "/v2/stats/leader" =>
                _statistics.HandleAsync(context, path["/v2/stats/".Length..]),
            _ when path == "/v2/auth/enable" || IsIn(path, "/v2/auth/users") || IsIn(path, "/v2/auth/roles") =>
                _users.HandleAsync(context, path["/v2/auth/".Length..]),
            _ => V2Response.WriteTextErrorAsync(context, StatusCodes.Status404NotFound, "404 page not found"),
        };
    }

    private static bool IsIn(string path, string start) =>
        path.StartsWith(start, StringComparison.Ordinal)
        && (path.Length == start.Length || path[start.Length] == '/');
}
