using Keelson.Base.Codec;
using Keelson.Base.Tasks;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Rpc.Certificates;
using Keelson.Store;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Startup;

namespace Keelson.Machines.Backups;

/// <summary>
/// Makes a new or used data directory that of a first master with a backup's state, completely or not at all.
/// </summary>
internal sealed class ClusterRestore(TimeProvider time, IProgress<(long Done, long Total)>? progress = null)
{
    private static readonly string[] Parts = ["pki", "store"];

    /// <summary>What a new file system or an interrupted restore has, and what people put there first.</summary>
    private static readonly string[] Harmless =
    [
        "lost+found", "node", "backups", "images", "manifests", "flags", HintFile.LaterBackups.Name,
        SnapshotRestore.PartialSuffix, UnpackedBackup.FolderName,
    ];

    /// <summary>Adds files to the folder that it is given. They take effect together with the restored state.</summary>
    public Action<BackupManifest, string>? Stage { get; init; }

    public RestoreKind Kind { get; init; }

    /// <inheritdoc cref="EngineTuning.MayCompress"/>
    public bool MayCompress { get; init; } = true;

    private bool IsDrill => Kind == RestoreKind.Drill;

    /// <exception cref="IOException">The directory is foreign, or has parts on other disks.</exception>
    public static void RequireUsable(string directory)
    {
        MachineLife.In(directory).Settle(new MachineCommand.Prepare());
        RequireEmptyOrOfMachine(directory);
        RequireOneDisk(directory);
    }

    /// <summary>The directory and those above it that do not exist yet, the innermost first.</summary>
    public static string[] ListMissing(string directory) =>
        [.. SelfAndParentsOf(directory).TakeWhile(static path => !Directory.Exists(path))];

    /// <exception cref="IOException">The file is corrupt, or the directory is in use or foreign.</exception>
    public async Task<(BackupManifest Manifest, RestoreResult Store, string? Replaced)> RunAsync(
        string file, string directory, CancellationToken stop) =>
        await RunAsync(ClusterSource.OfArchive(file, stop), directory, stop);

    /// <inheritdoc cref="RunAsync(string, string, CancellationToken)"/>
    public async Task<(BackupManifest Manifest, RestoreResult Store, string? Replaced)> RunAsync(
        ClusterSource source, string directory, CancellationToken stop)
    {
        RequireUsable(directory);
        string[] made = ListMissing(directory);
        bool hadLock = File.Exists(Path.Combine(directory, MachineDirectory.LockFile));
        var life = MachineLife.In(directory);
        (string work, string stage) = (life.Files.PathOf(StateExchange.Work), life.Files.PathOf(StateExchange.Stage));
        using IDisposable held = life.Hold();
        await using FileStream? heldStore = HoldStore(directory);
        try
        {
            life.Files.DeleteTree(StateExchange.Work);
            (BackupManifest manifest, long laterRevisions) = await source.UnpackAsync(work);
            RestoreResult store = await RestoreStoreAsync(manifest, laterRevisions, work, stop);
            PrivateFiles.CreateDirectory(stage);
            Array.ForEach(Parts, part => Directory.Move(Path.Combine(work, part), Path.Combine(stage, part)));
            LaterBackups.Forget(directory, manifest, stage);
            Stage?.Invoke(manifest, stage);
            if (IsDrill)
            {
                Succession.Copy.Write(new FolderNotes(Path.Combine(stage, "store")));
            }

            Array.ForEach(made, DurableFiles.SyncName);
            MachineStage next = Kind == RestoreKind.Directory ? MachineStage.Settled : MachineStage.Restored;
            MachineRecord Next(MachineRecord own) => own with { Stage = next, HasHadStore = true, IsDrill = IsDrill };
            return (manifest, store, new StateExchange(life).Run(Next, time.GetUtcNow()));
        }
        catch when (life.TryRead()?.Exchange is null)
        {
            life.Files.DeleteTree(StateExchange.Work);
            if (!hadLock)
            {
                life.Files.Delete(MachineDirectory.LockFile);
            }

            Array.ForEach(made, OwnFiles.DeleteIfEmpty);
            throw;
        }
    }

