using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store.Requests;

namespace Keelson.StoreServer.Access;

/// <summary>
/// The changes made by calls about roles and by enabling or disabling authentication; see <see cref="UserChanges"/>.
/// </summary>
internal static class RoleChanges
{
    /// <param name="state">The users and roles.</param>
    /// <param name="secret">What tokens will be signed with.</param>
    public static RpcResult<AccessChange> Enable(AccessState state, byte[] secret)
    {
        if (state.IsEnabled)
        {
            return new AccessChange();
        }

        if (state.FindUser(AccessState.Root) is not { } root)
        {
            return EtcdErrors.RootUserNotFound;
        }

        return root.Roles.Contains(AccessState.Root)
            ? new AccessChange { HasNewRevision = false }.Enable(secret)
            : EtcdErrors.RootRoleMissing;
    }

    public static RpcResult<AccessChange> Disable(AccessState state) =>
        state.IsEnabled ? new AccessChange().Disable() : new AccessChange();

    public static RpcResult<AccessChange> Add(AccessState state, AuthRoleAddRequest request)
    {
        if (request.Name.Length == 0)
        {
            return EtcdErrors.RoleNameIsEmpty;
        }

        return state.FindRole(request.Name) is not null
            ? EtcdErrors.RoleExists
            : new AccessChange().Put(new Role { Name = ByteString.CopyFromUtf8(request.Name) });
    }

    /// <summary>Also revokes the role from its users.</summary>
    public static RpcResult<AccessChange> Delete(AccessState state, AuthRoleDeleteRequest request)
    {
        if (state.IsEnabled && request.Role == AccessState.Root)
        {
            return EtcdErrors.InvalidAuthManagement;
        }

        if (state.FindRole(request.Role) is not { } role)
        {
            return EtcdErrors.RoleNotFound;
        }

        AccessChange change = new AccessChange().Remove(role);
        foreach (User user in state.Users.Where(user => user.Roles.Contains(request.Role)).Select(user => user.Clone()))
        {
            user.Roles.Remove(request.Role);
            change.Put(user);
        }

        return change;
    }

    public static RpcResult<AccessChange> GrantPermission(AccessState state, AuthRoleGrantPermissionRequest request)
    {
        if (request.Perm is not { } permission)
        {
            return EtcdErrors.PermissionNotGiven;
        }

        if (permission.Key.IsEmpty || new KeyInterval(permission.Key.Span, permission.RangeEnd.Span).IsEmpty)
        {
            return EtcdErrors.InvalidAuthManagement;
        }

        if (state.FindRole(request.Name)?.Clone() is not { } role)
        {
            return EtcdErrors.RoleNotFound;
        }

        List<Permission> others = [.. role.KeyPermission.Where(each => !IsOfSameKeys(each, permission))];
        others.Insert(
            others.Count(each => each.Key.Span.SequenceCompareTo(permission.Key.Span) <= 0), permission.Clone());
        role.KeyPermission.Clear();
        role.KeyPermission.AddRange(others);
        return new AccessChange().Put(role);
    }

    public static RpcResult<AccessChange> RevokePermission(AccessState state, AuthRoleRevokePermissionRequest request)
    {
        if (state.FindRole(request.Role)?.Clone() is not { } role)
        {
            return EtcdErrors.RoleNotFound;
        }

        var keys = new Permission { Key = request.Key, RangeEnd = request.RangeEnd };
        List<Permission> others = [.. role.KeyPermission.Where(each => !IsOfSameKeys(each, keys))];
        if (others.Count == role.KeyPermission.Count)
        {
            return EtcdErrors.PermissionNotGranted;
        }

        role.KeyPermission.Clear();
        role.KeyPermission.AddRange(others);
        return new AccessChange().Put(role);
    }

    private static bool IsOfSameKeys(Permission left, Permission right) =>
        left.Key == right.Key && left.RangeEnd == right.RangeEnd;
}
