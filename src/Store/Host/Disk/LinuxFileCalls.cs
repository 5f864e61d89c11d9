using Microsoft.Win32.SafeHandles;

namespace Keelson.Store.Host.Disk;

/// <summary>The real system calls.</summary>
internal sealed class LinuxFileCalls : IFileCalls
{
    public static readonly LinuxFileCalls Instance = new();

    private LinuxFileCalls()
    {
    }

    public int Open(ref byte path, int flags, int mode) => LinuxCalls.Open(ref path, flags, mode);

    public nint Read(SafeFileHandle file, ref byte destination, nint count, long offset) =>
        LinuxCalls.Read(file, ref destination, count, offset);

    public nint Write(SafeFileHandle file, ref byte source, nint count, long offset) =>
        LinuxCalls.Write(file, ref source, count, offset);

    public int WriteBack(SafeFileHandle file) => LinuxCalls.SyncRange(file, 0, 0, LinuxCalls.WriteAndWait);

    public int SyncData(SafeFileHandle file) => LinuxCalls.SyncData(file);
}
