using System.Buffers.Binary;
using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Files;

/// <summary>Calls of Linux that .NET has no methods for. Paths are UTF-8 that ends with a zero byte.</summary>
internal static class NativeFiles
{
    private const string Library = "libc";
    private const int Detach = 2;
    private const int Bind = 4096;
    private const int Recursive = 1 << 14;
    private const int Slave = 1 << 19;
    private const int Shared = 1 << 20;
    private const int Exists = 17;
    private const int Busy = 16;
    private const int NotEmpty = 39;
    private const int NoFolder = 20;
    private const int Missing = 2;
    private const int NoFollow = 8;
    private const uint Unchanged = uint.MaxValue;

    // O_PATH | O_NOFOLLOW | O_CLOEXEC: the file itself, never what a link leads to (x86-64 and arm64 differ in
    // O_NOFOLLOW).
    private static readonly int PathOnly = 0x200000 | 0x80000
        | (RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 0x8000 : 0x20000);

    private static string Reason => new Win32Exception(Marshal.GetLastPInvokeError()).Message;

    /// <summary>Replaces the target at once, also if it is a link to a folder, which File.Move refuses.</summary>
    public static void Rename(string from, string to) =>
        Check(Rename(ref Text(from)[0], ref Text(to)[0]), $"rename {from} to {to}");

    /// <summary>A null user or group is left unchanged.</summary>
    public static void SetOwner(string path, uint? user, uint? group) =>
        Check(ChangeOwner(ref Text(path)[0], user ?? Unchanged, group ?? Unchanged), $"chown {path}");

    /// <summary>Mounts a file system that lives in memory: tmpfs or hugetlbfs.</summary>
    public static void MountMemory(string type, string path, string options) => Check(
        Mount(ref Text(type)[0], ref Text(path)[0], ref Text(type)[0], 0, ref Text(options)[0]),
        $"mount {type} at {path}");

    /// <summary>Null if there is nothing. Links are followed.</summary>
    public static FileType? TypeOf(string path) => StatusOf(path)?.Type;

    /// <summary>Null if there is nothing. A link is not followed.</summary>
    public static FileStatus? OwnStatusOf(byte[] path)
    {
        const int symbolicLinkNoFollow = 0x100;
        return StatusOf(path, symbolicLinkNoFollow);
    }

    /// <summary>Null if there is nothing. Links are followed.</summary>
    public static uint? GroupOf(string path) => StatusOf(path)?.Group;

    /// <summary>
    /// Something is mounted at this folder. Before Linux 5.8 that is seen only if it is of another file system.
    /// </summary>
    public static bool IsMounted(string folder) => StatusOf(folder) is { } own
        && (own.IsMount || own.Device != StatusOf(Path.GetDirectoryName(folder)!)?.Device);

    /// <summary>The inodes of the file system that has this path.</summary>
    public static (long Free, long All) InodesOf(string path)
    {
        // struct statvfs on 64-bit machines: two sizes, three counts of blocks, f_files, f_ffree and more.
        long[] fields = new long[16];
        Check(FileSystemStatus(ref Text(path)[0], ref fields[0]), $"statvfs {path}");
        return (fields[6], fields[5]);
    }

    /// <summary>Whether the file system that has this path is mounted with <c>noexec</c>.</summary>
    public static bool ForbidsPrograms(string path)
    {
        const int flagsField = 9, noExec = 8;
        long[] fields = new long[16];
        Check(FileSystemStatus(ref Text(path)[0], ref fields[0]), $"statvfs {path}");
        return (fields[flagsField] & noExec) != 0;
    }

    public static bool AreSame(string one, string other) => StatusOf(one) is { } first && StatusOf(other) is { } second
        && (first.Device, first.Inode) == (second.Device, second.Inode);

    /// <summary>The path without links; null if there is nothing.</summary>
    public static string? Resolve(string path)
    {
        const int PathBytesMax = 4096;
        Span<byte> resolved = stackalloc byte[PathBytesMax];
        return RealPath(ref Text(path)[0], ref resolved[0]) == 0 ? null
            : Encoding.UTF8.GetString(resolved[..resolved.IndexOf((byte)0)]);
    }

    /// <summary>Bind-mounts a file or folder.</summary>
    public static void MountBind(string source, string target) => Check(
        Mount(ref Text(source)[0], ref Text(target)[0], ref Text("")[0], Bind, ref Text("")[0]), $"bind {target}");

    /// <summary>Bind-mounts a folder recursively.</summary>
    public static void MountBindAll(string source, string target) => Check(
        Mount(ref Text(source)[0], ref Text(target)[0], ref Text("")[0], Bind | Recursive, ref Text("")[0]),
        $"bind {target}");

    /// <summary>
    /// Makes a mount recursively shared, so that later mounts below it propagate (mount_namespaces(7)).
    /// </summary>
    public static void ShareAll(string path) => Check(SetPropagation(Text(path), Shared), $"share {path}");

