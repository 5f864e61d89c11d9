namespace Keelson.Store.Mvcc;

/// <summary>The settings that hold users and roles, which the server uses for authorization.</summary>
internal static class AuthSettings
{
    public static ReadOnlySpan<byte> Prefix => "auth/"u8;

    /// <summary>
    /// Exists while authentication is enabled. Requests about keys and leases are then applied only if they are
    /// conditional, which shows that their proposer has checked the permissions.
    /// </summary>
    public static ReadOnlySpan<byte> Enabled => "auth/enabled"u8;

    /// <summary>Changes with each change of a user or role: 8 bytes, big-endian, as in etcd's backend.</summary>
    public static ReadOnlySpan<byte> Revision => "auth/revision"u8;

    /// <summary>
    /// The secret that members sign tokens with: random bytes, replaced whenever authentication is enabled.
    /// </summary>
    public static ReadOnlySpan<byte> Secret => "auth/secret"u8;

    /// <summary>The prefix of a user's name; the value is an authpb.User.</summary>
    public static ReadOnlySpan<byte> Users => "auth/user/"u8;

    /// <summary>The prefix of a role's name; the value is an authpb.Role.</summary>
    public static ReadOnlySpan<byte> Roles => "auth/role/"u8;
}
