
namespace Keelson.StoreServer.Options;

/// <summary>Where the node's data is.</summary>
internal static class DataDirectory
{
    /// <summary>The subfolders of etcd's folder "member".</summary>
    private static readonly string[] EtcdFolders = ["snap", "wal"];

    /// <summary>Creates the directory for its owner alone, as etcd does, and returns its full path.</summary>
    /// <exception cref="IOException">The directory cannot be used, and the message says why.</exception>
    public static string Prepare(StoreServerOptions options)
    {
        string path = Path.GetFullPath(options.EffectiveDataDirectory);
        if (FindError(path) is { } error)
        {
            throw new IOException(error);
        }

        Create(path);
        return path;
    }

    /// <summary>Whether the directory has a member's identity, in the store's files or in etcd's.</summary>
    public static bool HasMember(StoreServerOptions options) =>
        File.Exists(Path.Combine(options.EffectiveDataDirectory, Store.Checkpoint.IdentityHeader.FileName))
        || File.Exists(Path.Combine(options.EffectiveDataDirectory, "member", "snap", "db"));

    private static string? FindError(string path)
    {
        if (File.Exists(path))
        {
            return $"{path} is a file: expected a directory, or a path where one can be made";
        }

        return EtcdFolders.All(name => Directory.Exists(Path.Combine(path, name)))
            ? $"{path} is inside a data directory of etcd: start with --data-dir {Path.GetDirectoryName(path)}"
            : null;
    }

    private static void Create(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path);
        }
        else
        {
            Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
    }
}
