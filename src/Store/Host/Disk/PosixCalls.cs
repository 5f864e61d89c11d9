using System.Runtime.InteropServices;
using Keelson.Base.Tasks;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Store.Host.Disk;

/// <summary>
/// What a <see cref="PortableDisk"/> needs of macOS, and of Linux, where it is tested. A failure is an IOException with
/// errno as its HResult, as in System.IO. The numbers are those of each system's fcntl.h and errno.h.
/// </summary>
internal static partial class PosixCalls
{
    public const int NoSuchFile = 2;
    public const int FileExists = 17;
    public const int NoSpace = 28;

    private const int LockSharedNonBlocking = 1 | 4;
    private const int LockExclusiveNonBlocking = 2 | 4;
    private const int LockRelease = 8;
    private const string Library = "libc";

    public static int WouldBlock => OperatingSystem.IsMacOS() ? 35 : 11;

    public static int QuotaExceeded => OperatingSystem.IsMacOS() ? 69 : 122;

    public static void Flush(SafeFileHandle handle, bool isDirectory) =>
        Check(DurableFiles.Synchronize(handle, withMetadata: isDirectory));

    /// <summary>
    /// FileShare.None takes this lock too, but ignores most errors, and a setting of the runtime turns it off
    /// (SafeFileHandle.Unix.cs).
    /// </summary>
    public static void Lock(SafeFileHandle file) => Check(ChangeLock(file, LockExclusiveNonBlocking));

    /// <summary>Like <see cref="Lock"/>, but admits other readers.</summary>
    public static void LockShared(SafeFileHandle file) => Check(ChangeLock(file, LockSharedNonBlocking));

    /// <summary>Closing is not enough: a forked child has a copy of the descriptor until it calls exec.</summary>
    public static void Unlock(SafeFileHandle file) => _ = ChangeLock(file, LockRelease);

    private static void Check(int result)
    {
        if (result < 0)
        {
            int errno = Marshal.GetLastPInvokeError();
            throw new IOException($"{Marshal.GetPInvokeErrorMessage(errno)} (errno {errno})", errno);
        }
    }

    [LibraryImport(Library, EntryPoint = "flock", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int ChangeLock(SafeFileHandle file, int operation);
}
