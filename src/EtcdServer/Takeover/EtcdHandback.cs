using System.Security.Cryptography;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Base.Tasks;
using Keelson.Etcd;
using Keelson.Rpc.Certificates;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.SnapshotFiles;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Takeover;

/// <summary>
/// The last step of a downgrade: a member that stops leaves files on which etcd 3.5 starts. They are as those of
/// <c>etcdutl snapshot restore</c>: a database, and a log whose only entry adds the member.
/// </summary>
/// <param name="walFlag">--wal-dir, where etcd will look for its log.</param>
internal sealed class EtcdHandback(string directory, string walFlag)
{
    private const string LogName = "0000000000000000-0000000000000000.wal";
    private const int PieceBytes = 1 << 20;
    private const long First = 1;

    /// <summary>The log's second record names its member, and ends well within this many bytes.</summary>
    private const int LogHeadBytes = 128;

    private const string Placeholder = "This member's data has not been written for etcd: its log says why.\n";

    private const string Advice =
        "Members of a cluster stop at different revisions, so none has left files for etcd. Save a backup from the "
        + "running cluster and restore it with etcdutl on each member, or remove all members but one first.";

    private readonly string _wal = LogDirectory.Wanted(directory, walFlag);

    private string Folder => Path.Combine(directory, EtcdDirectory.Folder);

    private string Partial => Folder + SnapshotRestore.PartialSuffix;

    /// <summary>The store runs and has no clients any more.</summary>
    /// <exception cref="IOException">The files cannot be written.</exception>
    public void Write(StoreEngine engine, NodeIdentity identity, ILogger logger)
    {
        MoveOldFilesAside();
        new TakeoverMark(TakeoverMark.HandedBack, First).Write(engine.Disk);
        // With a file of this name etcd refuses to start. Without one it would begin an empty store.
        File.WriteAllText(Folder, Placeholder);
        if (MemberRoster.Read(engine).Members is not [Member self])
        {
            logger.CannotHandBack(Advice);
            return;
        }

        var member = new BackupMember(identity.Member, self.Name, self.PeerURLs, self.ClientURLs);
        WriteDatabase(engine, member, Path.Combine(Partial, "snap"));
        WriteLog(identity, member, _wal.Length > 0 ? _wal : Path.Combine(Partial, "wal"));
        DurableFiles.SyncDirectory(Partial);
        File.Delete(Folder);
        Directory.Move(Partial, Folder);
        DurableFiles.SyncDirectory(directory);
        logger.HandedBack(Folder);
    }

    /// <summary>
    /// Undoes the handback when the store continues: etcd must not start on files that will be stale.
    /// </summary>
    /// <exception cref="IOException">The folder has files that the handback did not write.</exception>
    public void TakeBack(IDisk disk)
    {
        string[] folders = [.. ((string[])[Folder, Partial]).Where(Directory.Exists)];
        if (folders.SelectMany(FindOthersFiles).FirstOrDefault() is { } other)
        {
            throw new IOException(
                $"expected only the files that were written for etcd at the last stop, found {other}: move {Folder} "
                + "away to continue with the store, or into an empty data directory to take it over");
        }

        Array.ForEach(folders, static folder => Directory.Delete(folder, recursive: true));
        if (IsPlaceholder())
        {
            File.Delete(Folder);
        }

        string log = Path.Combine(_wal, LogName);
        if (_wal.Length > 0 && IdentityFile.TryRead(disk) is { } origin && IsLogOf(origin.Identity, log))
        {
            File.Delete(log);
        }

        disk.Sync();
        disk.Delete(TakeoverMark.FileName);
    }

