using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Base.Tasks;

/// <summary>
/// Makes files durable. Outside Windows, .NET 10.0.12 hides a failure of that: SystemNative_FSync (pal_io.c) returns 1
/// for it, and its caller looks for a negative result.
/// </summary>
internal static partial class DurableFiles
{
    /// <summary>EINVAL: a pipe or a terminal has nothing to make durable (fsync(2)).</summary>
    private const int NoDisk = 22;

    private const int Interrupted = 4;
    private const int FullSync = 51;

    /// <exception cref="IOException">The bytes may not be on the disk.</exception>
    public static void FlushDurably(this FileStream file)
    {
        file.Flush();
        Flush(file.SafeFileHandle, file.Name);
    }

    /// <inheritdoc cref="FlushDurably"/>
    public static void Flush(SafeFileHandle file, string path)
    {
        if (!Platform.UsesLinuxCalls && !OperatingSystem.IsMacOS())
        {
            RandomAccess.FlushToDisk(file);
        }
        else if (Synchronize(file, withMetadata: true) < 0 && Marshal.GetLastPInvokeError() is not NoDisk and var errno)
        {
            throw new IOException($"fsync {path}: {Marshal.GetPInvokeErrorMessage(errno)}", errno);
        }
    }

    /// <summary>
    /// Returns the result of the system call. On macOS, fsync leaves the bytes in the drive's cache, and only
    /// F_FULLFSYNC empties it (Apple's fsync(2)). A file system that lacks it cannot keep a promise, and so fails.
    /// </summary>
    public static int Synchronize(SafeFileHandle file, bool withMetadata)
    {
        if (!OperatingSystem.IsMacOS())
        {
            return withMetadata ? Sync(file) : SyncData(file);
        }

        int result;
        do
        {
            result = Control(file, FullSync);
        }
        while (result < 0 && Marshal.GetLastPInvokeError() == Interrupted);

        return result;
    }

    /// <summary>Only the fixed parameters: on Apple's arm64, variadic ones are passed in another way.</summary>
    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Control(SafeFileHandle file, int command);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Sync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SyncData(SafeFileHandle file);
}
