using Microsoft.Win32.SafeHandles;

namespace Keelson.Store.Host.Disk;

/// <summary>
/// The file system calls that can fail halfway, so that tests can interrupt them, cut them short or fail them. As in
/// section 2 of the Linux manual, a negative result is a failure; errno is the last P/Invoke error.
/// </summary>
internal interface IFileCalls
{
    /// <summary>open(2); the path is UTF-8 with a final zero.</summary>
    int Open(ref byte path, int flags, int mode);

    /// <summary>pread(2).</summary>
    nint Read(SafeFileHandle file, ref byte destination, nint count, long offset);

    /// <summary>pwrite(2).</summary>
    nint Write(SafeFileHandle file, ref byte source, nint count, long offset);

    /// <summary>sync_file_range(2) of the whole file: returns when what was written has reached the device.</summary>
    int WriteBack(SafeFileHandle file);

    /// <summary>fdatasync(2).</summary>
    int SyncData(SafeFileHandle file);

    /// <summary>fsync(2) of a directory.</summary>
    int SyncDirectory(SafeFileHandle directory) => LinuxCalls.Sync(directory);
}
