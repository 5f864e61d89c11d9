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
