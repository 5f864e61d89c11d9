using Keelson.Etcd.Client;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Stores;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Hosting.Backups;

/// <summary>
/// Saves the control plane that runs over a data directory. The file gets its name when it is checked.
/// </summary>
internal sealed class ClusterBackup(HostContext context, IProgress<ulong> remainingBytes)
{
    /// <exception cref="IOException">The store does not respond, or the file cannot be written.</exception>
    public async Task RunAsync(string directory, string file, CancellationToken stop)
    {
        if (MachineDirectory.Read(directory) is { IsMaster: false } machine)
        {
            throw machine.RefuseAsNoMaster(directory);
        }

        RequireUsableTarget(file);
        using BackupOrigin source = await BackupOrigin.OpenAsync(directory);
        await RunAsync(source, directory, file, stop);
    }

    /// <summary>The backup gets the revision of <paramref name="source"/>.</summary>
    /// <exception cref="IOException">The store does not respond, or the file cannot be written.</exception>
    public async Task RunAsync(BackupOrigin source, string directory, string file, CancellationToken stop)
    {
        RequireReplaceable(file, source);
        if (!source.HasMajority)
        {
            await context.Warnings.WriteLineAsync(
                $"the store has no majority: the backup has what {source.Member.Address} knows, and may lack later "
                + "writes");
        }

        var manifest = BackupManifest.Of(source, directory, context.Time.GetUtcNow());
        await SaveAsync(source.Member, manifest, directory, file, stop);
    }

    private static bool HasContent(string file) => new FileInfo(file) is { Exists: true, Length: > 0 };

    private static void RequireUsableTarget(string file)
    {
        if (Directory.Exists(file))
        {
            throw new IOException($"{file} is a directory: name a file in it");
        }

        if (!Directory.Exists(Path.GetDirectoryName(file)))
        {
            throw new IOException($"{file} is in a directory that does not exist: create that");
        }

        if (HasContent(file) && !BackupArchive.IsArchive(file))
        {
            throw new IOException($"{file} exists, and is not an earlier backup: name another file, or delete it");
        }
    }

    /// <summary>
    /// The file may be all that is left of a lost cluster, whose machine was rebuilt with its cron jobs.
    /// </summary>
    private static void RequireReplaceable(string file, BackupOrigin source)
    {
        if (!HasContent(file))
        {
            return;
        }

        if (BackupHead.Find(file) is not { } head || !head.Cluster.IsSameAs(source.Cluster))
        {
            throw new IOException(
                $"{file} exists, and is not known to be a backup of this cluster: name another file, or delete it");
        }

        if (head.Revision > source.Revision)
        {
            throw new IOException(
                $"{file} has a later state (revision {head.Revision}) than the store at {source.Member.Address} "
                + $"({source.Revision}): name another file, or delete it");
        }
    }

    private async Task SaveAsync(
        StoreConnection source, BackupManifest manifest, string directory, string file, CancellationToken stop)
    {
        using BackupWork work =
            BackupWork.TryBegin(file) ?? throw new IOException($"another backup to {file} is being written");
        using var connection = new ServerConnection(source.Channel, EtcdCallOptions.None);
        await SnapshotDownload.RunAsync(connection, work.Store, remainingBytes, stop);
        // After the snapshot: a key is in the file before it encrypts, and stays for one rotation more.
        bool hasKey = File.Exists(SecretsKeyFile.PathIn(directory));
        BackupArchive.Write(
            work.Archive,
            hasKey ? manifest with { Format = BackupManifest.NewestFormat } : manifest,
            BackupArchive.Contents.Concat(hasKey ? [BackupArchive.SecretsKeyName] : []).Select(
                name => (name, name == BackupArchive.StoreName ? work.Store : Path.Combine(directory, name))),
            stop);
        BackupArchive.Read(work.Archive, folder: null, stop);
        File.Move(work.Archive, file, overwrite: true);
        SnapshotRestore.Sync(Path.GetDirectoryName(file)!);
    }
}
