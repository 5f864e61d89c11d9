using Keelson.Etcd;

namespace Keelson.StoreServer.Access;

/// <summary>A user's key permissions: the union of those of all its roles.</summary>
internal sealed record KeyPermissions(KeyRanges Readable, KeyRanges Writable)
{
    public static KeyPermissions Of(IEnumerable<Role> roles)
    {
        // etcd sorts an empty key after all others, so a permission that starts with one covers no key.
        List<Permission> all =
            [.. roles.SelectMany(static role => role.KeyPermission).Where(static each => !each.Key.IsEmpty)];
        return new KeyPermissions(
            new KeyRanges(all.Where(static each => each.PermType != Permission.Types.Type.Write).Select(ToRange)),
            new KeyRanges(all.Where(static each => each.PermType != Permission.Types.Type.Read).Select(ToRange)));
    }

    /// <summary>etcd 3.5, auth/range_perm_cache.go: getMergedPerms.</summary>
    private static (byte[] Start, byte[]? End) ToRange(Permission permission)
    {
        ReadOnlySpan<byte> end = permission.RangeEnd.Span;
        byte[] start = permission.Key.ToByteArray();
        return (start, end.IsEmpty ? [.. start, 0] : end.Length == 1 && end[0] == 0 ? null : end.ToArray());
    }
}
