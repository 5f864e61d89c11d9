using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Nodes;
using Keelson.Machines.Backups;
using Keelson.NodeAgent.Files;
using Keelson.Rpc.Certificates;
using Keelson.Store.Host.Backups;

namespace Keelson.Machines.Installation;

/// <summary>
/// Deletes what a stopped master or node has written into its data directory. All else stays, also the manifests and
/// image archives that people have put there. What proves a thing to be ours goes after that thing, so a removal that
/// is cut short can be repeated.
/// </summary>
internal sealed class DataRemoval(string directory)
{
    /// <summary>Only a node makes the last two, so they show that the folder is a node's.</summary>
    private static readonly string[] NodeEntries =
    [
        "volumes", "plugins", "plugins_registry", "device-plugins", "device-resources", "pod-resources", "addresses",
        "api-detour", "cni", "hosts-folder", "imported", "imported-digests", "importing", "logs", "wireguard-ranges",
        .. from hint in HintFile.OfMembership.Except([HintFile.Masters, HintFile.Detour])
           where Path.GetDirectoryName(hint.Name) == "node"
           from suffix in (string[])[PrivateFiles.UnfinishedSuffix, ""]
           select Path.GetFileName(hint.Name) + suffix,
        "checks.sock", "masters", "pods",
    ];

    /// <returns>The names of the entries that stay.</returns>
    public string[] Run()
    {
        if (!Directory.Exists(directory))
        {
            return [];
        }

        var life = MachineLife.In(directory);
        life.BeginLeaving();
        DeleteTimeline();
        DeleteIn("backups", FindBackups);
        OwnFiles.DeleteIfEmpty(Path.Combine(directory, "manifests"));
        OwnFiles.DeleteIfEmpty(Path.Combine(directory, "images"));
        DeleteIn("node", FindNodeEntries);
        DeleteIn("containerd", FindRuntimeEntries);
        UnpackedBackup.RemoveLeftover(directory);
        DeleteIn(Troubles.FolderName, static folder => Directory.GetFiles(folder, $"*{Troubles.Suffix}*"));
        life.Erase();
        string[] locks = [MachineDirectory.RestoreLockFile, MachineDirectory.LockFile];
        OwnFiles.Delete(directory, ["ingress.yaml", "store.sock", .. locks]);
        FileSystemInfo[] rest = new DirectoryInfo(directory).GetFileSystemInfos();
        OwnFiles.DeleteIfEmpty(directory);
        return [.. rest.Select(static entry => entry.Name).Order(StringComparer.Ordinal)];
    }

    private static IEnumerable<string> FindNodeEntries(string folder)
    {
        string[] paths = [.. NodeEntries.Select(name => Path.Combine(folder, name))];
        return Array.Exists(paths[^2..], Path.Exists) ? paths : [];
    }

    /// <summary>
    /// Timelines stay if they may have writes that this store lacks: those from before a restore, and that of a store
    /// on another disk, which can be set back alone.
    /// </summary>
    private void DeleteTimeline()
    {
        (string backups, string store) = (Path.Combine(directory, "backups"), Path.Combine(directory, "store"));
        if (Directory.Exists(backups) && !OwnFiles.IsElsewhere(backups)
            && new TimelineNote(store).FindTimeline() is { } own && !OwnFiles.IsElsewhere(store))
        {
            string folder = Path.Combine(backups, $"{own}");
            if (Directory.Exists(folder) && !OwnFiles.IsElsewhere(folder))
            {
                Array.ForEach(Array.FindAll(Directory.GetFiles(folder), FolderTarget.IsPiece), File.Delete);
                OwnFiles.DeleteIfEmpty(folder);
            }
        }
    }

    /// <summary>A folder that is a link or a mount point, such as a share for backups, keeps its files.</summary>
    private void DeleteIn(string name, Func<string, IEnumerable<string>> findOwn)
    {
        string folder = Path.Combine(directory, name);
        if (!Directory.Exists(folder) || OwnFiles.IsElsewhere(folder))
        {
            return;
        }

        foreach (string path in findOwn(folder).Where(Path.Exists).ToList())
        {
            MountPoints.RemoveTree(path);
        }

        OwnFiles.DeleteIfEmpty(folder);
    }

    /// <summary>
    /// This cluster's scheduled backups, but for those with writes that it has lost. The newest gives the cluster's ID,
    /// and so goes last.
    /// </summary>
    private IEnumerable<string> FindBackups(string folder)
    {
        if (BackupResult.Find(directory) is not { } last)
        {
            return [];
        }

        BackupFolder backups = last.Folder with { Folder = folder };
        BackupWork.RemoveKilled(backups);
        // Without their key, encrypted backups are not known to be this cluster's, and stay.
        string? keyFile = KeyedFolder.Find(directory)?.KeyFile;
        SavedBackup[] all = [.. BackupHead.ListIn(backups, BackupCipher.Of(File.Exists(keyFile) ? keyFile : null))];
        var cluster = ClusterIdentity.Of(directory, all.FirstOrDefault(each => each.Time == last.Newest)?.Cluster.Id);
        var later = new LaterBackups(directory, static warning => throw new IOException(warning));
        SavedBackup[] own = Array.FindAll(all, backup => backup.Cluster.IsSameAs(cluster));
        if (BackupLineage.Find(directory)?.For(cluster.Id) is { } lineage)
        {
            // The master may not have run since its disk was set back.
            later.Examine(own, lineage);
        }

        return from backup in own
               where !later.Has(backup)
               orderby backup.Time == last.Newest
               select backup.Place;
    }

    private IEnumerable<string> FindRuntimeEntries(string folder)
    {
        var own = new OwnContainerd(directory);
        return own.IsConfigured
            ? [own.RootFolder, Path.Combine(folder, "opt"), own.HostsFolder, own.ConfigFile]
            : [];
    }
}
