using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// A folder whose files change together: readers see all old files or all new ones (kubernetes,
/// pkg/volume/util/atomic_writer.go).
/// </summary>
/// <remarks>
/// <code>
/// config.yaml -> ..data/config.yaml     one link for each file or folder at the top
/// ..data -> ..1767225600000             replaced by one rename
/// ..1767225600000/config.yaml           the files
/// </code>
/// </remarks>
internal static class AtomicWriter
{
    private const string Data = "..data";
    private const string NewData = "..data_tmp";

    /// <summary>Does nothing if the folder has these files already.</summary>
    /// <param name="files">Of two files with the same path, the later one counts.</param>
    /// <param name="group">Owns the files, if not null.</param>
    /// <param name="time">Names the version.</param>
    public static void Write(string folder, IReadOnlyList<VolumeFile> files, uint? group, DateTimeOffset time)
    {
        files = [.. files.Select(Clean).Reverse().DistinctBy(static file => file.Path)];
        string current = Path.Combine(folder, Data);
        if (!Directory.Exists(current) || !HasAll(current, files))
        {
            // Writes that failed on a full disk must not pile up.
            RemoveOldVersions(folder);
            WriteVersion(folder, $"..{time.Ticks.ToString(CultureInfo.InvariantCulture)}", files, group);
        }

        // Also for unchanged files: the last write may have failed at this point.
        Link(folder, files);
        RemoveOldVersions(folder);
    }

    /// <summary>
    /// The folder of the current version, whose files never change; null if this is not an atomic folder.
    /// </summary>
    public static string? CurrentOf(string folder) =>
        new FileInfo(Path.Combine(folder, Data)).LinkTarget is { } version ? Path.Combine(folder, version) : null;

    /// <summary>Makes a mount point that outlasts the versions.</summary>
    /// <exception cref="IOException">The mount point would be inside a version, and be lost with it.</exception>
    public static void MakeMountPoint(string folder, string path, bool isFolder)
    {
        string top = path.Split('/')[0];
        string point = Path.Join(folder, path);
        if (!Path.Exists(point) && new FileInfo(Path.Join(folder, top)).LinkTarget is not null)
        {
            throw new IOException($"{path} is inside the volume's own item {top}");
        }

        MountPoints.Make(point, isFolder);
    }

    /// <summary>Names that begin with two dots are the folder's own. The API lets "./..data" pass.</summary>
    private static VolumeFile Clean(VolumeFile file) =>
        Path.GetFullPath(RelativePath.Of(file.Path).In("/")).Trim('/') is not ("" or ['.', '.', ..]) and var path
            ? file with { Path = path }
            : throw new InvalidTextException("a file's path that does not begin with '..'", file.Path);

    private static void WriteVersion(string folder, string version, IReadOnlyList<VolumeFile> files, uint? group)
    {
        string target = Path.Combine(folder, version);
        Directory.CreateDirectory(target);
        foreach (VolumeFile file in files)
        {
            WriteFile(target, file, group);
        }

        // Set the mode regardless of the agent's umask. Folders inherit the volume's group.
        foreach (string made in Directory.GetDirectories(target, "*", SearchOption.AllDirectories).Append(target))
        {
            File.SetUnixFileMode(made, FileModes.ReadableFolder | (group is null ? default : UnixFileMode.SetGroup));
        }

        File.Delete(Path.Combine(folder, NewData));
        File.CreateSymbolicLink(Path.Combine(folder, NewData), version);
        NativeFiles.Rename(Path.Combine(folder, NewData), Path.Combine(folder, Data));
    }

    private static void RemoveOldVersions(string folder)
    {
        string?[] kept = [Path.Combine(folder, Data), CurrentOf(folder)];
        foreach (string? old in Directory.GetDirectories(folder, "..*").Except(kept))
        {
            Directory.Delete(old!, recursive: true);
        }
    }

    private static bool HasAll(string folder, IReadOnlyList<VolumeFile> files) =>
        Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Length == files.Count
        && files.All(file => Path.Combine(folder, file.Path) is var path
            && File.Exists(path)
            && File.ReadAllBytes(path).AsSpan().SequenceEqual(file.Content));

    private static void WriteFile(string folder, VolumeFile file, uint? group)
    {
        string path = Path.Combine(folder, file.Path);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, file.Content);
        NativeFiles.SetOwner(path, file.Owner, group);
        File.SetUnixFileMode(
            path, group is null ? file.Mode : file.Mode | UnixFileMode.UserRead | UnixFileMode.GroupRead);
    }

    /// <summary>
    /// Links the top-level names to the current version, and removes the links that it no longer has. Other entries are
    /// the mount points of nested volumes.
    /// </summary>
    private static void Link(string folder, IReadOnlyList<VolumeFile> files)
    {
        HashSet<string> names = [.. files.Select(static file => file.Path.Split('/')[0])];
        foreach (string path in Directory.GetFileSystemEntries(folder))
        {
            string name = Path.GetFileName(path);
            if (!name.StartsWith("..", StringComparison.Ordinal) && !names.Remove(name)
                && new FileInfo(path).LinkTarget is not null)
            {
                File.Delete(path);
            }
        }

        foreach (string name in names)
        {
            File.CreateSymbolicLink(Path.Combine(folder, name), $"{Data}/{name}");
        }
    }
}