    /// <summary>A bind mount goes on receiving mounts from its source, but sends it no mounts and unmounts.</summary>
    public static void StopPropagationToSource(string path)
    {
        Check(SetPropagation(Text(path), Slave), $"make {path} a slave");
        // Without a shared source it is private now, and runtimes would refuse it for HostToContainer.
        ShareAll(path);
    }

    /// <summary>Takes the mounts below it along, but not their originals. False if nothing is mounted there.</summary>
    /// <exception cref="IOException">A mount of the machine would go with it.</exception>
    public static bool Unmount(string path) => Unmount(Text(path));

    /// <summary>
    /// Removes a file, a link or an empty folder, unmounting it first if needed. The kernel reports a mount point
    /// before it reports a non-empty folder, so a caller never descends into a mount.
    /// </summary>
    /// <returns>False for a folder that has entries of its own.</returns>
    public static bool TryRemove(string path) => TryRemove(Text(path));

    /// <inheritdoc cref="TryRemove(string)"/>
    public static bool TryRemove(byte[] path)
    {
        while (true)
        {
            int error = RemoveFolder(ref path[0]) == 0 ? 0 : Marshal.GetLastPInvokeError();
            if (error == NoFolder)
            {
                error = Unlink(ref path[0]) == 0 ? 0 : Marshal.GetLastPInvokeError();
            }

            if (error is 0 or Missing or NotEmpty)
            {
                return error != NotEmpty;
            }

            if (error != Busy || !Unmount(path))
            {
                throw new IOException($"remove {Show(path)}: {new Win32Exception(error).Message}");
            }
        }
    }

    /// <summary>The names of a folder's entries. The offsets are those of linux_dirent64 (getdents(2)).</summary>
    public static List<byte[]> ListFolder(byte[] path)
    {
        const int lengthOffset = 16;
        const int nameOffset = 19;
        const int readOnlyNonBlockingCloseOnExec = 0x80800;
        string what = $"list {Show(path)}";
        byte[] buffer = new byte[8192];
        List<byte[]> entries = [];
        int folder = Check(Open(ref path[0], readOnlyNonBlockingCloseOnExec, 0), what);
        try
        {
            while (Check((int)ReadEntries(folder, ref buffer[0], buffer.Length), what) is > 0 and var length)
            {
                for (int at = 0; at < length; at += BitConverter.ToUInt16(buffer, at + lengthOffset))
                {
                    ReadOnlySpan<byte> name = buffer.AsSpan(at + nameOffset);
                    name = name[..name.IndexOf((byte)0)];
                    if (!name.SequenceEqual("."u8) && !name.SequenceEqual(".."u8))
                    {
                        entries.Add([.. name, 0]);
                    }
                }
            }

            return entries;
        }
        finally
        {
            _ = Close(folder);
        }
    }

    /// <summary>A C string: UTF-8 that ends with a zero byte.</summary>
    public static byte[] Text(string text) => text.Contains('\0')
        ? throw new InvalidTextException("text without a zero byte", text) : Encoding.UTF8.GetBytes(text + '\0');

    /// <summary>Decodes a C string for a message. Bytes that are not UTF-8 are replaced.</summary>
    public static string Show(byte[] path) => Encoding.UTF8.GetString(path.AsSpan(..^1));

    /// <summary>Opens a file with O_PATH, without following a link.</summary>
    /// <returns>A descriptor, which the caller closes; negative if there is no such file.</returns>
    public static int OpenName(string path) => OpenName(Text(path));

    /// <inheritdoc cref="OpenName(string)"/>
    public static int OpenName(byte[] path) => Open(ref path[0], PathOnly, 0);

    /// <summary>Changes the group of an open file, without following a link.</summary>
    public static void SetGroup(int file, uint group)
    {
        const int emptyPath = 0x1000;
        Check(ChangeOwnerAt(file, ref Text("")[0], Unchanged, group, emptyPath), "chown");
    }

    /// <summary>Opens a file below a folder without following any link.</summary>
    /// <param name="creates">Folders that are missing are made.</param>
    /// <returns>A descriptor, which the caller closes.</returns>
    public static int OpenBelow(string folder, IEnumerable<string> names, bool creates = true)
    {
        UnixFileMode mode = File.GetUnixFileMode(folder);
        int current = Check(Open(ref Text(folder)[0], PathOnly, 0), $"open {folder}");
        foreach (string name in names)
        {
            bool isNew = creates && MakeFolder(current, ref Text(name)[0], (int)mode) == 0;
            if (creates && !isNew && Marshal.GetLastPInvokeError() != Exists)
            {
                _ = Close(current);
                throw new IOException($"mkdir {name}: {Reason}");
            }

            int next = OpenAt(current, ref Text(name)[0], PathOnly, 0);
            string reason = Reason;
            _ = Close(current);
            current = next >= 0 ? next : throw new IOException($"open {name}: {reason}");
            byte first = 0;
            if (ReadLink(current, ref Text("")[0], ref first, 1) >= 0)
            {
                _ = Close(current);
                throw new IOException($"{name} is a link");
            }

            if (isNew)
            {
                // Restore the volume's permissions, which the umask has reduced.
                File.SetUnixFileMode(PathOf(current), mode);
            }
        }

        return current;
    }

