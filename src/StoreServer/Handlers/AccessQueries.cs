using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>Reads users and roles linearizably.</summary>
internal static class AccessQueries
{
    /// <summary>What etcd shows for the role root, whatever was granted to it.</summary>
    private static readonly Permission Everything =
        new() { PermType = Permission.Types.Type.Readwrite, RangeEnd = ByteString.CopyFrom(0) };

    /// <summary>Reads the users and roles for a response.</summary>
    public static async ValueTask<RpcResult<T>> RespondAsync<T>(
        ServedStore store, Func<AccessState, ResponseHeader, RpcResult<T>> response)
        where T : class
    {
        StoreError error = await store.ReadAsync();
        return error == StoreError.None
            ? response(store.Access.Read(), store.MessageHeader())
            : ErrorStatus.Of(error);
    }

    public static RpcResult<AuthStatusResponse> Status(AccessState state, ResponseHeader header) =>
        new AuthStatusResponse { Header = header, Enabled = state.IsEnabled, AuthRevision = (ulong)state.Revision };

    public static RpcResult<AuthUserListResponse> ListUsers(AccessState state, ResponseHeader header)
    {
        var response = new AuthUserListResponse { Header = header };
        response.Users.AddRange(state.Users.Select(static user => user.Name.ToStringUtf8()));
        return response;
    }

    public static RpcResult<AuthRoleListResponse> ListRoles(AccessState state, ResponseHeader header)
    {
        var response = new AuthRoleListResponse { Header = header };
        response.Roles.AddRange(state.Roles.Select(static role => role.Name.ToStringUtf8()));
        return response;
    }

    public static RpcResult<AuthUserGetResponse> GetUser(AccessState state, ResponseHeader header, string name)
    {
        if (state.FindUser(name) is not { } user)
        {
            return EtcdErrors.UserNotFound;
        }

        var response = new AuthUserGetResponse { Header = header };
        response.Roles.AddRange(user.Roles);
        return response;
    }

    public static RpcResult<AuthRoleGetResponse> GetRole(AccessState state, ResponseHeader header, string name)
    {
        if (state.FindRole(name) is not { } role)
        {
            return EtcdErrors.RoleNotFound;
        }

        var response = new AuthRoleGetResponse { Header = header };
        response.Perm.AddRange(name == AccessState.Root ? [Everything] : role.KeyPermission);
        return response;
    }
}
