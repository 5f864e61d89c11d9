using System.Runtime.InteropServices;
using Keelson.Store.Host.Disk;
using Microsoft.Win32.SafeHandles;

namespace Keelson.StoreServer.Tests.Repairs;

/// <summary>The real system calls, on a disk that a test makes stall, slow or unreadable.</summary>
internal sealed class FaultyFileCalls : IFileCalls, IPortableCalls
{
    private const int InputOutputError = 5;
    private const int NoSpaceError = 28;

    private static readonly IFileCalls Real = new UnsyncedFileCalls(LinuxFileCalls.Instance);

    private volatile bool _stalls;

    public bool Stalls
    {
        get => _stalls;
        set => _stalls = value;
    }

    public TimeSpan WriteDelay { get; set; }

    /// <summary>The path of a file of which no sector can be read.</summary>
    public string? Unreadable { get; set; }

    /// <summary>Whether no checkpoint can end, although the disk responds and reports free space. Linux only.</summary>
    public bool RefusesRoots { get; set; }

    public IOwnedDisk Open(string directory) =>
        Base.Platform.UsesLinuxCalls ? LinuxDisk.Open(directory, this) : PortableDisk.Open(directory, this);

    public int Open(ref byte path, int flags, int mode) => Real.Open(ref path, flags, mode);

    public nint Read(SafeFileHandle file, ref byte destination, nint count, long offset)
    {
        if (IsUnreadable(file))
        {
            Marshal.SetLastPInvokeError(InputOutputError);
            return -1;
        }

        return Real.Read(file, ref destination, count, offset);
    }

    public nint Write(SafeFileHandle file, ref byte source, nint count, long offset)
    {
        DelayWrite();
        if (IsRefused(file))
        {
            Marshal.SetLastPInvokeError(NoSpaceError);
            return -1;
        }

        return Real.Write(file, ref source, count, offset);
    }

    public int WriteBack(SafeFileHandle file) => 0;

    public int SyncData(SafeFileHandle file) => 0;

    public int Read(SafeFileHandle file, Span<byte> destination, long offset) => IsUnreadable(file)
        ? throw new IOException(Marshal.GetPInvokeErrorMessage(InputOutputError), InputOutputError)
        : PortableCalls.Unsynced.Read(file, destination, offset);

    public void Write(SafeFileHandle file, ReadOnlySpan<byte> source, long offset)
    {
        DelayWrite();
        if (IsRefused(file))
        {
            throw new IOException(Marshal.GetPInvokeErrorMessage(NoSpaceError), NoSpaceError);
        }

        PortableCalls.Unsynced.Write(file, source, offset);
    }

    public void Flush(SafeFileHandle handle, bool isDirectory) => PortableCalls.Unsynced.Flush(handle, isDirectory);

    private static string? PathOf(SafeFileHandle file) =>
        new FileInfo($"/proc/self/fd/{file.DangerousGetHandle()}").LinkTarget;

    private bool IsUnreadable(SafeFileHandle file) => Unreadable is not null && PathOf(file) == Unreadable;

    private bool IsRefused(SafeFileHandle file) =>
        RefusesRoots && Store.Checkpoint.RootSlots.IsFileName(Path.GetFileName(PathOf(file))!);

    private void DelayWrite()
    {
        Thread.Sleep(WriteDelay);
        while (_stalls)
        {
            Thread.Sleep(20);
        }
    }
}