    /// <summary>A backup that etcdutl has restored there, for example, also has a file that ends with .snap.</summary>
    private static IEnumerable<string> FindOthersFiles(string folder) =>
        Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).Where(file =>
            Path.GetRelativePath(folder, file) is not ("snap/db" or $"snap/{RealDisk.LockName}" or $"wal/{LogName}"));

    /// <summary>Every etcd gives its first log this name, and --wal-dir may lead to another's by now.</summary>
    private static bool IsLogOf(NodeIdentity identity, string path)
    {
        if (!File.Exists(path))
        {
            return false;
        }

        using FileStream file = File.OpenRead(path);
        var head = new byte[LogHeadBytes];
        int length = file.ReadAtLeast(head, head.Length, throwOnEndOfStream: false);
        return head.AsSpan(0, length).IndexOf(Metadata(identity)) >= 0;
    }

    /// <summary>A power failure may have cut the placeholder short.</summary>
    private bool IsPlaceholder() => File.Exists(Folder) && new FileInfo(Folder).Length <= Placeholder.Length
        && Placeholder.StartsWith(File.ReadAllText(Folder), StringComparison.Ordinal);

    /// <summary>Moves aside etcd's old files and whatever else is in the way, for their owner to delete.</summary>
    private void MoveOldFilesAside()
    {
        string suffix = $".before-{DateTime.UtcNow:yyyyMMdd-HHmmss}";
        string aside = Folder + suffix;
        foreach (string path in ((string[])[Folder, Partial]).Where(Path.Exists))
        {
            // Directory.Move moves files too.
            Directory.Move(path, path + suffix);
        }

        if (EtcdDirectory.HasLog(_wal))
        {
            string wal = Directory.CreateDirectory(Path.Combine(aside, "wal")).FullName;
            foreach (string file in Directory.GetFiles(_wal, EtcdLog.Pattern))
            {
                File.Move(file, Path.Combine(wal, Path.GetFileName(file)));
            }
        }
    }

    private static void WriteDatabase(StoreEngine engine, BackupMember member, string folder)
    {
        using BackupStream backup = engine.Snapshots.Begin([member], static state => state with
        {
            HasStorageVersion = false,
            Lineage = [],
            ConsistentIndex = new LogIndex(First),
            Term = new Term(First),
        });
        using IOwnedDisk disk = RealDisk.Open(folder);
        using IDiskFile file = disk.Open("db", DiskOpenMode.New);
        var piece = new byte[PieceBytes];
        long length = 0;
        for (int read; (read = backup.Read(piece)) > 0; length += read)
        {
            file.Write(length, piece.AsSpan(0, read));
        }

        file.Truncate(length - SHA256.HashSizeInBytes);
        file.Sync();
        File.Delete(Path.Combine(folder, RealDisk.LockName));
        disk.Sync();
    }

    private static void WriteLog(NodeIdentity identity, BackupMember member, string folder)
    {
        ulong self = identity.Member.Value;
        byte[] addition = Message([0, 0, self], member.ToJson());
        uint checksum = 0;
        byte[] records =
        [
            .. EtcdRecord.Encode(EtcdRecord.Checksum, default, ref checksum),
            .. EtcdRecord.Encode(EtcdRecord.Metadata, Metadata(identity), ref checksum),
            .. EtcdRecord.Encode(EtcdRecord.Snapshot, Message([0, 0]), ref checksum),
            // A change of members with its term and index; then the term, the vote and the committed index.
            .. EtcdRecord.Encode(EtcdRecord.Entry, Message([1, First, First], addition), ref checksum),
            .. EtcdRecord.Encode(EtcdRecord.State, Message([First, self, First]), ref checksum),
        ];
        PrivateFiles.CreateDirectory(folder);
        using (FileStream file = File.Open(Path.Combine(folder, LogName), FileMode.CreateNew))
        {
            file.Write(records);
            file.FlushDurably();
        }

        DurableFiles.SyncDirectory(folder);
    }

    private static byte[] Metadata(NodeIdentity identity) => Message([identity.Member.Value, identity.Cluster.Value]);

    /// <summary>These messages have numbers in their first fields, and perhaps bytes in the next.</summary>
    private static byte[] Message(ulong[] numbers, byte[]? bytes = null)
    {
        var message = new ProtoBuffer();
        for (int index = 0; index < numbers.Length; index++)
        {
            message.Varint(index + 1, numbers[index]);
        }

        message.Bytes(numbers.Length + 1, bytes);
        byte[] encoded = message.Written.ToArray();
        message.Release();
        return encoded;
    }
}
