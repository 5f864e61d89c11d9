using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Etcd;
using Keelson.Raft.Membership;
using Keelson.Store;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Repairs;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Startup;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Takeover;

/// <summary>
/// Creates a store from a directory that etcd wrote, next to etcd's files, which are not changed. The member and its
/// cluster keep their ids (decision 10).
/// </summary>
/// <param name="disk">The data directory, open.</param>
/// <param name="logger">Logs what is done.</param>
internal sealed class EtcdTakeover(IDisk disk, string directory, StoreServerOptions options, ILogger logger)
{
    private string EtcdFiles => Path.Combine(directory, EtcdDirectory.Folder);

    private bool HasStore => disk.List().Any(IsOfStore);

    /// <summary>Does nothing in a directory without etcd's files. Safe to interrupt and repeat.</summary>
    /// <exception cref="IOException">The files cannot be taken over, and the message says what to do.</exception>
    public async Task RunAsync(PeerTls tls, CancellationToken stopping)
    {
        TakeoverMark? mark = TakeoverMark.Read(directory);
        if (mark?.Stage == TakeoverMark.Begun)
        {
            DeleteUnfinished();
        }

        if (mark?.Stage == TakeoverMark.HandedBack && HasStore)
        {
            RequireUnchanged(mark);
            new EtcdHandback(directory, options.LogDirectory).TakeBack(disk);
        }
        else if (!Directory.Exists(EtcdFiles))
        {
            RequireNoLogOfEtcd();
        }
        else if (HasStore)
        {
            RequireUnchanged(mark);
            logger.KeptEtcdFiles(EtcdFiles);
        }
        else if (!HasDatabase())
        {
            throw new IOException(
                $"expected etcd's database in {EtcdFiles}, found no snap/db: restore a backup, or move {EtcdFiles} "
                + "away to begin an empty store");
        }
        else
        {
            using var etcd = new EtcdDirectory(directory);
            await TakeUnlessJoiningAsync(etcd, mark, tls, stopping);
        }
    }

