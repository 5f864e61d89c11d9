namespace Keelson.NodeAgent.Files;

/// <summary>What is mounted on the machine, and folders that may have mounts in them.</summary>
internal static class MountPoints
{
    /// <summary>Removes a folder with all in it. What is mounted there is taken off, and keeps its files.</summary>
    /// <exception cref="IOException">Something cannot be removed.</exception>
    public static void RemoveTree(string path)
    {
        if (NativeFiles.TryRemove(path))
        {
            return;
        }

        Array.ForEach(Directory.GetFileSystemEntries(path), RemoveTree);
        RemovePlace(path);
    }

    /// <summary>Takes off what is mounted at a place, and removes the place.</summary>
    /// <exception cref="IOException">It has files of its own.</exception>
    public static void RemovePlace(string path)
    {
        if (!NativeFiles.TryRemove(path))
        {
            throw new IOException($"remove {path}: the folder is not empty");
        }
    }

    /// <summary>Takes off all that is mounted below a folder, and removes nothing.</summary>
    public static void UnmountBelow(string folder)
    {
        string start = $"{NativeFiles.Resolve(folder) ?? folder}/";
        foreach (string place in List().Select(static one => one.Place).Reverse()
            .Where(one => one.StartsWith(start, StringComparison.Ordinal)))
        {
            NativeFiles.Unmount(place);
        }
    }

    /// <summary>Something is mounted there. Asks nothing of that file system, whose server may not answer.</summary>
    public static bool IsListed(string place) =>
        NativeFiles.Resolve(Path.GetDirectoryName(place)!) is { } folder
        && Path.Join(folder, Path.GetFileName(place)) is var path && Array.Exists(List(), one => one.Place == path);

    /// <summary>The fields of a line are those of proc_pid_mountinfo(5).</summary>
    private static (string Place, bool IsShared)[] List() =>
    [
        .. File.ReadAllLines("/proc/self/mountinfo").Select(static line => line.Split(' ')).Select(static fields => (
            fields[4].Replace(@"\040", " ").Replace(@"\011", "\t").Replace(@"\012", "\n").Replace(@"\134", @"\"),
            fields[6].StartsWith("shared:", StringComparison.Ordinal))),
    ];
}
