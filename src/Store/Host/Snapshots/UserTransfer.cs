using Keelson.Base.Codec;
using Keelson.Base.Memory;
using Keelson.Store.Mvcc;
using Keelson.Store.SnapshotFiles;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Copies users and roles between a store's settings and a backup. The token signing secret is left out, so old tokens
/// are invalid in a restored store.
/// </summary>
internal static class UserTransfer
{
    private static readonly byte[] Enabled = [1];

    /// <summary>Reads the users and roles from a snapshot.</summary>
    public static BackupUsers Read(Snapshot snapshot)
    {
        using EpochPin pin = snapshot.Enter();
        var cursor = new TreeCursor(snapshot.Pages);
        TreeRoot settings = snapshot.State.Settings;
        byte[]? revision = SettingsApplier.TryFind(cursor, settings, AuthSettings.Revision)
            ? cursor.Payload.ToArray()
            : null;
        List<(byte[] Name, byte[] Value)> records =
            [.. AuthRecords.Join(SettingsApplier.Read(cursor, settings, AuthSettings.Prefix))];
        return new BackupUsers(
            SettingsApplier.TryFind(cursor, settings, AuthSettings.Enabled),
            revision,
            Select(records, AuthSettings.Users),
            Select(records, AuthSettings.Roles));
    }

    /// <summary>Adds the users and roles to a Settings request.</summary>
    /// <exception cref="IOException">A user or role has a name that is larger than a setting may be.</exception>
    public static void Write(ProtoBuffer settings, BackupUsers users)
    {
        Write(settings, AuthSettings.Users, users.Users);
        Write(settings, AuthSettings.Roles, users.Roles);
        if (users.Revision is not null)
        {
            SettingsApplier.Write(settings, AuthSettings.Revision, users.Revision);
        }

        if (users.AreEnabled)
        {
            SettingsApplier.Write(settings, AuthSettings.Enabled, Enabled);
        }
    }

    private static List<(byte[] Key, byte[] Value)> Select(
        List<(byte[] Name, byte[] Value)> records, ReadOnlySpan<byte> prefix)
    {
        byte[] start = prefix.ToArray();
        return
        [
            .. records.Where(each => each.Name.AsSpan().StartsWith(start))
                .Select(each => (each.Name[start.Length..], each.Value)),
        ];
    }

    private static void Write(
        ProtoBuffer settings, ReadOnlySpan<byte> prefix, IReadOnlyList<(byte[] Key, byte[] Value)> entries)
    {
        foreach ((byte[] key, byte[] value) in entries)
        {
            byte[] setting = [.. prefix, .. key];
            if (!AuthRecords.CanWrite(setting, value))
            {
                throw new IOException($"a user or role in the backup has a name of {key.Length} bytes: rename it");
            }

            AuthRecords.Write(settings, setting, value, pieces: []);
        }
    }
}
