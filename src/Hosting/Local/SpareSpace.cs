using Keelson.Base.Tasks;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Hosting.Local;

/// <summary>
/// A file that holds disk space which other programs cannot take. On a full disk, one part lets the log take deletions
/// for a while. The rest is for the next start, since only a master that runs can evict the pod that filled the disk.
/// </summary>
internal static class SpareSpace
{
    public const string Name = "spare";

    private const long Bytes = 48 << 20;
    private const long StartBytes = 16 << 20;
    private const long FreeBytesMin = 512 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>To be called before a start writes anything.</summary>
    public static void ReleaseIfNeeded(string directory)
    {
        if (File.Exists(PathIn(directory)) && FreeIn(directory) < StartBytes)
        {
            File.Delete(PathIn(directory));
        }
    }

    /// <summary>Shrinks the file on a full disk, and restores it when there is room, until disposed.</summary>
    public static ITimer Keep(string directory, TimeProvider time) =>
        time.CreateTimer(_ => Adjust(directory), null, TimeSpan.Zero, Interval);

    public static string PathIn(string directory) => Path.Combine(directory, Name);

    private static long FreeIn(string directory) => DiskSpace.Of(directory).FreeBytes;

    private static void Adjust(string directory)
    {
        try
        {
            var spare = new FileInfo(PathIn(directory));
            (long held, long free) = (spare.Exists ? spare.Length : 0, FreeIn(directory));
            if (held < Bytes && free > FreeBytesMin)
            {
                using SafeFileHandle file =
                    File.OpenHandle(spare.FullName, FileMode.Create, FileAccess.Write, preallocationSize: Bytes);
                RandomAccess.SetLength(file, Bytes);
            }
            else if (held > StartBytes && free < StartBytes)
            {
                using SafeFileHandle file = File.OpenHandle(spare.FullName, FileMode.Open, FileAccess.Write);
                RandomAccess.SetLength(file, StartBytes);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Tried again in the next interval.
        }
    }
}
