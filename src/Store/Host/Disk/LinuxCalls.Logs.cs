using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Store.Host.Disk;

/// <summary>What log files need, and .NET does not offer.</summary>
internal static partial class LinuxCalls
{
    /// <summary>Sets O_APPEND: each write goes to the file's end, whatever offset it names (pwrite(2), Bugs).</summary>
    public static bool TryAppendAlways(SafeFileHandle file)
    {
        const int setFlags = 4;
        const int append = 0x400;
        return ControlFile(file, setFlags, append) == 0;
    }

    /// <summary>Gives a file another's group and user, as far as this process may.</summary>
    public static void CopyOwner(SafeFileHandle source, SafeFileHandle target)
    {
        // struct statx has 256 bytes; stx_uid and stx_gid are its sixth and seventh word.
        const int emptyPath = 0x1000;
        const uint userAndGroup = 0x18;
        const uint unchanged = uint.MaxValue;
        Span<uint> status = stackalloc uint[64];
        byte noPath = 0;
        if (Status(source, ref noPath, emptyPath, userAndGroup, ref MemoryMarshal.AsBytes(status)[0]) == 0)
        {
            _ = ChangeOwner(target, unchanged, status[6]);
            _ = ChangeOwner(target, status[5], unchanged);
        }
    }

    [LibraryImport(Library, EntryPoint = "fcntl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int ControlFile(SafeFileHandle file, int command, int argument);

    [LibraryImport(Library, EntryPoint = "fchown")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int ChangeOwner(SafeFileHandle file, uint user, uint group);
}
