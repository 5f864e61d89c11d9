using Keelson.NodeAgent.Volumes;

namespace Keelson.Machines.Status;

/// <summary>The directory volumes on a machine's disk.</summary>
/// <param name="Names">Those that are not released.</param>
internal sealed record VolumeFolder(string Path, IReadOnlyList<string> Names, IReadOnlyList<ReleasedDirectory> Released)
{
    private const int ListedMax = 2000;

    /// <summary>Null if the machine has none.</summary>
    public static VolumeFolder? Find(string directory)
    {
        var folder = new DirectoryInfo(System.IO.Path.Combine(directory, "node", "volumes"));
        if (!folder.Exists)
        {
            return null;
        }

        IEnumerable<string> names = folder.EnumerateDirectories().Select(static volume => volume.Name);
        return new VolumeFolder(
            folder.FullName,
            [.. names.Where(DirectoryVolume.IsProvisionedName).Order(StringComparer.Ordinal).Take(ListedMax)],
            [.. Enumerable.Reverse(new ReleasedDirectories(folder.FullName).List()).Take(ListedMax)]);
    }

    /// <summary>The paths of the directories that no volume refers to, as after a restore.</summary>
    /// <param name="volumes">The names of the cluster's volumes.</param>
    public string[] FindOrphans(IReadOnlySet<string> volumes) =>
        [.. from name in Names where !volumes.Contains(name) select $"{Path}/{name}"];
}
