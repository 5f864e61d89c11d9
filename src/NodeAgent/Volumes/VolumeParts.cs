using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// Mounts with a subPath. In most volumes, containers can at any moment create links that lead outside. So the subPath
/// is opened without following links, and bind-mounted where containers cannot change it (kubernetes,
/// pkg/volume/util/subpath/subpath_linux.go).
/// </summary>
internal static class VolumeParts
{
    /// <summary>Bind-mounts the subPath, creating missing folders.</summary>
    /// <exception cref="IOException">The part is outside of the volume, or cannot be made.</exception>
    public static void Bind(string volume, string part, string place)
    {
        string root = NativeFiles.Resolve(volume) ?? throw new IOException($"{volume} does not exist");
        int file = NativeFiles.OpenBelow(root, NamesOf(root, part));
        try
        {
            string source = NativeFiles.PathOf(file);
            if (!NativeFiles.AreSame(source, place))
            {
                MakePlace(place, Directory.Exists(source));
                NativeFiles.MountBind(source, place);
            }
        }
        finally
        {
            _ = NativeFiles.Close(file);
        }
    }

    /// <summary>The components of the subPath, after resolving links that stay within the volume.</summary>
    private static string[] NamesOf(string root, string part)
    {
        string way = Path.GetRelativePath(root, Resolve(Path.Join(root, part).TrimEnd('/')));
        string[] names = way.Split('/');
        return names.Contains("..") ? throw new IOException($"{part} leads out of its volume") : names;
    }

    /// <summary>Resolves as much of a path as exists.</summary>
    private static string Resolve(string path) =>
        NativeFiles.Resolve(path) ?? Path.Join(Resolve(Path.GetDirectoryName(path)!), Path.GetFileName(path));

    /// <summary>What an earlier attempt of the container had there may be gone, or be something else now.</summary>
    private static void MakePlace(string place, bool isFolder)
    {
        NativeFiles.Unmount(place);
        Directory.CreateDirectory(Path.GetDirectoryName(place)!);
        if (isFolder)
        {
            Directory.CreateDirectory(place);
        }
        else if (!File.Exists(place))
        {
            File.WriteAllBytes(place, []);
        }
    }
}
