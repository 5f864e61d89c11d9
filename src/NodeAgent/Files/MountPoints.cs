namespace Keelson.NodeAgent.Files;

/// <summary>What is mounted on the machine, and folders that may have mounts in them.</summary>
internal static class MountPoints
{
    private static readonly Lock Sharing = new();

    /// <summary>Makes a folder or an empty file to mount on, unless something is there.</summary>
    public static void Make(string path, bool isFolder)
    {
        if (Path.Exists(path))
        {
            return;
        }

        Directory.CreateDirectory(isFolder ? path : Path.GetDirectoryName(path)!);
        if (!isFolder)
        {
            File.WriteAllBytes(path, []);
        }
    }

    /// <summary>Removes a folder and its contents. Mounts in it are unmounted, and their files are kept.</summary>
    /// <exception cref="IOException">Something cannot be removed.</exception>
    public static void RemoveTree(string path)
    {
        try
        {
            FolderWalk.Run(path, static entry => !NativeFiles.TryRemove(entry), RemoveMountPoint);
        }
        catch (IOException exception)
        {
            throw new IOException($"in {path}: {exception.Message}", exception);
        }
    }

    /// <summary>Unmounts a path and removes the mount point.</summary>
    /// <exception cref="IOException">The mount point has files of its own.</exception>
    public static void RemoveMountPoint(string path) => RemoveMountPoint(NativeFiles.Text(path));

    /// <summary>Unmounts the volumes in a node's folder, and what <see cref="Share"/> mounted.</summary>
    public static void UnmountVolumes(string folder)
    {
        folder = NativeFiles.Resolve(folder) ?? folder;
        foreach (string point in MountsBelow(folder))
        {
            NativeFiles.Unmount(point);
        }

        MountEntry[] all = MountEntry.ReadAll();
        if (Array.FindLast(all, entry => entry.MountPoint == folder) is { } own
            && MountEntry.Containing(folder, all.Where(entry => entry.MountPoint != folder)) is { } outer
            && own.Device == outer.Device
            && own.Root == Path.Join(outer.Root, Path.GetRelativePath(outer.MountPoint, folder))
            // What the administrator has mounted there since has no covered original, and would be lost.
            && all.Where(entry => entry.ParentId == own.Id)
                .All(inner => all.Count(entry => entry.MountPoint == inner.MountPoint) > 1))
        {
            NativeFiles.Unmount(folder);
        }
    }

    /// <summary>Whether the path is a mount point. Does not touch that file system, whose server may hang.</summary>
    public static bool IsListed(string point) =>
        NativeFiles.Resolve(Path.GetDirectoryName(point)!) is { } folder
        && Path.Join(folder, Path.GetFileName(point)) is var path
        && Array.Exists(MountEntry.ReadAll(), entry => entry.MountPoint == path);

    /// <summary>
    /// Enables mount propagation between a node's folder and containers that mount it. Under systemd it is already on;
    /// elsewhere the folder is bind-mounted on itself (kubernetes, pkg/volume/util/hostutil: DoMakeRShared).
    /// </summary>
    public static void Share(string folder)
    {
        folder = NativeFiles.Resolve(folder) ?? folder;
        lock (Sharing)
        {
            MountEntry? around = MountEntry.Containing(folder, MountEntry.ReadAll());
            if (around?.IsShared == true)
            {
                return;
            }

            if (around?.MountPoint != folder)
            {
                MountOnItself(folder);
            }

            NativeFiles.ShareAll(folder);
        }
    }

    private static void RemoveMountPoint(byte[] path)
    {
        if (!NativeFiles.TryRemove(path))
        {
            throw new IOException($"remove {NativeFiles.Show(path)}: the folder is not empty");
        }
    }

    /// <summary>
    /// Also unmounts the originals that the bind mount hides, which would keep their mount points from being removed.
    /// </summary>
    private static void MountOnItself(string folder)
    {
        int covered = NativeFiles.OpenName(folder);
        try
        {
            NativeFiles.MountBindAll(folder, folder);
            foreach (string point in MountsBelow(folder))
            {
                NativeFiles.Unmount(NativeFiles.PathOf(covered) + point[folder.Length..]);
            }
        }
        finally
        {
            _ = NativeFiles.Close(covered);
        }
    }

    /// <summary>
    /// Outer ones first: unmounting an inner one alone would propagate to its original. Other mounts in a node's folder
    /// are the administrator's, such as a disk for claims.
    /// </summary>
    private static IEnumerable<string> MountsBelow(string folder) => MountEntry.ReadAll()
        .Select(static entry => entry.MountPoint).OrderBy(static path => path.Length)
        .Where(path => path.StartsWith($"{folder}/pods/", StringComparison.Ordinal)
            || path.StartsWith($"{folder}/plugins/", StringComparison.Ordinal));
}
