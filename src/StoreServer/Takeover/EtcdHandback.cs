using System.Security.Cryptography;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Etcd;
using Keelson.Rpc.Certificates;
using Keelson.Store.Backup;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Snapshots;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Takeover;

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

    private const string Advice =
        "Members of a cluster stop at different revisions, so none has left files for etcd. Save a backup from the "
        + "running cluster and restore it with etcdutl on each member, or remove all members but one first.";

    private readonly string _wal = LogDirectory.Wanted(directory, walFlag);

    private string Folder => Path.Combine(directory, EtcdDirectory.Folder);

    /// <summary>The store runs and has no clients any more.</summary>
    /// <exception cref="IOException">The files cannot be written.</exception>
    public void Write(StoreEngine engine, NodeIdentity identity, ILogger logger)
    {
        MoveOldFilesAside();
        new TakeoverMark(TakeoverMark.HandedBack, First).Write(engine.Disk);
        // With a file of this name etcd refuses to start. Without one it would begin an empty store.
        File.WriteAllText(Folder, "This member's data has not been written for etcd: its log says why.\n");
        if (MemberRoster.Read(engine).Members is not [Member self])
        {
            logger.CannotHandBack(Advice);
            return;
        }

        var member = new BackupMember(identity.Member, self.Name, self.PeerURLs, self.ClientURLs);
        string partial = Folder + SnapshotRestore.PartialSuffix;
        WriteDatabase(engine, member, Path.Combine(partial, "snap"));
        WriteLog(identity, member, _wal.Length > 0 ? _wal : Path.Combine(partial, "wal"));
        SnapshotRestore.Sync(partial);
        File.Delete(Folder);
        Directory.Move(partial, Folder);
        SnapshotRestore.Sync(directory);
        logger.HandedBack(Folder);
    }

    /// <summary>
    /// Undoes the handback when the store continues: etcd must not start on files that will be stale.
    /// </summary>
    public void TakeBack(IDisk disk)
    {
        foreach (string path in (string[])[Folder, Folder + SnapshotRestore.PartialSuffix])
        {
            if (Directory.Exists(path))
            {
                Directory.Delete(path, recursive: true);
            }
        }

        File.Delete(Folder);
        if (Directory.Exists(_wal))
        {
            File.Delete(Path.Combine(_wal, LogName));
        }

        disk.Sync();
        disk.Delete(TakeoverMark.FileName);
    }

    /// <summary>Moves etcd's old files aside; only their owner may delete them.</summary>
    private void MoveOldFilesAside()
    {
        string aside = $"{Folder}.before-{DateTime.UtcNow:yyyyMMdd-HHmmss}";
        if (Directory.Exists(Folder))
        {
            Directory.Move(Folder, aside);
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
            ConsistentIndex = new LogIndex(First),
            Term = new Term(First),
        });
        using var disk = RealDisk.Open(folder);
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
            .. EtcdRecord.Encode(EtcdRecord.Metadata, Message([self, identity.Cluster.Value]), ref checksum),
            .. EtcdRecord.Encode(EtcdRecord.Snapshot, Message([0, 0]), ref checksum),
            // A change of members with its term and index; then the term, the vote and the committed index.
            .. EtcdRecord.Encode(EtcdRecord.Entry, Message([1, First, First], addition), ref checksum),
            .. EtcdRecord.Encode(EtcdRecord.State, Message([First, self, First]), ref checksum),
        ];
        PrivateFiles.CreateDirectory(folder);
        using (FileStream file = File.Create(Path.Combine(folder, LogName)))
        {
            file.Write(records);
            file.Flush(flushToDisk: true);
        }

        SnapshotRestore.Sync(folder);
    }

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
