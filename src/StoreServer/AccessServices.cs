using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.Handlers;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer;

/// <summary>The calls about users and roles.</summary>
internal sealed class AccessServices
{
    private const string Service = "etcdserverpb.Auth";

    private readonly VoterRoutes _routes;
    private readonly ServedStore _store;
    private readonly Passwords _passwords;
    private readonly AccessAdministration _administration;

    private AccessServices(VoterRoutes routes, ServedStore store)
    {
        _routes = routes;
        _store = store;
        _passwords = new Passwords(store.Options.BcryptCost);
        _administration = new AccessAdministration(store, _passwords);
    }

    public static void AddTo(VoterRoutes routes, ServedStore store)
    {
        var services = new AccessServices(routes, store);
        services.AddQueries();
        services.AddUserChanges();
        services.AddRoleChanges();
    }

    private void AddQueries()
    {
        var authenticate = new AuthenticateHandler(_store, _administration, _passwords);
        Add("Authenticate", AuthenticateRequest.Parser, authenticate.RespondAsync);
        Add("AuthStatus", AuthStatusRequest.Parser, (_, _) => AccessQueries.RespondAsync(_store, AccessQueries.Status));
        Add("UserList", AuthUserListRequest.Parser, (_, _) =>
            AccessQueries.RespondAsync(_store, AccessQueries.ListUsers));
        Add("RoleList", AuthRoleListRequest.Parser, (_, _) =>
            AccessQueries.RespondAsync(_store, AccessQueries.ListRoles));
        Add("UserGet", AuthUserGetRequest.Parser, (_, request) => AccessQueries.RespondAsync(
            _store, (state, header) => AccessQueries.GetUser(state, header, request.Name)));
        Add("RoleGet", AuthRoleGetRequest.Parser, (_, request) => AccessQueries.RespondAsync(
            _store, (state, header) => AccessQueries.GetRole(state, header, request.Role)));
    }

    private void AddUserChanges()
    {
        AddChange("UserAdd", AuthUserAddRequest.Parser, _administration.AddUserAsync,
            static header => new AuthUserAddResponse { Header = header });
        AddChange("UserChangePassword", AuthUserChangePasswordRequest.Parser, _administration.ChangePasswordAsync,
            static header => new AuthUserChangePasswordResponse { Header = header });
        AddChange("UserDelete", AuthUserDeleteRequest.Parser, Compute<AuthUserDeleteRequest>(UserChanges.Delete),
            static header => new AuthUserDeleteResponse { Header = header });
        AddChange("UserGrantRole", AuthUserGrantRoleRequest.Parser,
            Compute<AuthUserGrantRoleRequest>(UserChanges.GrantRole),
            static header => new AuthUserGrantRoleResponse { Header = header });
        AddChange("UserRevokeRole", AuthUserRevokeRoleRequest.Parser,
            Compute<AuthUserRevokeRoleRequest>(UserChanges.RevokeRole),
            static header => new AuthUserRevokeRoleResponse { Header = header });
    }

    private void AddRoleChanges()
    {
        AddChange("AuthEnable", AuthEnableRequest.Parser, (call, _) => _administration.EnableAsync(call),
            static header => new AuthEnableResponse { Header = header });
        AddChange("AuthDisable", AuthDisableRequest.Parser,
            Compute<AuthDisableRequest>(static (state, _) => RoleChanges.Disable(state)),
            static header => new AuthDisableResponse { Header = header });
        AddChange("RoleAdd", AuthRoleAddRequest.Parser, Compute<AuthRoleAddRequest>(RoleChanges.Add),
            static header => new AuthRoleAddResponse { Header = header });
        AddChange("RoleDelete", AuthRoleDeleteRequest.Parser, Compute<AuthRoleDeleteRequest>(RoleChanges.Delete),
            static header => new AuthRoleDeleteResponse { Header = header });
        AddChange("RoleGrantPermission", AuthRoleGrantPermissionRequest.Parser,
            Compute<AuthRoleGrantPermissionRequest>(RoleChanges.GrantPermission),
            static header => new AuthRoleGrantPermissionResponse { Header = header });
        AddChange("RoleRevokePermission", AuthRoleRevokePermissionRequest.Parser,
            Compute<AuthRoleRevokePermissionRequest>(RoleChanges.RevokePermission),
            static header => new AuthRoleRevokePermissionResponse { Header = header });
    }

    private Func<RpcCall, TRequest, ValueTask<RpcStatus>> Compute<TRequest>(
        Func<AccessState, TRequest, RpcResult<AccessChange>> change) =>
        (call, request) => _administration.ChangeAsync(call, state => change(state, request));

    /// <summary>Adds a call whose response has only a header.</summary>
    private void AddChange<TRequest, TResponse>(
        string method,
        MessageParser<TRequest> parser,
        Func<RpcCall, TRequest, ValueTask<RpcStatus>> change,
        Func<ResponseHeader, TResponse> response)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        Add<TRequest, TResponse>(method, parser, async (call, request) =>
        {
            RpcStatus status = await change(call, request);
            return status.IsOK ? new RpcResult<TResponse>(response(_store.MessageHeader())) : status;
        });

    private void Add<TRequest, TResponse>(
        string method,
        MessageParser<TRequest> parser,
        Func<RpcCall, TRequest, ValueTask<RpcResult<TResponse>>> response)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        _routes.AddUnary(Service, method, new MessageUnaryHandler<TRequest, TResponse>(parser, response));
}
