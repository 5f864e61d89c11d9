using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Stores;
using Keelson.Rpc;
using Keelson.Store.Host.Snapshots;
using Keelson.StoreServer;

namespace Keelson.Hosting.Backups;

/// <summary>
/// Saves the control plane that runs over a data directory. The file gets its name when it is checked.
/// </summary>
internal sealed class ClusterBackup(HostContext context, IProgress<ulong> remainingBytes)
{
    private const string SimulatedNodes = "/registry/minions/simulated-";

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    /// <exception cref="IOException">The store does not respond, or the file cannot be written.</exception>
    public async Task RunAsync(string directory, string file, CancellationToken stop)
    {
        MachineFile? machine = MachineDirectory.Read(directory);
        if (machine is { IsMaster: false })
        {
            throw new IOException(
                $"{directory} belongs to the node {machine.Name}: run this on a master, such as {machine.Servers[0]}");
        }

        RequireUsableTarget(file);
        IReadOnlyList<string> flags = MachineDirectory.ReadFlags(directory);
        StoreConnection[] contacts = StoreConnection.Open(directory, flags, RequestTimeout);
        try
        {
            (StoreConnection source, long simulated) = await ChooseAsync(contacts);
            var manifest = new BackupManifest
            {
                Format = BackupManifest.FirstFormat,
                Program = ServedVersion.Program,
                Created = context.Time.GetUtcNow(),
                AcceptsMachines = machine is not null,
                SimulatedNodes = (int)simulated,
                Flags = flags,
            };
            await SaveAsync(source, manifest, directory, file, stop);
        }
        finally
        {
            Array.ForEach(contacts, static contact => contact.Dispose());
        }
    }

    /// <summary>Only an earlier backup may be overwritten, no other file.</summary>
    private static void RequireUsableTarget(string file)
    {
        string? error = Directory.Exists(file) ? "is a directory: name a file in it"
            : !Directory.Exists(Path.GetDirectoryName(file)) ? "is in a directory that does not exist: create that"
            : File.Exists(file) && new FileInfo(file).Length > 0 && !BackupArchive.IsArchive(file)
                ? "exists, and is not an earlier backup: name another file, or delete it"
            : null;
        if (error is not null)
        {
            throw new IOException($"{file} {error}");
        }
    }

    /// <summary>
    /// A member with a quorum has every acknowledged write. Without a quorum, what one member has is all that is left,
    /// and still worth saving.
    /// </summary>
    private async Task<(StoreConnection Source, long Simulated)> ChooseAsync(StoreConnection[] contacts)
    {
        RpcResult<RangeResponse>[] responses = [];
        foreach (bool needsMajority in (bool[])[true, false])
        {
            responses = await Task.WhenAll(
                contacts.Select(connection => connection.ListKeysAsync(SimulatedNodes, needsMajority)));
            if (contacts.Zip(responses).Where(static entry => entry.Second.IsOK)
                .OrderByDescending(static entry => entry.Second.Value!.Header.Revision).ToList() is [var newest, ..])
            {
                await (needsMajority ? Task.CompletedTask : context.Warnings.WriteLineAsync(
                    $"the store has no majority: the backup has what {newest.First.Address} knows, and may lack later "
                    + "writes"));
                return (newest.First, newest.Second.Value!.Count);
            }
        }

        throw new IOException(
            $"the store at {string.Join(", ", contacts.Select(static connection => connection.Address))} does not "
            + $"respond ({responses[0].Status.Message}). A backup needs it running: `keelson status` shows what to do");
    }

    private async Task SaveAsync(
        StoreConnection source, BackupManifest manifest, string directory, string file, CancellationToken stop)
    {
        string work = file + SnapshotRestore.PartialSuffix;
        string store = Path.Combine(work, BackupArchive.StoreName);
        string archive = Path.Combine(work, "backup.tar");
        await using FileStream held =
            MachineDirectory.TryHold(work) ?? throw new IOException($"another backup to {file} is being written");
        try
        {
            // A backup that was killed may have left it.
            File.Delete(archive);
            using var connection = new ServerConnection(source.Channel, EtcdCallOptions.None);
            await SnapshotDownload.RunAsync(connection, store, remainingBytes, stop);
            // After the snapshot: a key is in the file before it encrypts, and stays for one rotation more.
            bool hasKey = File.Exists(SecretsKeyFile.PathIn(directory));
            BackupArchive.Write(
                archive,
                hasKey ? manifest with { Format = BackupManifest.NewestFormat } : manifest,
                BackupArchive.Contents.Concat(hasKey ? [BackupArchive.SecretsKeyName] : []).Select(
                    name => (name, name == BackupArchive.StoreName ? store : Path.Combine(directory, name))),
                stop);
            BackupArchive.Read(archive, folder: null, stop);
            File.Move(archive, file, overwrite: true);
            SnapshotRestore.Sync(Path.GetDirectoryName(file)!);
        }
        finally
        {
            // Delete only our own files: the folder may have existed before.
            Array.ForEach([store, archive, held.Name], File.Delete);
            if (!Directory.EnumerateFileSystemEntries(work).Any())
            {
                Directory.Delete(work);
            }
        }
    }
}