    private static IEnumerable<string> SelfAndParentsOf(string directory)
    {
        for (string? one = directory; one is not null; one = Path.GetDirectoryName(one))
        {
            yield return one;
        }
    }

    /// <summary>A single machine that runs holds only the lock of its store.</summary>
    private static FileStream? HoldStore(string directory)
    {
        string store = Path.Combine(directory, "store");
        return !File.Exists(Path.Combine(store, RealDisk.LockName)) ? null
            : MachineDirectory.TryHold(store, RealDisk.LockName)
                ?? throw new IOException($"{directory} is in use by another keelson: stop that first");
    }

    /// <summary>A restore exchanges whole folders, which would leave the disk that somebody has chosen.</summary>
    private static void RequireOneDisk(string directory)
    {
        foreach (string folder in Parts.Select(part => Path.Combine(directory, part)))
        {
            if (Directory.Exists(folder) && OwnFiles.IsElsewhere(folder))
            {
                throw new IOException(
                    $"{folder} is a mount point or a link, and a restore replaces it as a whole: unmount or remove it, "
                    + "restore, and then move the new folder's files to that disk in place of the old ones");
            }
        }
    }

    private static void RequireEmptyOrOfMachine(string directory)
    {
        // `keelson install up` makes an empty folder.
        string[] names = !Directory.Exists(directory) ? [] :
        [
            .. Directory.EnumerateFileSystemEntries(directory)
                .Where(static path => !Directory.Exists(path) || Directory.EnumerateFileSystemEntries(path).Any())
                .Select(static path => Path.GetFileName(path)).Order(StringComparer.Ordinal),
        ];
        bool isOfMachine = OwnFiles.IsDataDirectory(directory) || names.Any(StateExchange.IsFolder);
        if (!isOfMachine && names.Except(Harmless).FirstOrDefault() is { } found)
        {
            throw new IOException($"{directory} is not empty (it has {found}), and is not a data directory of "
                + "`keelson up` or `keelson join`: move that away, or name theirs or a new one with --data-dir");
        }
    }

    private async Task<RestoreResult> RestoreStoreAsync(
        BackupManifest manifest, long laterRevisions, string work, CancellationToken stop)
    {
        long bump = RestorePlan.BumpOf(manifest, laterRevisions, time.GetUtcNow());
        var options = new RestoreOptions
        {
            RevisionBump = bump,
            Progress = progress,
            Jump = JumpTime.Never,
            Tuning = new EngineTuning { MayCompress = () => MayCompress },
            Replaced = IdentityFile.FindMarks(Path.Combine(Path.GetDirectoryName(work)!, "store")),
            Replay = state => Amend(state, new SkippedRevisions(manifest.Revision, manifest.Revision + bump)),
        };
        // The cluster gets an id that no other has, so its member refuses the old masters wherever it runs.
        var member = new StoreServerOptions { InitialClusterToken = $"{Guid.NewGuid()}" };
        return await MemberRestore.RunAsync(
            Path.Combine(work, BackupArchive.StoreName), Path.Combine(work, "store"), options, member, stop);
    }

    private void Amend(IRestoredState state, SkippedRevisions skipped)
    {
        var request = new ProtoBuffer();
        foreach (KeyRange keys in RestorePlan.OfOldMasters.Concat(IsDrill ? RestorePlan.OfRealMachines : []))
        {
            RequestEncoder.DeleteRange(request, keys);
            state.Apply(RequestKind.DeleteRange, request.Written);
            request.Clear();
        }

        RequestEncoder.Put(request, skipped.Key, "", options: null);
        state.Apply(RequestKind.Put, request.Written);
        request.Release();
    }
}
