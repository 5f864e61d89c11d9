using System.Security.Cryptography;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer.Access;

namespace Keelson.EtcdServer.Takeover;

/// <summary>
/// The changes that requests in etcd's log make to users and roles, by their fields in InternalRaftRequest.
/// </summary>
internal static class EtcdUserChanges
{
    public const int FirstField = 1000;

    private const int SecretBytes = 32;

    /// <summary>An empty change for requests that only read, or are about something else.</summary>
    public static RpcResult<AccessChange> Compute(AccessState users, int field, ReadOnlySpan<byte> request) =>
        field switch
        {
            1000 => RoleChanges.Enable(users, RandomNumberGenerator.GetBytes(SecretBytes)),
            1011 => RoleChanges.Disable(users),
            1100 => Add(users, AuthUserAddRequest.Parser.ParseFrom(request)),
            1101 => UserChanges.Delete(users, AuthUserDeleteRequest.Parser.ParseFrom(request)),
            1103 => ChangePassword(users, AuthUserChangePasswordRequest.Parser.ParseFrom(request)),
            1104 => UserChanges.GrantRole(users, AuthUserGrantRoleRequest.Parser.ParseFrom(request)),
            1105 => UserChanges.RevokeRole(users, AuthUserRevokeRoleRequest.Parser.ParseFrom(request)),
            1200 => RoleChanges.Add(users, AuthRoleAddRequest.Parser.ParseFrom(request)),
            1201 => RoleChanges.Delete(users, AuthRoleDeleteRequest.Parser.ParseFrom(request)),
            1203 => RoleChanges.GrantPermission(users, AuthRoleGrantPermissionRequest.Parser.ParseFrom(request)),
            1204 => RoleChanges.RevokePermission(users, AuthRoleRevokePermissionRequest.Parser.ParseFrom(request)),
            _ => new AccessChange(),
        };

    private static RpcResult<AccessChange> Add(AccessState users, AuthUserAddRequest request) => UserChanges.Add(
        users,
        request,
        request.Options?.NoPassword == true ? ByteString.Empty : HashOf(request.Password, request.HashedPassword));

    private static RpcResult<AccessChange> ChangePassword(AccessState users, AuthUserChangePasswordRequest request) =>
        UserChanges.ChangePassword(users, request, HashOf(request.Password, request.HashedPassword));

    /// <summary>Before 3.5 the log had the password itself (etcd 3.6, auth/store.go: selectPassword).</summary>
    private static ByteString HashOf(string password, string hashed) => password.Length > 0 && hashed.Length == 0
        ? ByteString.CopyFromUtf8(BCrypt.Net.BCrypt.HashPassword(password))
        : ByteString.FromBase64(hashed);
}
