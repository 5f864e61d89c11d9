using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Store.Host.Disk;

/// <summary>What a <see cref="PortableDisk"/> needs of Windows. A failure is an IOException, as in System.IO.</summary>
internal static partial class WindowsCalls
{
    private const string Library = "kernel32.dll";

    /// <summary>
    /// FILE_FLAG_WRITE_THROUGH would save this call, but some drivers ignore it (Raymond Chen, "Revised notes on the
    /// reliability of FlushFileBuffers", 2017).
    /// </summary>
    public static void Flush(SafeFileHandle handle) => Check(FlushFileBuffers(handle));

    /// <summary>DriveInfo asks the drive's root, which is wrong for a volume that is mounted in a folder.</summary>
    public static long FreeBytes(string directory)
    {
        // The prefix lifts the limit of 260 characters. A path that begins with a backslash has no drive letter.
        string prefix = directory.StartsWith('\\') ? "" : @"\\?\";
        Check(GetDiskFreeSpace($@"{prefix}{directory.TrimEnd('\\')}\", out ulong available, 0, 0));
        return (long)Math.Min(available, long.MaxValue);
    }

    private static void Check(int result)
    {
        if (result == 0)
        {
            int error = Marshal.GetHRForLastWin32Error();
            throw new IOException(Marshal.GetLastPInvokeErrorMessage(), error);
        }
    }

    [LibraryImport(Library, SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int FlushFileBuffers(SafeFileHandle handle);

    [LibraryImport(
        Library, EntryPoint = "GetDiskFreeSpaceExW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int GetDiskFreeSpace(string directory, out ulong available, nint total, nint free);
}
