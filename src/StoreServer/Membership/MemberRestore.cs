using Keelson.Base.Codec;
using Keelson.Store;
using Keelson.Store.Host.Snapshots;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Restores a backup as one member of a new cluster. Each member restores the same file under its own name, so they all
/// start with the same state (etcdutl snapshot restore).
/// </summary>
public static class MemberRestore
{
    /// <param name="directory">A new or empty directory.</param>
    /// <param name="options">As for a standalone store.</param>
    /// <param name="member">The member and its cluster; validated.</param>
    /// <param name="cancellationToken">Cancels the restore, which leaves nothing behind.</param>
    /// <exception cref="IOException">The directory is in use, or the backup is damaged.</exception>
    public static ValueTask<RestoreResult> RunAsync(
        string snapshotFile,
        string directory,
        RestoreOptions options,
        StoreServerOptions member,
        CancellationToken cancellationToken)
    {
        var settings = new ProtoBuffer();
        new FirstMembers(InitialMembers.Of(member)).WriteTo(settings, MemberRoster.Empty);
        RestoreOptions complete = options with
        {
            Settings = settings.WrittenMemory,
            Finish = disk => IdentityFile.Write(disk, MemberOrigin.Of(member)),
        };
        return SnapshotRestore.RunAsync(snapshotFile, directory, complete, cancellationToken);
    }
}
