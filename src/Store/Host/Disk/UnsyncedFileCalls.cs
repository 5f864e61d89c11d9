using Microsoft.Win32.SafeHandles;

namespace Keelson.Store.Host.Disk;

/// <summary>
/// System calls that never wait for the device. What they write outlasts the process, but not a power failure.
/// </summary>
internal sealed class UnsyncedFileCalls(IFileCalls calls) : IFileCalls
{
    public int Open(ref byte path, int flags, int mode) =>
        calls.Open(ref path, flags & ~(LinuxCalls.DataSync | LinuxCalls.Direct), mode);

    public nint Read(SafeFileHandle file, ref byte destination, nint count, long offset) =>
        calls.Read(file, ref destination, count, offset);

    public nint Write(SafeFileHandle file, ref byte source, nint count, long offset) =>
        calls.Write(file, ref source, count, offset);

    public int WriteBack(SafeFileHandle file) => 0;

    public int SyncData(SafeFileHandle file) => 0;

    public int SyncDirectory(SafeFileHandle directory) => 0;
}
