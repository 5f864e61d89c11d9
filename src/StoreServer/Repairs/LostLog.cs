using Keelson.Rpc.Certificates;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Snapshots;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Repairs;

/// <summary>The directory of a member that may have lost its log.</summary>
internal sealed class LostLog(string directory, StoreServerOptions options)
{
    /// <summary>Says why the member must be replaced.</summary>
    public const string FileName = "lost-log";

    /// <summary>The other members as this one knew them last; none if it was alone, or has lost everything.</summary>
    public IReadOnlyList<Peer> KnownPeers => [.. PeersFile.Read(directory), .. PeersFile.ReadFile(options.PeersCopy)];

    /// <summary>Looks for what shows a loss without a look into the log.</summary>
    /// <exception cref="LostLogException">The member belongs to a cluster, and must not start under its ID.</exception>
    public void Check()
    {
        bool hasNamedPeers = InitialMembers.Of(options).Count > 1;
        if (options.ReplacesMembers && hasNamedPeers && !DataDirectory.HasMember(options)
            && LogDirectory.IsOrphan(directory, options.LogDirectory))
        {
            throw new LostLogException("this member has a log, but its data directory is empty");
        }

        if (KnownPeers.Count == 0 && NoteFile.Read(directory, FileName) is null)
        {
            return;
        }

        using IOwnedDisk disk = RealDisk.Open(directory);
        // With etcd's files, the takeover decides who the member is.
        bool isOfEtcd = Directory.Exists(Path.Combine(directory, "member")) && !disk.List().Any(DamagedFiles.HasData);
        if (options.ForceNewCluster && !isOfEtcd && !disk.List().Any(MayHaveWrites))
        {
            throw new IOException(
                $"expected data in {directory} to force a new cluster from, found none. Start without "
                + "--force-new-cluster if most other members are left; otherwise force another, or restore a backup");
        }

        if (options.ForceNewCluster)
        {
            // The members that relied on this one's promises never run again.
            NoteFile.Delete(disk, FileName);
            return;
        }

        if (NoteFile.Read(disk, FileName) is { } cause)
        {
            throw new LostLogException(string.Join(' ', cause));
        }

        if (!isOfEtcd && !IdentityFile.IsWhole(disk))
        {
            throw new LostLogException($"this member's file \"{IdentityFile.FileName}\" is missing or damaged");
        }

        if (options.ReplacesMembers && LogDirectory.IsLost(directory, options.LogDirectory))
        {
            throw new LostLogException("the directory of this member's log is empty");
        }
    }

    /// <summary>Keeps every later start from using the member's ID, whatever the files look like by then.</summary>
    public static void Note(string directory, string cause)
    {
        PrivateFiles.Write(Path.Combine(directory, FileName), cause + '\n');
        SnapshotRestore.Sync(directory);
    }

    /// <summary>Null if the directory no longer says who the member was.</summary>
    public NodeIdentity? FindIdentity()
    {
        using IOwnedDisk disk = RealDisk.Open(directory);
        return IdentityFile.IsWhole(disk) ? IdentityFile.TryRead(disk)?.Identity : null;
    }

    /// <summary>Gives up the identity in a cluster that never formed. A member that has entries keeps it.</summary>
    public void UndoFalseStart()
    {
        using IOwnedDisk disk = LogDirectory.Open(directory);
        if (!EarlierWrites.ExistIn(disk))
        {
            NoteFile.Delete(disk, IdentityFile.FileName);
        }
    }

    /// <summary>Sets the old member's files aside, and gives the directory to its successor.</summary>
    public void HandTo(MemberOrigin successor, string cause)
    {
        using IOwnedDisk disk = RealDisk.Open(directory);
        Note(directory, cause);
        LogDirectory.Abandon(disk, directory, options.LogDirectory);
        DamagedFiles.SetAllAside(disk);
        IdentityFile.Write(disk, successor);
        DamageNote.Delete(disk);
        NoteFile.Delete(disk, FileName);
    }

    private static bool MayHaveWrites(string name) =>
        name == LogLink.InData || (DamagedFiles.HasData(name) && name != IdentityFile.FileName);
}
