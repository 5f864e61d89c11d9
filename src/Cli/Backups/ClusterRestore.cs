using Keelson.Base.Codec;
using Keelson.Cli.Machines;
using Keelson.Cli.Migration;
using Keelson.Store;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;

namespace Keelson.Cli.Backups;

/// <summary>Creates a first master's data directory from a backup, completely or not at all.</summary>
internal static class ClusterRestore
{
    private static readonly string[] Parts = ["pki", "store"];

    /// <summary>
    /// Entries that <c>keelson leave --force</c>, an interrupted restore or a new file system leave behind.
    /// </summary>
    private static readonly string[] Harmless =
    [
        "node", "store.sock", "lost+found", MachineDirectory.LockFile, ClusterFlagsFile.Name,
        SnapshotRestore.PartialSuffix,
    ];

    /// <exception cref="IOException">The file is not sound, or the directory is not empty.</exception>
    public static async Task<(BackupManifest Manifest, RestoreResult Store)> RunAsync(
        string file, string directory, CancellationToken stop)
    {
        BackupArchive.RequireArchive(file);
        RequireEmpty(directory);
        string[] made = [.. SelfAndParentsOf(directory).TakeWhile(static one => !Directory.Exists(one))];
        bool hadLock = File.Exists(Path.Combine(directory, MachineDirectory.LockFile));
        string work = Path.Combine(directory, SnapshotRestore.PartialSuffix);
        await using FileStream held = MachineDirectory.Hold(directory);
        // Another restore may have ended between the first check and the lock.
        RequireEmpty(directory);
        try
        {
            Remove(work);
            BackupManifest manifest = BackupArchive.Read(file, work, stop);
            RestoreResult store = await RestoreStoreAsync(manifest, work, stop);
            SnapshotRestore.Sync(Path.Combine(work, "pki"));
            foreach (string part in Parts)
            {
                Remove(Path.Combine(directory, part));
                Directory.Move(Path.Combine(work, part), Path.Combine(directory, part));
            }

            Remove(work);
            Array.ForEach([directory, .. made.Select(static one => Path.GetDirectoryName(one)!)], SnapshotRestore.Sync);
            return (manifest, store);
        }
        catch
        {
            Array.ForEach([work, .. Parts.Select(part => Path.Combine(directory, part))], Remove);
            if (!hadLock)
            {
                File.Delete(held.Name);
            }

            Array.ForEach(made, Directory.Delete);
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

    private static void RequireEmpty(string directory)
    {
        // `keelson install up` makes an empty folder.
        if (Directory.Exists(directory)
            && Directory.EnumerateFileSystemEntries(directory)
                .Where(static path => !Directory.Exists(path) || Directory.EnumerateFileSystemEntries(path).Any())
                .Select(static path => Path.GetFileName(path))
                .Except(Harmless).Order(StringComparer.Ordinal).FirstOrDefault() is { } found)
        {
            throw new IOException(
                $"{directory} is not empty (it has {found}): name a new directory with --data-dir, or move this away");
        }
    }

    private static async Task<RestoreResult> RestoreStoreAsync(
        BackupManifest manifest, string work, CancellationToken stop)
    {
        var options = new RestoreOptions
        {
            RevisionBump = RestorePlan.BumpAfter(TimeProvider.System.GetUtcNow() - manifest.Created),
            Progress = new RestoreLines(),
            Replay = static state =>
            {
                foreach (KeyRange keys in RestorePlan.OfOldMasters)
                {
                    var request = new ProtoBuffer();
                    RequestEncoder.DeleteRange(request, keys);
                    state.Apply(RequestKind.DeleteRange, request.Written);
                    request.Release();
                }
            },
        };
        // The cluster gets an id that no other has, so its member refuses the old masters wherever it runs.
        var member = new StoreServerOptions { InitialClusterToken = $"{Guid.NewGuid()}" };
        return await MemberRestore.RunAsync(
            Path.Combine(work, BackupArchive.StoreName), Path.Combine(work, "store"), options, member, stop);
    }

    private static void Remove(string folder)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
