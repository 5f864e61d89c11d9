using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Base.Tasks;

/// <summary>
/// Makes files outside a store durable. On Linux, .NET 10.0.12 hides a failure of that: SystemNative_FSync (pal_io.c)
/// returns 1 for it, and its caller looks for a negative result.
/// </summary>
internal static partial class DurableFiles
{
    /// <summary>EINVAL: a pipe or a terminal has nothing to make durable (fsync(2)).</summary>
    private const int NoDisk = 22;

    /// <exception cref="IOException">The bytes may not be on the disk.</exception>
    public static void FlushDurably(this FileStream file)
    {
        file.Flush();
        Flush(file.SafeFileHandle, file.Name);
    }

    /// <inheritdoc cref="FlushDurably"/>
    public static void Flush(SafeFileHandle file, string path)
    {
        if (!Platform.UsesLinuxCalls)
        {
            RandomAccess.FlushToDisk(file);
        }
        else if (Sync(file) < 0 && Marshal.GetLastPInvokeError() is not NoDisk and var errno)
        {
            throw new IOException($"fsync {path}: {Marshal.GetPInvokeErrorMessage(errno)}", errno);
        }
    }

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Sync(SafeFileHandle file);
}
