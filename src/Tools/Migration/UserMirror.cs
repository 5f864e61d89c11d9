using System.Security.Cryptography;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.EtcdServer.Mirroring;

namespace Keelson.Tools.Migration;

/// <summary>
/// Mirrors users and roles to a server, and deletes its others. Servers do not reveal passwords: existing users keep
/// theirs, and new ones get one that nobody knows.
/// </summary>
/// <param name="self">The target's user that makes the changes, and is not changed; empty for none.</param>
internal sealed class UserMirror(UserCalls source, UserCalls target, string self)
{
    private const string Root = "root";
    private const int PasswordBytes = 32;

    private ulong? _copied;

    /// <summary>Copies users and roles if they have changed since the last time.</summary>
    /// <param name="adding">
    /// Called for each user that is about to be added, and needs a password. Afterwards would be too late: when the
    /// response is lost, the next attempt finds the user there.
    /// </param>
    /// <exception cref="MirrorException">A server refused, or was not reached.</exception>
    public async Task CopyAsync(Func<string, Task> adding)
    {
        ulong revision = await source.ReadRevisionAsync();
        if (revision == _copied)
        {
            return;
        }

        // Revoke before granting, as far as possible.
        IReadOnlyList<string> users = await source.ListUsersAsync();
        IReadOnlyList<string> present = await target.ListUsersAsync();
        foreach (string user in present.Except(users).Where(IsMirrored))
        {
            await target.DeleteUserAsync(user);
        }

        await CopyRolesAsync();
        foreach (string user in users.Except(present))
        {
            await adding(user);
            await target.AddUserAsync(user, Convert.ToBase64String(RandomNumberGenerator.GetBytes(PasswordBytes)));
        }

        foreach (string user in users.Where(user => IsMirrored(user) || !present.Contains(user)))
        {
            await CopyUserAsync(user);
        }

        _copied = revision;
    }

    private async Task CopyRolesAsync()
    {
        // What the role root permits is the same everywhere.
        string[] roles = [.. (await source.ListRolesAsync()).Where(static role => role != Root)];
        string[] present = [.. (await target.ListRolesAsync()).Where(static role => role != Root)];
        foreach (string role in present.Except(roles))
        {
            await target.DeleteRoleAsync(role);
        }

        foreach (string role in roles.Except(present))
        {
            await target.AddRoleAsync(role);
        }

        foreach (string role in roles)
        {
            await CopyRoleAsync(role);
        }
    }

    private async Task CopyRoleAsync(string role)
    {
        IReadOnlyList<Permission> permissions = await source.ReadPermissionsAsync(role);
        IReadOnlyList<Permission> present = await target.ReadPermissionsAsync(role);
        foreach (Permission permission in present.ExceptBy(permissions.Select(KeysOf), KeysOf))
        {
            await target.ForbidAsync(role, permission);
        }

        foreach (Permission permission in permissions.Except(present))
        {
            await target.PermitAsync(role, permission);
        }
    }

    private async Task CopyUserAsync(string user)
    {
        IReadOnlyList<string> roles = await source.ReadRolesAsync(user);
        IReadOnlyList<string> present = await target.ReadRolesAsync(user);
        foreach (string role in present.Except(roles))
        {
            await target.RevokeAsync(user, role);
        }

        foreach (string role in roles.Except(present))
        {
            await target.GrantAsync(user, role);
        }
    }

    /// <summary>Leaves root and the mirror's own user alone, to avoid a lockout.</summary>
    private bool IsMirrored(string user) => user != Root && user != self;

    private static (ByteString Start, ByteString End) KeysOf(Permission permission) =>
        (permission.Key, permission.RangeEnd);
}
