using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store;
using Keelson.Store.Host;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Mvcc;
using Keelson.Store.SnapshotFiles;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Replication;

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
    public static async ValueTask<RestoreResult> RunAsync(
        string snapshotFile,
        string directory,
        RestoreOptions options,
        StoreServerOptions member,
        CancellationToken cancellationToken)
    {
        member = await OwnPeerUrls.AlignAsync(member, cancellationToken);
        RestoreOptions complete = Complete(options, member, TimeProvider.System, new SystemRandom());
        return await SnapshotRestore.RunAsync(snapshotFile, directory, complete, cancellationToken);
    }

    /// <summary>Adds the members to the restored state, and the files of this one to its directory.</summary>
    internal static RestoreOptions Complete(
        RestoreOptions options, StoreServerOptions member, TimeProvider time, IRandom random)
    {
        if (InitialClusterText.FindMismatch(member) is { } mismatch)
        {
            throw new IOException(mismatch);
        }

        IReadOnlyList<InitialMember> first = InitialMembers.Of(member);
        var origin = MemberOrigin.Of(member);
        var settings = new ProtoBuffer();
        new FirstMembers(first).WriteTo(settings, MemberRoster.Empty);
        // A member that joins with an empty directory learns the voters from the state alone.
        new ConfigurationSetting(default, Raft.Membership.Configuration.Of(origin.FirstMembers)).WriteTo(settings);
        Lineage.Write(settings, options.Replaced);
        return options with { Settings = settings.WrittenMemory, Random = random, Finish = WriteFiles };

        void WriteFiles(IDisk disk, SnapshotReader backup, IReadOnlyList<LineageMark> lineage)
        {
            MemberId self = origin.Identity.Member;
            Generation generation = Generation
                .Begin(GenerationKind.Restored, StoreContent.Of(disk).Backup, time, random)
                .After([.. lineage, .. options.Replaced]);
            NoteFile.Write(disk, DirectoryIds.FileName, DirectoryIds.LinesOfNew(self, random.Next() | 1));
            if (first.Count > 1)
            {
                // In etcd's guide, the members are then started without --initial-cluster.
                IEnumerable<Peer> others = from each in first where each.Id != self select each.ToPeer();
                NoteFile.Write(disk, PeersFile.FileName, PeersFile.LinesOf(others));
            }

            FormerPeers.Write(disk, backup, member.InitialAdvertisePeerUrls);
            IdentityFile.Write(disk, origin with { Generation = generation });
        }
    }
}
