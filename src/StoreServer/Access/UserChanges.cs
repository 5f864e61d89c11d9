using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.StoreServer.Access;

/// <summary>
/// Computes the changes of calls about users, or why they are refused (etcd 3.5, auth/store.go). Pure functions: a
/// result is valid only for the state that it was computed from.
/// </summary>
internal static class UserChanges
{
    /// <param name="password">The password's hash; empty for a user without a password.</param>
    public static RpcResult<AccessChange> Add(AccessState state, AuthUserAddRequest request, ByteString password)
    {
        if (request.Name.Length == 0)
        {
            return EtcdErrors.UserNameIsEmpty;
        }

        return state.FindUser(request.Name) is not null
            ? EtcdErrors.UserExists
            : new AccessChange().Put(new User
            {
                Name = ByteString.CopyFromUtf8(request.Name),
                Password = password,
                Options = request.Options ?? new UserAddOptions(),
            });
    }

    public static RpcResult<AccessChange> Delete(AccessState state, AuthUserDeleteRequest request)
    {
        if (state.IsEnabled && request.Name == AccessState.Root)
        {
            return EtcdErrors.InvalidAuthManagement;
        }

        return state.FindUser(request.Name) is { } user ? new AccessChange().Remove(user) : EtcdErrors.UserNotFound;
    }

    /// <inheritdoc cref="Add"/>
    public static RpcResult<AccessChange> ChangePassword(
        AccessState state, AuthUserChangePasswordRequest request, ByteString password)
    {
        if (state.FindUser(request.Name)?.Clone() is not { } user)
        {
            return EtcdErrors.UserNotFound;
        }

        user.Password = user.Options?.NoPassword == true ? ByteString.Empty : password;
        return new AccessChange().Put(user);
    }

    public static RpcResult<AccessChange> GrantRole(AccessState state, AuthUserGrantRoleRequest request)
    {
        if (state.FindUser(request.User)?.Clone() is not { } user)
        {
            return EtcdErrors.UserNotFound;
        }

        if (request.Role != AccessState.Root && state.FindRole(request.Role) is null)
        {
            return EtcdErrors.RoleNotFound;
        }

        if (user.Roles.Contains(request.Role))
        {
            return new AccessChange();
        }

        // The roles are sorted, because etcd uses binary search on them.
        string[] roles = [.. user.Roles.Append(request.Role).OrderBy(static role => role, Utf8Order.Instance)];
        user.Roles.Clear();
        user.Roles.AddRange(roles);
        return new AccessChange().Put(user);
    }

    public static RpcResult<AccessChange> RevokeRole(AccessState state, AuthUserRevokeRoleRequest request)
    {
        if (state.IsEnabled && request is { Name: AccessState.Root, Role: AccessState.Root })
        {
            return EtcdErrors.InvalidAuthManagement;
        }

        if (state.FindUser(request.Name)?.Clone() is not { } user)
        {
            return EtcdErrors.UserNotFound;
        }

        return user.Roles.Remove(request.Role) ? new AccessChange().Put(user) : EtcdErrors.RoleNotGranted;
    }
}
