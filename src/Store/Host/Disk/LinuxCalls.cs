using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Keelson.Base.Tasks;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Store.Host.Disk;

/// <summary>
/// The system calls behind <see cref="LinuxDisk"/>, as Linux's manual pages (section 2) give them. Paths are UTF-8 with
/// a final zero; a <c>ref byte</c> is pinned for the length of the call. The constants are those of x86-64 and arm64;
/// where the two differ there is a field instead.
/// </summary>
internal static partial class LinuxCalls
{
    public const int ReadWrite = 2;
    public const int ReadOnly = 0;
    public const int Create = 0x40;
    public const int Exclusive = 0x80;
    public const int CloseOnExec = 0x80000;

    /// <summary>Each write returns when its bytes, and what is needed to read them, are durable.</summary>
    public const int DataSync = 0x1000;

    /// <summary>
    /// sync_file_range flags: wait for write-back in progress, write the rest, and wait for that too.
    /// </summary>
    public const int WriteAndWait = 1 | 2 | 4;

    public const int SeekEnd = 2;
    public const int LockExclusiveNonBlocking = 2 | 4;
    public const int Unlock = 8;

    public const int NoSuchFile = 2;
    public const int Interrupted = 4;
    public const int WouldBlock = 11;
    public const int FileExists = 17;
    public const int InvalidArgument = 22;
    public const int SystemFilesFull = 23;
    public const int ProcessFilesFull = 24;
    public const int NoSpace = 28;
    public const int NotImplemented = 38;
    public const int QuotaExceeded = 122;

    private const int FutexWaitPrivate = 0 | 128;
    private const int FutexWakePrivate = 1 | 128;
    private const string Library = "libc";

    private static readonly long FutexNumber = ByArchitecture("the number of futex(2)", x64: 202, arm64: 98);

    /// <summary>
    /// O_DIRECT (Linux, include/uapi/asm-generic/fcntl.h and arch/arm64/include/uapi/asm/fcntl.h): the x86-64 value
    /// means O_DIRECTORY on arm64.
    /// </summary>
    public static readonly int Direct = ByArchitecture("O_DIRECT", x64: 0x4000, arm64: 0x10000);

