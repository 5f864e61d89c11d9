using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// Mounts with a subPath. In most volumes, containers can at any moment create links that lead outside. So the subPath
/// is opened without following links, and bind-mounted where containers cannot change it (kubernetes,
/// pkg/volume/util/subpath/subpath_linux.go).
/// </summary>
internal static class SubPaths
{
    /// <summary>Bind-mounts the subPath, creating missing folders.</summary>
    /// <exception cref="IOException">The subPath is outside of the volume, or cannot be made.</exception>
    public static void Bind(string volume, RelativePath subPath, string target, bool isBidirectional)
    {
        string root = NativeFiles.Resolve(volume) ?? throw new IOException($"{volume} does not exist");
        int file = NativeFiles.OpenBelow(root, NamesOf(root, subPath));
        try
        {
            string source = NativeFiles.PathOf(file);
            if (!NativeFiles.AreSame(source, target))
            {
                // What an earlier attempt of the container had there may be gone, or be something else now.
                MountPoints.RemoveMountPoint(target);
                MountPoints.Make(target, Directory.Exists(source));
                NativeFiles.MountBind(source, target);
                if (!isBidirectional)
                {
                    NativeFiles.StopPropagationToSource(target);
                }
            }
        }
        finally
        {
            _ = NativeFiles.Close(file);
        }
    }

    /// <summary>Reads a text that containers have written; null if there is none.</summary>
    /// <exception cref="IOException">The path is outside of the volume, no regular file, or too large.</exception>
    public static string? Read(string volume, RelativePath path, int bytesMax)
    {
        string root = NativeFiles.Resolve(volume) ?? throw new IOException($"{volume} does not exist");
        string[] names = NamesOf(root, path);
        if (NativeFiles.TypeOf(Path.Join([root, .. names])) is null)
        {
            return null;
        }

        int file = NativeFiles.OpenBelow(root, names, creates: false);
        try
        {
            // Opening a pipe would block.
            using FileStream stream = NativeFiles.TypeOf(NativeFiles.PathOf(file)) == FileType.File
                ? new(NativeFiles.PathOf(file), FileMode.Open, FileAccess.Read, FileShare.ReadWrite)
                : throw new IOException($"{path} is no regular file");
            byte[] bytes = new byte[Math.Min(stream.Length, bytesMax) + 1];
            int count = stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            return count <= bytesMax
                ? System.Text.Encoding.UTF8.GetString(bytes, 0, count)
                : throw new IOException($"{path} is too large");
        }
        finally
        {
            _ = NativeFiles.Close(file);
        }
    }

    /// <summary>The components of the subPath, after resolving links that stay within the volume.</summary>
    private static string[] NamesOf(string root, RelativePath subPath)
    {
        string relative = Path.GetRelativePath(root, Resolve(subPath.In(root).TrimEnd('/')));
        string[] names = relative.Split('/');
        return names.Contains("..") ? throw new IOException($"{subPath} leads out of its volume") : names;
    }

    /// <summary>Resolves as much of a path as exists.</summary>
    private static string Resolve(string path) =>
        NativeFiles.Resolve(path) ?? Path.Join(Resolve(Path.GetDirectoryName(path)!), Path.GetFileName(path));
}
