using Google.Protobuf;
using Keelson.Base.Seams;
using Keelson.Etcd;
using Keelson.Store;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Mvcc;
using Keelson.Store.SnapshotFiles;

namespace Keelson.EtcdServer.Takeover;

/// <summary>The data directory of an etcd that has stopped. It is only read, and etcd cannot start meanwhile.</summary>
public sealed class EtcdDirectory : IDisposable
{
    /// <summary>etcd keeps everything below this name.</summary>
    internal const string Folder = "member";

    private readonly string _directory;
    private readonly FileStream _lock;
    private readonly IDiskFile _file;
    private readonly string? _v2Snapshot;
    private EtcdLog? _log;

    /// <exception cref="IOException">The directory is not etcd's, or etcd still runs.</exception>
    /// <exception cref="StoreDamageException">Its database is damaged.</exception>
    public EtcdDirectory(string directory)
    {
        _directory = directory;
        string own = DatabaseIn(directory);
        _lock = Lock(directory, own);
        try
        {
            string folder = Path.GetDirectoryName(own)!;
            _v2Snapshot = Directory.EnumerateFiles(folder, "*.snap").MaxBy(EtcdLog.IndexOf);
            DatabasePath = FindReceived(folder, own) ?? own;
            _file = SnapshotRestore.OpenSnapshot(DatabasePath);
            Database = new SnapshotReader(_file, DatabasePath);
        }
        catch
        {
            _file?.Dispose();
            _lock.Dispose();
            throw;
        }
    }

    /// <summary>etcd's database, which has the form of a backup without checksum.</summary>
    public string DatabasePath { get; }

    internal SnapshotReader Database { get; }

    /// <summary>The last entry that the database has. It rises whenever etcd runs.</summary>
    internal long Applied => Database.ReadConsistentIndex().Value;

    /// <summary>What <see cref="ReadLog"/> has found.</summary>
    internal EtcdLog Log => _log!;

    /// <summary>
    /// Whether etcdutl wrote the files, and etcd has had no leader since. It writes a snapshot of term 1
    /// (etcdutl/snapshot/v3_snapshot.go). A founder that has seen no election has that term too, but no snapshot.
    /// </summary>
    internal bool IsJustRestored => End.Term == 1 && _v2Snapshot is not null;

    /// <summary>The position that this member has reached.</summary>
    internal EtcdPosition End => (ulong)Applied > Log.End.Index
        ? new EtcdPosition(Math.Max((ulong)Database.ReadTerm().Value, Log.End.Term), (ulong)Applied)
        : Log.End;

    internal bool HasV2Keys =>
        Log.SetsV2Keys || (_v2Snapshot is not null && EtcdV2Keys.AreIn(File.ReadAllBytes(_v2Snapshot)));

    /// <summary>Refuses a database that etcd has left in a directory in which Keelson has continued.</summary>
    /// <param name="path">Any file or data directory that is to be restored.</param>
    /// <exception cref="IOException">It is such a database.</exception>
    public static void RequireNotTakenOver(string path)
    {
        string database = Directory.Exists(path) ? DatabaseIn(path) : path;
        string directory = Path.GetFullPath(Path.Combine(database, "..", "..", ".."));
        if (DatabaseIn(directory) == Path.GetFullPath(database)
            && TakeoverMark.Read(directory) is { Stage: TakeoverMark.TakenOver })
        {
            throw new IOException(
                $"{database} is etcd's, and lacks the writes since Keelson took over {directory}. To get those, run "
                + "`etcdctl snapshot save` against the store. If you want etcd's data, as after going back to etcd, "
                + $"copy the folder {Folder} into an empty directory, and name that one");
        }
    }

    /// <summary>Makes a restore of <see cref="DatabasePath"/> also replay the entries that only the log has.</summary>
    /// <param name="options">The other settings of the restore.</param>
    /// <param name="walDirectory">etcd's <c>--wal-dir</c>; may be empty.</param>
    /// <exception cref="IOException">The log is missing, or does not continue the database.</exception>
    /// <exception cref="StoreDamageException">The log is damaged.</exception>
    public RestoreOptions Complete(RestoreOptions options, string walDirectory)
    {
        RequireLog(walDirectory);
        ulong writer = Log.Identity!.Member.Value;
        if (walDirectory.Length > 0 && new EtcdMembers(Database, []).All.All(member => member.ID != writer))
        {
            throw new IOException(
                $"expected the log of a member that {DatabasePath} lists, found that of {writer:x}: correct --wal-dir");
        }

        return options with
        {
            SkipChecksum = true,
            Jump = JumpTime.Never,
            Replay = state =>
            {
                Replay(state);
                // As in a restored backup, alarms belong to the old cluster.
                SetAlarms(state, AlarmRequest.Types.AlarmAction.Deactivate, [.. Alarms(), .. RaisedInLog()]);
            },
        };
    }

