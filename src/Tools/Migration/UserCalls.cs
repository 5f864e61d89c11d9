using Google.Protobuf;
using Grpc.Core;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.EtcdServer.Mirroring;
using Keelson.Hosting.Stores;
using Keelson.Rpc;
using StatusCode = Keelson.Rpc.StatusCode;

namespace Keelson.Tools.Migration;

/// <summary>The calls about users and roles of one server.</summary>
/// <param name="server">The server, where the caller has the role root.</param>
/// <param name="side">Which side of the mirror it is.</param>
internal sealed class UserCalls(ServerConnection server, string side)
{
    /// <summary>The auth revision, which changes with every modification.</summary>
    public async Task<ulong> ReadRevisionAsync() =>
        (await CallAsync("AuthStatus", new AuthStatusRequest(), AuthStatusResponse.Parser)).AuthRevision;

    public async Task<IReadOnlyList<string>> ListRolesAsync() =>
        (await CallAsync("RoleList", new AuthRoleListRequest(), AuthRoleListResponse.Parser)).Roles;

    /// <summary>One permission per range: etcd may list read and write separately.</summary>
    public async Task<IReadOnlyList<Permission>> ReadPermissionsAsync(string role)
    {
        AuthRoleGetResponse read = await CallAsync(
            "RoleGet", new AuthRoleGetRequest { Role = role }, AuthRoleGetResponse.Parser);
        return
        [
            .. read.Perm.GroupBy(static each => (each.Key, each.RangeEnd)).Select(static same => new Permission
            {
                Key = same.Key.Key,
                RangeEnd = same.Key.RangeEnd,
                PermType = same.Select(static each => each.PermType).Distinct().Count() == 1
                    ? same.First().PermType
                    : Permission.Types.Type.Readwrite,
            }),
        ];
    }

    public async Task<IReadOnlyList<string>> ListUsersAsync() =>
        (await CallAsync("UserList", new AuthUserListRequest(), AuthUserListResponse.Parser)).Users;

    public async Task<IReadOnlyList<string>> ReadRolesAsync(string user) =>
        (await CallAsync("UserGet", new AuthUserGetRequest { Name = user }, AuthUserGetResponse.Parser)).Roles;

    public Task AddRoleAsync(string role) =>
        CallAsync("RoleAdd", new AuthRoleAddRequest { Name = role }, AuthRoleAddResponse.Parser);

    public Task DeleteRoleAsync(string role) =>
        CallAsync("RoleDelete", new AuthRoleDeleteRequest { Role = role }, AuthRoleDeleteResponse.Parser);

    /// <summary>Replaces a permission for the same keys.</summary>
    public Task PermitAsync(string role, Permission permission) => CallAsync(
        "RoleGrantPermission", new AuthRoleGrantPermissionRequest { Name = role, Perm = permission },
        AuthRoleGrantPermissionResponse.Parser);

    public Task ForbidAsync(string role, Permission permission) => CallAsync(
        "RoleRevokePermission",
        new AuthRoleRevokePermissionRequest { Role = role, Key = permission.Key, RangeEnd = permission.RangeEnd },
        AuthRoleRevokePermissionResponse.Parser);

    public Task AddUserAsync(string user, string password) => CallAsync(
        "UserAdd", new AuthUserAddRequest { Name = user, Password = password }, AuthUserAddResponse.Parser);

    public Task DeleteUserAsync(string user) =>
        CallAsync("UserDelete", new AuthUserDeleteRequest { Name = user }, AuthUserDeleteResponse.Parser);

    public Task GrantAsync(string user, string role) => CallAsync(
        "UserGrantRole", new AuthUserGrantRoleRequest { User = user, Role = role }, AuthUserGrantRoleResponse.Parser);

    public Task RevokeAsync(string user, string role) => CallAsync(
        "UserRevokeRole", new AuthUserRevokeRoleRequest { Name = user, Role = role },
        AuthUserRevokeRoleResponse.Parser);

    /// <exception cref="MirrorException">The server refused, or was not reached.</exception>
    private async Task<TResponse> CallAsync<TRequest, TResponse>(
        string method, TRequest request, MessageParser<TResponse> parser)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        RpcResult<TResponse> result = await server.Channel.CallAsync(
            MessageMethod.Create<TRequest, TResponse>(MethodType.Unary, $"/etcdserverpb.Auth/{method}", parser),
            request,
            server.Options);
        if (result.IsOK)
        {
            return result.Value;
        }

        bool isRefused = result.Status == EtcdErrors.PermissionDenied || result.Status == EtcdErrors.UserNameIsEmpty;
        string advice = isRefused ? "; --users needs a user with the role root" : "";
        throw new MirrorException($"{side}, {method}: {result.Status.Message}{advice}")
        {
            // Others may change users at the same time, and then what was read before is not there any more.
            IsTransient = result.Status == EtcdErrors.AuthRevisionOld || result.Status.Code
                is not (StatusCode.PermissionDenied or StatusCode.InvalidArgument or StatusCode.Unimplemented),
        };
    }
}
