namespace Keelson.Store.SnapshotFiles;

/// <summary>The users and roles in a backup.</summary>
/// <param name="AreEnabled">Whether authentication is enabled.</param>
/// <param name="Revision">etcd's auth revision; null if the file has none.</param>
/// <param name="Users">Names in ascending order, each with an authpb.User.</param>
/// <param name="Roles">The same with authpb.Role.</param>
internal sealed record BackupUsers(
    bool AreEnabled,
    byte[]? Revision,
    IReadOnlyList<(byte[] Key, byte[] Value)> Users,
    IReadOnlyList<(byte[] Key, byte[] Value)> Roles)
{
    public static BackupUsers None { get; } = new(false, null, [], []);
}