    public void Dispose()
    {
        _file.Dispose();
        _lock.Dispose();
    }

    internal static string DatabaseIn(string directory) => Path.Combine(directory, Folder, "snap", "db");

    /// <summary>After a crash, only the log has the latest writes.</summary>
    internal void RequireLog(string walDirectory)
    {
        if (!ReadLog(walDirectory))
        {
            throw new IOException(
                $"expected etcd's log beside its database in {Path.Combine(_directory, Folder)}, found none: name its "
                + $"directory with --wal-dir. If it is lost, `keelson import {DatabasePath} --skip-hash-check "
                + "--data-dir NEW` takes the database, which may lack the latest writes");
        }
    }

    /// <summary>False if there is none.</summary>
    /// <param name="walDirectory">Searched before the default location; may be empty.</param>
    internal bool ReadLog(string walDirectory)
    {
        string? logDirectory =
            ((string[])[walDirectory, Path.Combine(_directory, Folder, "wal")]).FirstOrDefault(HasLog);
        if (logDirectory is null)
        {
            return false;
        }

        _log = new EtcdLog((ulong)Applied, _v2Snapshot is null ? 0 : EtcdLog.IndexOf(_v2Snapshot));
        _log.ReadDirectory(logDirectory);
        return _log is { IsComplete: true, Identity: not null } ? true : throw new IOException(
            $"expected the entries after {Applied} in etcd's log in {logDirectory}, found {_log.Tail.Count} of those "
            + $"up to {_log.End.Index}: start etcd once more and stop it with SIGTERM, or restore a backup");
    }

    internal static bool HasLog(string directory) =>
        Directory.Exists(directory) && Directory.EnumerateFiles(directory, EtcdLog.Pattern).Any();

    /// <summary>Alarms first, since they decide what is refused.</summary>
    internal void Replay(IRestoredState state)
    {
        SetAlarms(state, AlarmRequest.Types.AlarmAction.Activate, Alarms());
        var replay = new EtcdReplay(state);
        foreach (EtcdEntry entry in Log.Tail.Where(static entry => !entry.ChangesMembers))
        {
            replay.Apply(entry.Data);
        }
    }

    private IEnumerable<AlarmRequest> Alarms() => Database.ReadAlarms().Select(
        static alarm => new AlarmRequest { MemberID = alarm.Member.Value, Alarm = (AlarmType)alarm.Alarm });

    private IEnumerable<AlarmRequest> RaisedInLog() => Log.Tail.Where(static entry => !entry.ChangesMembers)
        .Select(static entry => AlarmRequest.Parser.ParseFrom(ProtoField.Bytes(entry.Data, EtcdReplay.Alarm)))
        .Where(static alarm => alarm.Action == AlarmRequest.Types.AlarmAction.Activate);

    private static void SetAlarms(
        IRestoredState state, AlarmRequest.Types.AlarmAction action, IEnumerable<AlarmRequest> alarms)
    {
        foreach (AlarmRequest alarm in alarms)
        {
            alarm.Action = action;
            state.Apply(RequestKind.Alarm, alarm.ToByteArray());
        }
    }

    /// <summary>
    /// Finds a database that was received from the leader but had not replaced the member's own yet (etcd 3.6,
    /// storage/backend.go: RecoverSnapshotBackend).
    /// </summary>
    private string? FindReceived(string folder, string own)
    {
        ulong index = _v2Snapshot is null ? 0 : EtcdLog.IndexOf(_v2Snapshot);
        string received = Path.Combine(folder, $"{index:x16}.snap.db");
        using IDiskFile file = SnapshotRestore.OpenSnapshot(own);
        return File.Exists(received) && (ulong)new SnapshotReader(file, own).ReadConsistentIndex().Value < index
            ? received
            : null;
    }

    /// <summary>etcd locks its database while it runs, and .NET asks for the same lock (flock).</summary>
    private static FileStream Lock(string directory, string database)
    {
        if (!File.Exists(database))
        {
            throw new IOException($"{directory} is not a data directory of etcd: it has no member/snap/db");
        }

        try
        {
            return new FileStream(database, FileMode.Open, FileAccess.Read, FileShare.Read);
        }
        catch (IOException exception)
        {
            throw new IOException(
                $"etcd still runs on {directory}: stop it first, or import it with --endpoints", exception);
        }
    }
}