    private static int ByArchitecture(string name, int x64, int arm64) => RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => x64,
        Architecture.Arm64 => arm64,
        var other => throw new PlatformNotSupportedException($"{name} on {other} is not known here"),
    };

    /// <summary>Sleeps while the word has this value, up to the timeout; may return early (futex(2)).</summary>
    public static void WaitWhile(ref int word, int value, double seconds)
    {
        var timeout = new TimeSpec((long)seconds, (long)((seconds - Math.Floor(seconds)) * 1e9));
        Futex(FutexNumber, ref word, FutexWaitPrivate, value, ref timeout);
    }

    /// <summary>Wakes a thread that sleeps on the word.</summary>
    public static void WakeOne(ref int word)
    {
        TimeSpec unused = default;
        Futex(FutexNumber, ref word, FutexWakePrivate, 1, ref unused);
    }

    /// <summary>
    /// The required alignment of a direct write's offset and length; 0 if the file system does not report it (statx(2),
    /// stx_dio_offset_align).
    /// </summary>
    public static int DirectOffsetAlignment(SafeFileHandle file)
    {
        const int emptyPath = 0x1000;
        const uint directAlignment = 0x2000;
        const int maskOffset = 0;
        const int offsetAlignmentOffset = 156;
        const int statxBytes = 256;
        Span<byte> status = stackalloc byte[statxBytes];
        byte noPath = 0;
        if (Status(file, ref noPath, emptyPath, directAlignment, ref status[0]) != 0
            || (BinaryPrimitives.ReadUInt32LittleEndian(status[maskOffset..]) & directAlignment) == 0)
        {
            return 0;
        }

        return BinaryPrimitives.ReadInt32LittleEndian(status[offsetAlignmentOffset..]);
    }

    /// <summary>The bytes available to this user on the directory's file system; -1 after an error.</summary>
    /// <remarks>System.IO.DriveInfo returns the same, but loading its assembly takes milliseconds.</remarks>
    public static long FreeBytes(SafeFileHandle directory)
    {
        // struct statvfs on 64-bit Linux begins with f_bsize, f_frsize, f_blocks, f_bfree and f_bavail.
        Span<ulong> status = stackalloc ulong[32];
        if (StatusOfVolume(directory, ref status[0]) != 0)
        {
            return -1;
        }

        return DiskSpace.Reported(free: status[4], total: status[2], unitBytes: Math.Max(1, status[1])).FreeBytes;
    }

    [LibraryImport(Library, EntryPoint = "fstatvfs", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int StatusOfVolume(SafeFileHandle directory, ref ulong status);

    [LibraryImport(Library, EntryPoint = "statx")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Status(SafeFileHandle file, ref byte path, int flags, uint mask, ref byte status);

    [LibraryImport(Library, EntryPoint = "open", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int Open(ref byte path, int flags, int mode);

    [LibraryImport(Library, EntryPoint = "pread", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial nint Read(SafeFileHandle file, ref byte destination, nint count, long offset);

    [LibraryImport(Library, EntryPoint = "pwrite", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial nint Write(SafeFileHandle file, ref byte source, nint count, long offset);

    [LibraryImport(Library, EntryPoint = "fdatasync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int SyncData(SafeFileHandle file);

    /// <summary>A length of 0 means up to the end.</summary>
    [LibraryImport(Library, EntryPoint = "sync_file_range", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int SyncRange(SafeFileHandle file, long offset, long length, int flags);

    [LibraryImport(Library, EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int Sync(SafeFileHandle file);

    [LibraryImport(Library, EntryPoint = "ftruncate", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int Truncate(SafeFileHandle file, long length);

    [LibraryImport(Library, EntryPoint = "lseek", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial long Seek(SafeFileHandle file, long offset, int whence);

    [LibraryImport(Library, EntryPoint = "rename", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int Rename(ref byte source, ref byte target);

    [LibraryImport(Library, EntryPoint = "unlink", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int Unlink(ref byte path);

    [LibraryImport(Library, EntryPoint = "mkdir", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int MakeDirectory(ref byte path, int mode);

    /// <summary>The name of the next entry that is not a directory; null at the end or after an error.</summary>
    public static string? NextFile(nint directory)
    {
        // struct dirent on 64-bit Linux: d_ino, d_off, d_reclen, then d_type and d_name.
        const int typeOffset = 18;
        const int nameOffset = 19;
        const byte isDirectory = 4;
        while (ReadDirectory(directory) is not 0 and var entry)
        {
            string name = ReadName(entry + nameOffset);
            if (Marshal.ReadByte(entry, typeOffset) != isDirectory && name is not "." and not "..")
            {
                return name;
            }
        }

        return null;
    }

    /// <summary>The store's own names are ASCII. At its first use the runtime's decoder costs milliseconds.</summary>
    private static string ReadName(nint bytes)
    {
        const int nameBytesMax = 255;
        Span<char> name = stackalloc char[nameBytesMax];
        int length = 0;
        for (byte part; (part = Marshal.ReadByte(bytes, length)) != 0; length++)
        {
            if (part >= 0x80)
            {
                return Marshal.PtrToStringUTF8(bytes)!;
            }

            name[length] = (char)part;
        }

        return name[..length].ToString();
    }

    [LibraryImport(Library, EntryPoint = "opendir", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial nint OpenDirectory(ref byte path);

    [LibraryImport(Library, EntryPoint = "readdir", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint ReadDirectory(nint directory);

    [LibraryImport(Library, EntryPoint = "closedir", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int CloseDirectory(nint directory);

    [LibraryImport(Library, EntryPoint = "flock", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static partial int Lock(SafeFileHandle file, int operation);

    [LibraryImport(Library, EntryPoint = "syscall")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial long Futex(long number, ref int word, int operation, int value, ref TimeSpec timeout);

    /// <summary>struct timespec on 64-bit Linux.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct TimeSpec(long Seconds, long Nanoseconds);
}
