using Keelson.Base.Identity;
using Keelson.Hosting.Local;
using Keelson.Machines.Backups;
using Keelson.Rpc.Certificates;
using Keelson.Store.Host.Disk;
using Keelson.StoreServer;
using Keelson.StoreServer.Repairs;
using Keelson.Tools.Stores;

namespace Keelson.Tools.Backups;

/// <summary>The store of a stopped master or arbiter, or its lost writes, as the source of a view.</summary>
internal static class StoppedCluster
{
    /// <summary>The data directory that a store or one of its folders is in; null if it was moved away.</summary>
    public static string? FindMachine(string store)
    {
        string? parent = Path.GetDirectoryName(store);
        return Array.Find([parent, Path.GetDirectoryName(parent)], static path =>
            path is not null && Directory.Exists(Path.Combine(path, "pki")) && OwnFiles.IsDataDirectory(path));
    }

    /// <summary>The source has no CAs, since a view makes its own.</summary>
    /// <param name="machine">The data directory whose key decrypts Secrets, if it has one.</param>
    public static ClusterSource Read(string store, string machine, CancellationToken stop) => new(async folder =>
    {
        PrivateFiles.CreateDirectory(Path.Combine(folder, "pki"));
        Revision revision = await StoppedStore.SaveAsync(store, Path.Combine(folder, BackupArchive.StoreName), stop);
        if (File.Exists(SecretsKeyFile.PathIn(machine)))
        {
            File.Copy(SecretsKeyFile.PathIn(machine), SecretsKeyFile.PathIn(folder));
        }
        else if (MachineFile.Find(machine) is { IsArbiter: true })
        {
            await Console.Error.WriteLineAsync(
                $"An arbiter has no key for Secrets. If yours are encrypted, serve a copy of {store} on a master");
        }

        var manifest = new BackupManifest
        {
            Format = BackupManifest.NewestFormat,
            Program = ServedVersion.Program,
            Created = FindLastWrite(store),
            Revision = revision.Value,
            AcceptsMachines = false,
            SimulatedNodes = 0,
            Flags = MachineDirectory.ReadSettings(machine).Flags.ToWords(),
        };
        return (manifest, 0L);
    });

    /// <summary>The files of a copy may have the time of the copying, so the note of a loss limits it.</summary>
    private static DateTimeOffset FindLastWrite(string store)
    {
        DateTimeOffset changed = new DirectoryInfo(store).GetFiles()
            .Where(static file => DamagedFiles.HasData(file.Name) || file.Name == LogLink.InData)
            .Max(static file => file.LastWriteTimeUtc);
        return LostWrites.FindTime(store) is { } kept && kept < changed ? kept : changed;
    }
}
