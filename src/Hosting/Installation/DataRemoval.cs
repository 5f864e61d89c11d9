using Keelson.Hosting.Backups;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Manifests;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent.Files;

namespace Keelson.Hosting.Installation;

/// <summary>
/// Deletes what a stopped master or node has written into its data directory, and the manifests and image archives
/// that it took from there. All else stays. What proves a thing to be ours goes after that thing, so a removal that is
/// cut short can be repeated.
/// </summary>
internal sealed class DataRemoval(string directory)
{
    /// <summary>Only a node makes the last two, so they show that the folder is a node's.</summary>
    private static readonly string[] NodeEntries =
    [
        "volumes", "plugins", "plugins_registry", "device-plugins", "device-resources", "pod-resources", "addresses",
        "cni", "hosts-folder", "imported", "imported-digests", "importing", "logs", "masters", "pods",
    ];

    /// <returns>The names of the entries that stay.</returns>
    public string[] Run()
    {
        if (!Directory.Exists(directory))
        {
            return [];
        }

        DeleteIn("backups", FindBackups);
        DeleteIn("manifests", FindManifests);
        DeleteIn("images", FindImages);
        DeleteIn("node", FindNodeEntries);
        DeleteIn("containerd", FindRuntimeEntries);
        foreach (string replaced in Directory.GetDirectories(directory).Where(ReplacedState.IsFolder))
        {
            OwnFiles.DeleteMembership(replaced);
            OwnFiles.Delete(replaced, ["machine.json", "masters", .. HintFile.Names]);
            OwnFiles.DeleteIfEmpty(replaced);
        }

        DeleteIn(Troubles.FolderName, static folder => Directory.GetFiles(folder, $"*{Troubles.Suffix}*"));
        OwnFiles.DeleteMembership(directory);
        OwnFiles.Delete(
            directory,
            ["machine.json", "ingress.yaml", "spare", "store.sock", .. HintFile.Names, MachineDirectory.LockFile]);
        FileSystemInfo[] rest = new DirectoryInfo(directory).GetFileSystemInfos();
        OwnFiles.DeleteIfEmpty(directory);
        return [.. rest.Select(static entry => entry.Name).Order(StringComparer.Ordinal)];
    }

    private static IEnumerable<string> FindNodeEntries(string folder)
    {
        string[] paths = [.. NodeEntries.Select(name => Path.Combine(folder, name))];
        return Array.Exists(paths[^2..], Path.Exists) ? paths : [];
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
            for (string above = Path.GetDirectoryName(path)!; above != folder; above = Path.GetDirectoryName(above)!)
            {
                OwnFiles.DeleteIfEmpty(above);
            }
        }

        OwnFiles.DeleteIfEmpty(folder);
    }

    /// <summary>The scheduled ones of this cluster. The newest gives its ID, and so goes last.</summary>
    private IEnumerable<string> FindBackups(string folder)
    {
        if (BackupResult.Find(directory) is not { } last)
        {
            return [];
        }

        BackupFolder backups = last.Folder with { Folder = folder };
        BackupWork.RemoveKilled(backups);
        SavedBackup[] all = [.. BackupHead.ListIn(backups)];
        var cluster = ClusterIdentity.Of(directory, all.FirstOrDefault(each => each.Time == last.Newest)?.Cluster.Id);
        return from backup in all
               where backup.Cluster.IsSameAs(cluster)
               orderby backup.Time == last.Newest
               select backup.Place;
    }

    /// <summary>Those that the master has applied, unless they are reached through a link.</summary>
    private IEnumerable<string> FindManifests(string folder) =>
        from result in ManifestResult.ReadAll(directory)
        where result.Error.Length == 0 && File.Exists(result.File) && IsDirectlyBelow(folder, result.File)
        select result.File;

    private static bool IsDirectlyBelow(string folder, string path)
    {
        string? parent = Path.GetDirectoryName(path);
        return parent == folder
            || (parent is not null && !OwnFiles.IsElsewhere(parent) && IsDirectlyBelow(folder, parent));
    }

    /// <summary>Those that the node has imported. A link goes, and its target stays.</summary>
    private IEnumerable<string> FindImages(string folder)
    {
        string[] imported = new HintFile(Path.Combine("node", "imported")).Read(directory);
        return from file in new DirectoryInfo(folder).GetFiles()
               let name = (file.ResolveLinkTarget(returnFinalTarget: true) ?? file).Name
               where Array.Exists(imported, line => line.EndsWith($" {name}", StringComparison.Ordinal))
               select file.FullName;
    }

    private IEnumerable<string> FindRuntimeEntries(string folder)
    {
        var own = new OwnContainerd(directory);
        return own.IsConfigured
            ? [own.RootFolder, Path.Combine(folder, "opt"), own.HostsFolder, own.ConfigFile]
            : [];
    }
}
