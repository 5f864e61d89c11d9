using System.Runtime.InteropServices;
using Keelson.Base.Seams;
using Keelson.Base.Tasks;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Store.Host.Disk;

/// <summary>
/// A directory on Linux. A lock file (flock) is held while it is open, so that no other process or instance can write
/// to it.
/// </summary>
internal sealed class LinuxDisk : IOwnedDisk
{
    private const int SectorBytesMin = 512;
    private const int FileMode = 0b110_000_000;
    private const int DirectoryMode = 0b111_000_000;

    private readonly string _directory;
    private readonly IFileCalls _calls;
    private readonly SafeFileHandle _directoryHandle;
    private readonly SafeFileHandle _lockHandle;

    private LinuxDisk(
        string directory, IFileCalls calls, SafeFileHandle directoryHandle, SafeFileHandle lockHandle)
    {
        _directory = directory;
        _calls = calls;
        _directoryHandle = directoryHandle;
        _lockHandle = lockHandle;
        SectorBytes = SectorOf(lockHandle);
    }

    public long FreeBytes
    {
        get
        {
            long bytes = LinuxCalls.FreeBytes(_directoryHandle);
            Check(bytes < 0 ? -1 : 0, "fstatvfs", _directory);
            return bytes;
        }
    }

    public int SectorBytes { get; }

