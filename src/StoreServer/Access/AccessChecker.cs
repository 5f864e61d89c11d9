using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store.Requests;

namespace Keelson.StoreServer.Access;

/// <summary>
/// Decides what a caller may do, based on one state of the users and roles (etcd 3.5, auth/store.go).
/// </summary>
internal readonly record struct AccessChecker(AccessState State, Caller Caller, ILeaseKeys Leases)
{
    /// <summary>The caller's key permissions; null if unrestricted.</summary>
    public KeyPermissions? Limits => IsRoot ? null : State.PermissionsOf(Caller.User);

    private bool IsRoot => State.FindUser(Caller.User)?.Roles.Contains(AccessState.Root) == true;

    /// <summary>etcd: IsAdminPermitted.</summary>
    public RpcStatus AllowRoot() =>
        Caller.User.Length == 0 ? EtcdErrors.UserNameIsEmpty
        : State.FindUser(Caller.User) is null ? EtcdErrors.UserNotFound
        : IsRoot ? RpcStatus.OK
        : EtcdErrors.PermissionDenied;

    /// <summary>Any user, whatever the roles (v3_server.go: requireAuthInfo).</summary>
    public RpcStatus AllowUsers() => Caller.Revision == 0 ? EtcdErrors.UserNameIsEmpty : RpcStatus.OK;

    public RpcStatus AllowRead(KeyInterval keys) => Allow(keys, writes: false);

    public RpcStatus AllowWrite(KeyInterval keys) => Allow(keys, writes: true);

    /// <summary>Revoking or renewing a lease needs permission for its keys (apply_auth.go: checkLeasePuts).</summary>
    public RpcStatus AllowLease(long lease, bool writes)
    {
        if (IsRoot)
        {
            return RpcStatus.OK;
        }

        foreach (byte[] key in Leases.KeysOf(lease))
        {
            RpcStatus status = Allow(new KeyInterval(key, default), writes);
            if (!status.IsOK)
            {
                return status;
            }
        }

        return RpcStatus.OK;
    }

    /// <summary>etcd: isOpPermitted.</summary>
    private RpcStatus Allow(KeyInterval keys, bool writes)
    {
        if (Caller.Revision == 0)
        {
            return EtcdErrors.UserNameIsEmpty;
        }

        if (Caller.Revision < State.Revision)
        {
            return EtcdErrors.AuthRevisionOld;
        }

        if (IsRoot)
        {
            return RpcStatus.OK;
        }

        KeyPermissions permissions = State.PermissionsOf(Caller.User);
        return (writes ? permissions.Writable : permissions.Readable).Contain(keys)
            ? RpcStatus.OK
            : EtcdErrors.PermissionDenied;
    }
}
