using Keelson.Base.Tasks;
using Keelson.Hosting.Local;
using Keelson.Rpc.Certificates;

namespace Keelson.Machines.Backups;

/// <summary>
/// A backup that is read and checked whole, beside a machine that may still run. So a restore can show what it will
/// do, and a damaged backup stops no cluster.
/// </summary>
internal sealed class UnpackedBackup : IDisposable
{
    public const string FolderName = $"unpacked{PrivateFiles.UnfinishedSuffix}";

    private readonly string[] _made;
    private long _laterRevisions;

    private UnpackedBackup(string directory)
    {
        Folder = Path.Combine(directory, FolderName);
        _made = ClusterRestore.ListMissing(directory);
    }

    /// <summary>Has <c>pki</c> and the store's snapshot.</summary>
    public string Folder { get; }

    public BackupManifest Manifest { get; private set; } = null!;

    /// <summary>Gives the files to a restore, once.</summary>
    public ClusterSource Source => new(work =>
    {
        PrivateFiles.CreateDirectory(work);
        Directory.Move(Path.Combine(Folder, "pki"), Path.Combine(work, "pki"));
        File.Move(Path.Combine(Folder, BackupArchive.StoreName), Path.Combine(work, BackupArchive.StoreName));
        return Task.FromResult((Manifest, _laterRevisions));
    });

    /// <exception cref="IOException">The backup is damaged, or the directory is foreign.</exception>
    public static async Task<UnpackedBackup> OpenAsync(ClusterSource source, string directory)
    {
        ClusterRestore.RequireUsable(directory);
        var backup = new UnpackedBackup(directory);
        try
        {
            RemoveLeftover(directory);
            PrivateFiles.CreateDirectory(directory);
            Array.ForEach(backup._made, DurableFiles.SyncName);
            PrivateFiles.CreateDirectory(backup.Folder);
            (backup.Manifest, backup._laterRevisions) = await source.UnpackAsync(backup.Folder);
            return backup;
        }
        catch
        {
            backup.Dispose();
            throw;
        }
    }

    /// <summary>A restore that was killed leaves the folder, with the cluster's keys.</summary>
    public static void RemoveLeftover(string directory)
    {
        string folder = Path.Combine(directory, FolderName);
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Frees the room for a restore that reads its backup again.</summary>
    public void DropStore() => File.Delete(Path.Combine(Folder, BackupArchive.StoreName));

    public void Dispose()
    {
        RemoveLeftover(Path.GetDirectoryName(Folder)!);
        Array.ForEach(_made, OwnFiles.DeleteIfEmpty);
    }
}