    /// <inheritdoc cref="RealDisk.Open"/>
    public static LinuxDisk Open(string directory, IFileCalls calls)
    {
        string full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));
        MakeDirectory(full, calls);
        SafeFileHandle directoryHandle = OpenHandle(full, LinuxCalls.ReadOnly);
        SafeFileHandle? lockHandle = null;
        try
        {
            lockHandle = OpenHandle(Path.Combine(full, RealDisk.LockName), LinuxCalls.ReadWrite | LinuxCalls.Create);
            if (LinuxCalls.Lock(lockHandle, LinuxCalls.LockExclusiveNonBlocking) != 0)
            {
                int errno = Marshal.GetLastPInvokeError();
                throw errno == LinuxCalls.WouldBlock ? RealDisk.InUse(full) : Failure(errno, "flock", full);
            }

            return new LinuxDisk(full, calls, directoryHandle, lockHandle);
        }
        catch (DiskException)
        {
            lockHandle?.Dispose();
            directoryHandle.Dispose();
            throw;
        }
    }

    private static void SyncDirectory(string directory, IFileCalls calls)
    {
        using SafeFileHandle handle = OpenHandle(directory, LinuxCalls.ReadOnly);
        Check(calls.SyncDirectory(handle), "fsync", directory);
    }

    /// <summary>
    /// Names the feature for cheap durable writes that the file system lacks; null if none is missing.
    /// </summary>
    public string? FindMissingFastPath()
    {
        using var durable = new SecondDescriptor(LinuxCalls.DataSync, _calls);
        using var direct = new SecondDescriptor(LinuxCalls.DataSync | LinuxCalls.Direct, _calls);
        return durable.Of(_lockHandle) is null ? "no write that is durable in one call (O_DSYNC)"
            : direct.Of(_lockHandle) is null ? "no writes past the page cache (O_DIRECT)"
            : null;
    }

    public IReadOnlyList<string> List()
    {
        // System.IO.Directory does the same, but costs each start of a program a millisecond or two.
        nint directory = LinuxCalls.OpenDirectory(ref Terminated(_directory)[0]);
        Check(directory == 0 ? -1 : 0, "opendir", _directory);
        List<string> names = [];
        while (LinuxCalls.NextFile(directory) is { } name)
        {
            if (name != RealDisk.LockName)
            {
                names.Add(name);
            }
        }

        int errno = Marshal.GetLastPInvokeError();
        _ = LinuxCalls.CloseDirectory(directory);
        if (errno != 0)
        {
            throw Failure(errno, "readdir", _directory);
        }

        names.Sort(string.CompareOrdinal);
        return names;
    }

    public IDiskFile Open(string name, DiskOpenMode mode)
    {
        int creation = mode == DiskOpenMode.New ? LinuxCalls.Create | LinuxCalls.Exclusive : 0;
        return new LinuxDiskFile(PathOf(name), LinuxCalls.ReadWrite | creation, name, SectorBytes, _calls);
    }

    public void Rename(string source, string target)
    {
        byte[] from = Terminated(PathOf(source));
        byte[] to = Terminated(PathOf(target));
        Check(LinuxCalls.Rename(ref from[0], ref to[0]), "rename", source);
    }

    public void Delete(string name)
    {
        byte[] path = Terminated(PathOf(name));
        Check(LinuxCalls.Unlink(ref path[0]), "unlink", name);
    }

    public void Sync() => Check(_calls.SyncDirectory(_directoryHandle), "fsync", _directory);

    public void Dispose()
    {
        if (_lockHandle.IsClosed)
        {
            return;
        }

        // Closing is not enough: a forked child process has a copy of the descriptor until it calls exec.
        _ = LinuxCalls.Lock(_lockHandle, LinuxCalls.Unlock);
        _lockHandle.Dispose();
        _directoryHandle.Dispose();
    }

    /// <summary>
    /// Opens a file with close-on-exec. Retries after a signal and during a short shortage of file descriptors: closing
    /// connections free some, while a log that cannot be written ends the process.
    /// </summary>
    internal static SafeFileHandle OpenHandle(string path, int flags) =>
        OpenHandle(path, flags, LinuxFileCalls.Instance);

    internal static SafeFileHandle OpenHandle(string path, int flags, IFileCalls calls)
    {
        byte[] bytes = Terminated(path);
        int retries = 0;
        while (true)
        {
            int descriptor = calls.Open(ref bytes[0], flags | LinuxCalls.CloseOnExec, FileMode);
            if (descriptor >= 0)
            {
                return new SafeFileHandle(descriptor, ownsHandle: true);
            }

            int errno = Marshal.GetLastPInvokeError();
            bool isOutOfFiles = errno is LinuxCalls.ProcessFilesFull or LinuxCalls.SystemFilesFull;
            if (isOutOfFiles && retries++ < BusyFiles.RetriesMax)
            {
                Thread.Sleep(BusyFiles.RetryDelay);
            }
            else if (errno != LinuxCalls.Interrupted)
            {
                throw Failure(errno, "open", path);
            }
        }
    }

    internal static void Check(int result, string call, string file)
    {
        if (result < 0)
        {
            throw Failure(Marshal.GetLastPInvokeError(), call, file);
        }
    }

    internal static DiskException Failure(int errno, string call, string file)
    {
        DiskError error = errno switch
        {
            LinuxCalls.NoSuchFile => DiskError.NotFound,
            LinuxCalls.FileExists => DiskError.Exists,
            LinuxCalls.NoSpace or LinuxCalls.QuotaExceeded => DiskError.Full,
            _ => DiskError.Failed,
        };
        string message = $"{call} {file}: {Marshal.GetPInvokeErrorMessage(errno)} (errno {errno})";
        return new DiskException(error, message) { HResult = errno };
    }

    /// <summary>
    /// The alignment for direct writes; a whole page if the kernel does not report it (before Linux 6.1).
    /// </summary>
    private static int SectorOf(SafeFileHandle file)
    {
        int alignment = LinuxCalls.DirectOffsetAlignment(file);
        return alignment == 0
            ? RealDisk.SectorBytesMax
            : Math.Clamp(alignment, SectorBytesMin, RealDisk.SectorBytesMax);
    }

    private static byte[] Terminated(string path) => StrictUtf8.Encode(path + '\0');

    private static void MakeDirectory(string full, IFileCalls calls)
    {
        string? parent = Path.GetDirectoryName(full);
        if (parent is null || Directory.Exists(full))
        {
            return;
        }

        MakeDirectory(parent, calls);
        byte[] path = Terminated(full);
        if (LinuxCalls.MakeDirectory(ref path[0], DirectoryMode) != 0)
        {
            int errno = Marshal.GetLastPInvokeError();
            if (errno != LinuxCalls.FileExists)
            {
                throw Failure(errno, "mkdir", full);
            }
        }

        // The directory's own name must survive a power cut as well.
        SyncDirectory(parent, calls);
    }

    private string PathOf(string name) => RealDisk.PathOf(_directory, name);
}
