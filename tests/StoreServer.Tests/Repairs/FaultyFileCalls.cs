using System.Runtime.InteropServices;
using Keelson.Base.Seams;
using Keelson.Store.Host.Disk;
using Microsoft.Win32.SafeHandles;

namespace Keelson.StoreServer.Tests.Repairs;

/// <summary>The real system calls, on a disk that a test makes stall, slow or unreadable.</summary>
internal sealed class FaultyFileCalls : IFileCalls, IPortableCalls
{
    private const int InputOutputError = 5;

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

    /// <summary>Stops maintenance when it asks for the free space, which does not count as a stalled call.</summary>
    public bool HoldsMaintenance { get; set; }

    /// <summary>The free space that the disk reports; null for the real one.</summary>
    public int? FreeMebibytes { get; set; }

    public bool HasHeldMaintenance { get; private set; }

    public IOwnedDisk Open(string directory) => new HoldingDisk(
        this, Base.Platform.UsesLinuxCalls ? LinuxDisk.Open(directory, this) : PortableDisk.Open(directory, this));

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
        PortableCalls.Unsynced.Write(file, source, offset);
    }

    public void Flush(SafeFileHandle handle, bool isDirectory) => PortableCalls.Unsynced.Flush(handle, isDirectory);

    private bool IsUnreadable(SafeFileHandle file) => Unreadable is not null
        && new FileInfo($"/proc/self/fd/{file.DangerousGetHandle()}").LinkTarget == Unreadable;

    private void DelayWrite()
    {
        Thread.Sleep(WriteDelay);
        while (_stalls)
        {
            Thread.Sleep(20);
        }
    }

    private sealed class HoldingDisk(FaultyFileCalls faults, IOwnedDisk disk) : IOwnedDisk
    {
        public long FreeBytes
        {
            get
            {
                faults.HasHeldMaintenance |= faults.HoldsMaintenance;
                SpinWait.SpinUntil(() => !faults.HoldsMaintenance);
                return ((long?)faults.FreeMebibytes << 20) ?? disk.FreeBytes;
            }
        }

        public int SectorBytes => disk.SectorBytes;

        public IReadOnlyList<string> List() => disk.List();

        public IDiskFile Open(string name, DiskOpenMode mode) => disk.Open(name, mode);

        public void Rename(string source, string target) => disk.Rename(source, target);

        public void Delete(string name) => disk.Delete(name);

        public void Sync() => disk.Sync();

        public void Dispose() => disk.Dispose();
    }
}
