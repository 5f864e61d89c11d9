using Microsoft.Win32.SafeHandles;

namespace Keelson.Cli.Machines;

/// <summary>
/// A file that holds disk space for a master's next start, which needs a log segment. If a pod has filled the disk,
/// only a master that starts can evict it.
/// </summary>
internal static class SpareSpace
{
    private const long Bytes = 32 << 20;
    private const long FreeBytesMin = 16 * Bytes;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>To be called before a start writes anything.</summary>
    public static void ReleaseIfNeeded(string directory)
    {
        if (File.Exists(PathIn(directory)) && FreeIn(directory) < Bytes)
        {
            File.Delete(PathIn(directory));
        }
    }

    /// <summary>Creates the file whenever it is missing and there is room, until disposed.</summary>
    public static ITimer Keep(string directory) =>
        TimeProvider.System.CreateTimer(_ => Reserve(directory), null, TimeSpan.Zero, Interval);

    public static string PathIn(string directory) => Path.Combine(directory, "spare");

    private static long FreeIn(string directory) => new DriveInfo(directory).AvailableFreeSpace;

    private static void Reserve(string directory)
    {
        try
        {
            if (!File.Exists(PathIn(directory)) && FreeIn(directory) > FreeBytesMin)
            {
                using SafeFileHandle file = File.OpenHandle(
                    PathIn(directory), FileMode.CreateNew, FileAccess.Write, preallocationSize: Bytes);
                RandomAccess.SetLength(file, Bytes);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Tried again in the next interval.
        }
    }
}
