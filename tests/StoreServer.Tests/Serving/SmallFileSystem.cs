using Keelson.Processes;

namespace Keelson.StoreServer.Tests.Serving;

/// <summary>A separate file system in memory with a given size, which only root can mount.</summary>
internal sealed class SmallFileSystem : IDisposable
{
    private SmallFileSystem(string directory)
    {
        Path = directory;
    }

    public string Path { get; }

    /// <summary>Mounts a file system; null if that is not allowed.</summary>
    public static SmallFileSystem? TryMount(int mebibytes)
    {
        string directory = Directory.CreateTempSubdirectory("keelson-small-").FullName;
        if (Run("mount", "-t", "tmpfs", "-o", $"size={mebibytes}m", "tmpfs", directory))
        {
            return new SmallFileSystem(directory);
        }

        Directory.Delete(directory);
        return null;
    }

    public void Dispose()
    {
        Run("umount", Path);
        Directory.Delete(Path, recursive: true);
    }

    private static bool Run(string program, params string[] arguments) => Subprocess.Run(program, arguments).Succeeded;
}