    /// <summary>Unlike <see cref="File.Exists"/>, this does not call a file missing that it may not see.</summary>
    /// <exception cref="IOException">etcd's folder is another user's.</exception>
    private bool HasDatabase()
    {
        try
        {
            _ = File.GetAttributes(EtcdDirectory.DatabaseIn(directory));
            return true;
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
        catch (UnauthorizedAccessException exception)
        {
            throw new IOException(
                $"etcd's files in {EtcdFiles} cannot be read: permission denied. Run as their owner, or give them to "
                    + "this user with `chown -R`",
                exception);
        }
    }

    /// <summary>A member that joins a running cluster starts as an empty one, and leaves etcd's files alone.</summary>
    private async Task TakeUnlessJoiningAsync(
        EtcdDirectory etcd, TakeoverMark? mark, PeerTls tls, CancellationToken stopping)
    {
        var passed = new TakeoverMark(TakeoverMark.TakenOver, etcd.Applied);
        if (File.Exists(Path.Combine(directory, RejoinRequest.FileName)))
        {
            Pass(etcd, passed);
            return;
        }

        try
        {
            await TakeAsync(etcd, isNew: mark != passed, tls, stopping);
        }
        catch (LostLogException)
        {
            Pass(etcd, passed);
            throw;
        }
    }

    /// <summary>
    /// Without the mark, the next start would think that etcd has run since. And the flags may name no other member,
    /// as on the first of a cluster that has grown.
    /// </summary>
    private void Pass(EtcdDirectory etcd, TakeoverMark mark)
    {
        if (etcd.ReadLog(options.LogDirectory))
        {
            var notes = new FolderNotes(directory);
            NodeIdentity identity = etcd.Log.Identity!;
            ClusterNote.Write(notes, identity.Cluster);
            if (!PeersFile.Exists(directory))
            {
                IEnumerable<Member> others =
                    new EtcdMembers(etcd.Database, etcd.Log.Tail).All.Where(each => each.ID != identity.Member.Value);
                new PeersFile(notes, [], logger).Keep([.. others.Select(PeerUrls.ToPeer)]);
            }
        }

        mark.Write(disk);
    }

    private static bool IsOfStore(string name) =>
        name == IdentityFile.FileName || RootSlots.IsFileName(name) || RootRecord.MayName(name)
        || SplitDisk.IsOfLog(name) || LogReach.IsFileName(name);

    /// <param name="isNew">Whether no store has been made from these files yet.</param>
    private async Task TakeAsync(EtcdDirectory etcd, bool isNew, PeerTls tls, CancellationToken stopping)
    {
        RequireComplete(etcd);
        // The members get new directories under their old IDs, so what an earlier store knew of them is void.
        NoteFile.Delete(disk, DirectoryIds.FileName);
        NoteFile.Delete(disk, CommitNote.FileName);
        NodeIdentity identity = etcd.Log.Identity!;
        IReadOnlyCollection<Member> members = FindMembers(etcd, identity.Member);
        logger.TakingOver(EtcdFiles, identity.Member.ToString(), members.Count, etcd.Log.Tail.Count);
        var links = new SocketLinks(tls, options.LocalPeerAddress);
        var round = new TakeoverRound(identity, etcd.End, members)
        {
            IsRestore = isNew && etcd.IsJustRestored,
            Surveyor = new Surveyor(new MemberPlatform(links, new FolderNotes(directory), logger), static _ => false),
        };
        bool isSource = members.Count == 1 || await round.RunAsync(options, tls, logger, stopping);
        new TakeoverMark(TakeoverMark.Begun, etcd.Applied).Write(disk);
        RestoreResult? restored = isSource
            ? await Task.Run(() => Restore(etcd, identity.Member, members, stopping), stopping)
            : null;
        var origin = new MemberOrigin(identity, isSource ? [identity.Member] : []);
        IdentityFile.Write(disk, origin with { HasUsers = restored is { AuthWasEnabled: true } });
        new TakeoverMark(TakeoverMark.TakenOver, etcd.Applied).Write(disk);
        if (restored is null)
        {
            logger.JoinsTakeover(EtcdFiles);
        }
        else
        {
            logger.TookOver(EtcdFiles, restored.Revision.Value);
        }
    }

    private void RequireComplete(EtcdDirectory etcd)
    {
        etcd.RequireLog(options.LogDirectory);
        if (options.V2Deprecation is not ("write-only-drop-data" or "gone") && etcd.HasV2Keys)
        {
            throw new IOException(
                $"{EtcdFiles} has keys of the v2 API, which cannot be taken over: read them from etcd to set them "
                + "again later, then start with --v2-deprecation=write-only-drop-data");
        }
    }

    private IReadOnlyCollection<Member> FindMembers(EtcdDirectory etcd, MemberId self)
    {
        IReadOnlyCollection<Member> members = new EtcdMembers(etcd.Database, etcd.Log.Tail).All;
        Member own = members.FirstOrDefault(member => member.ID == self.Value) ?? throw new IOException(
            $"{EtcdFiles} belongs to member {self}, which its own data does not list: it was removed, or never "
            + "caught up. Add it to the cluster again, and start it with an empty directory");
        return options.ForceNewCluster ? [new Member(own) { IsLearner = false }] : members;
    }

    /// <summary>
    /// The other members start as learners without data, and catch up and become voters as added members do.
    /// </summary>
    private RestoreResult Restore(
        EtcdDirectory etcd, MemberId self, IReadOnlyCollection<Member> members, CancellationToken stopping)
    {
        var settings = new ProtoBuffer();
        foreach (Member member in members)
        {
            MemberRecord.WritePeer(settings, new MemberId(member.ID), member.PeerURLs, member.IsLearner);
        }

        MemberId[] others = [.. members.Select(static member => new MemberId(member.ID)).Where(id => id != self)];
        new ConfigurationSetting(default, Configuration.Of(self) with { Learners = others }).WriteTo(settings);
        var restore = new RestoreOptions
        {
            Settings = settings.WrittenMemory,
            Replay = etcd.Replay,
            Jump = etcd.IsJustRestored ? JumpTime.FirstWrite : JumpTime.Never,
            KeepsLineage = false,
        };
        try
        {
            return SnapshotRestore.BuildIn(disk, etcd.Database, restore, stopping);
        }
        catch
        {
            // Free the disk space, which etcd may need.
            DeleteUnfinished();
            throw;
        }
    }

    private void DeleteUnfinished()
    {
        foreach (string name in disk.List().Where(IsOfStore))
        {
            disk.Delete(name);
        }

        disk.Sync();
        disk.Delete(TakeoverMark.FileName);
    }

    /// <summary>
    /// If etcd has run since, it and the store may each have writes that the other lacks; only the owner can choose.
    /// </summary>
    private void RequireUnchanged(TakeoverMark? mark)
    {
        // Files that this user may not read do not stop a store that no longer needs them.
        if (!File.Exists(EtcdDirectory.DatabaseIn(directory)))
        {
            return;
        }

        using var etcd = new EtcdDirectory(directory);
        if (mark?.Applied != etcd.Applied)
        {
            throw new IOException(
                $"{directory} holds a store, and in {EtcdFiles} files of an etcd that has run there since: move "
                + $"{EtcdFiles} away to continue with the store, or into an empty data directory to take it over");
        }
    }

    /// <summary>Refuses etcd's log without its data: clients that expect the data would get an empty store.</summary>
    private void RequireNoLogOfEtcd()
    {
        if (EtcdDirectory.HasLog(options.LogDirectory) && !HasStore)
        {
            throw new IOException(
                $"{options.LogDirectory} has a log of etcd, but {directory} has no data: correct --data-dir, or delete "
                + "that log to start over");
        }
    }
}