    /// <summary>A path that leads to an open file, whatever has happened to its name.</summary>
    public static string PathOf(int file) => string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{file}");

    [DllImport(Library, EntryPoint = "close")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static extern int Close(int file);

    /// <summary>Null if there is nothing. Links are followed.</summary>
    public static FileStatus? StatusOf(string path) => StatusOf(Text(path), flags: 0);

    /// <summary>
    /// Detaching a shared tree also unmounts the peers of all mounts in it (umount(2), NOTES), so it becomes a slave
    /// first. A plain unmount is tried before, because only that works when a file server is gone.
    /// </summary>
    private static bool Unmount(byte[] path)
    {
        string point = Path.Join(Resolve(Path.GetDirectoryName(Show(path))!), Path.GetFileName(Show(path)));
        if (MountEntry.FindOriginal(point, MountEntry.ReadAll()) is { } original)
        {
            throw new IOException($"unmounting {point} would also unmount {original.MountPoint}, which was mounted "
                + "over its source later: unmount that for a moment");
        }

        return Unmount(ref path[0], NoFollow) == 0 || (Marshal.GetLastPInvokeError() == Busy
            && SetPropagation(path, Slave) == 0 && Unmount(ref path[0], Detach | NoFollow) == 0);
    }

    private static int SetPropagation(byte[] path, uint type) =>
        Mount(ref Text("")[0], ref path[0], ref Text("")[0], type | Recursive, ref Text("")[0]);

    /// <summary>The offsets are those of struct statx, the same on all machines (statx(2)).</summary>
    private static FileStatus? StatusOf(byte[] path, int flags)
    {
        const int relativeToHere = -100;
        const uint basicFields = 0x7FF;
        const int blockBytes = 512;
        const ulong mountRoot = 0x2000;
        const int typeBits = 0xF000;
        Span<byte> status = stackalloc byte[256];
        return Status(relativeToHere, ref path[0], flags, basicFields, ref status[0]) != 0 ? null : new FileStatus
        {
            IsMount = (BinaryPrimitives.ReadUInt64LittleEndian(status[8..]) & mountRoot) != 0,
            Links = BinaryPrimitives.ReadUInt32LittleEndian(status[16..]),
            Group = BinaryPrimitives.ReadUInt32LittleEndian(status[24..]),
            Type = (FileType)(BinaryPrimitives.ReadUInt16LittleEndian(status[28..]) & typeBits),
            Inode = BinaryPrimitives.ReadUInt64LittleEndian(status[32..]),
            DiskBytes = BinaryPrimitives.ReadInt64LittleEndian(status[48..]) * blockBytes,
            Device = BinaryPrimitives.ReadUInt64LittleEndian(status[136..]),
        };
    }

    private static int Check(int result, string what) =>
        result >= 0 ? result : throw new IOException($"{what}: {Reason}", Marshal.GetLastPInvokeError());

    [DllImport(Library, EntryPoint = "rename", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Rename(ref byte from, ref byte to);

    [DllImport(Library, EntryPoint = "realpath")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint RealPath(ref byte path, ref byte resolved);

    [DllImport(Library, EntryPoint = "lchown", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int ChangeOwner(ref byte path, uint owner, uint group);

    [DllImport(Library, EntryPoint = "mount", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Mount(ref byte source, ref byte target, ref byte type, nuint flags, ref byte data);

    [DllImport(Library, EntryPoint = "umount2", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Unmount(ref byte target, int flags);

    [DllImport(Library, EntryPoint = "open", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Open(ref byte path, int flags, int mode);

    [DllImport(Library, EntryPoint = "openat", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int OpenAt(int folder, ref byte name, int flags, int mode);

    [DllImport(Library, EntryPoint = "statx", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Status(int folder, ref byte path, int flags, uint mask, ref byte status);

    [DllImport(Library, EntryPoint = "statvfs", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int FileSystemStatus(ref byte path, ref long fields);

    [DllImport(Library, EntryPoint = "readlinkat", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint ReadLink(int file, ref byte name, ref byte target, nint length);

    [DllImport(Library, EntryPoint = "getdents64", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint ReadEntries(int folder, ref byte buffer, nint length);

    [DllImport(Library, EntryPoint = "mkdirat", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int MakeFolder(int folder, ref byte name, int mode);

    [DllImport(Library, EntryPoint = "rmdir", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int RemoveFolder(ref byte path);

    [DllImport(Library, EntryPoint = "unlink", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Unlink(ref byte path);

    [DllImport(Library, EntryPoint = "fchownat", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int ChangeOwnerAt(int file, ref byte name, uint owner, uint group, int flags);
}
