using System.Buffers.Binary;
using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;

namespace Keelson.NodeAgent.Volumes;

/// <summary>Calls of Linux that .NET has no methods for. Paths are UTF-8 that ends with a zero byte.</summary>
internal static class NativeFiles
{
    private const string Library = "libc";
    private const int Detach = 2;
    private const int Bind = 4096;
    private const int Exists = 17;
    private const uint Unchanged = uint.MaxValue;

    // O_PATH | O_NOFOLLOW | O_CLOEXEC: the file itself, never what a link leads to (x86-64 and arm64 differ in
    // O_NOFOLLOW).
    private static readonly int PathOnly = 0x200000 | 0x80000
        | (RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 0x8000 : 0x20000);

    private static string Reason => new Win32Exception(Marshal.GetLastPInvokeError()).Message;

    /// <summary>Replaces the target at once, also if it is a link to a folder, which File.Move refuses.</summary>
    public static void Rename(string from, string to) =>
        Check(Rename(ref Text(from)[0], ref Text(to)[0]), $"rename {from} to {to}");

    /// <summary>What is null stays.</summary>
    public static void SetOwner(string path, uint? user, uint? group) =>
        Check(ChangeOwner(ref Text(path)[0], user ?? Unchanged, group ?? Unchanged), $"chown {path}");

    /// <summary>Mounts a file system that lives in memory: tmpfs or hugetlbfs.</summary>
    public static void MountMemory(string type, string path, string options) => Check(
        Mount(ref Text(type)[0], ref Text(path)[0], ref Text(type)[0], 0, ref Text(options)[0]),
        $"mount {type} at {path}");

    /// <summary>Null if there is nothing. Links are followed.</summary>
    public static FileType? TypeOf(string path) => StatusOf(path)?.Type;

    /// <summary>Another file system begins at this folder.</summary>
    public static bool IsMounted(string folder) =>
        StatusOf(folder) is { } own && own.Device != StatusOf(Path.GetDirectoryName(folder)!)?.Device;

    public static bool AreSame(string one, string other) => StatusOf(one) is { } first && first == StatusOf(other);

    /// <summary>The path without links; null if there is nothing.</summary>
    public static string? Resolve(string path)
    {
        const int PathBytesMax = 4096;
        Span<byte> resolved = stackalloc byte[PathBytesMax];
        return RealPath(ref Text(path)[0], ref resolved[0]) == 0 ? null
            : Encoding.UTF8.GetString(resolved[..resolved.IndexOf((byte)0)]);
    }

    /// <summary>Lets a file or folder appear at another place too.</summary>
    public static void MountBind(string source, string target) => Check(
        Mount(ref Text(source)[0], ref Text(target)[0], ref Text("")[0], Bind, ref Text("")[0]), $"bind {target}");

    /// <summary>Does nothing if nothing is mounted there.</summary>
    public static void Unmount(string path) => _ = Unmount(ref Text(path)[0], Detach);

    /// <summary>Opens a file below a folder without following any link, and makes folders that are missing.</summary>
    /// <returns>A descriptor, which the caller closes.</returns>
    public static int OpenBelow(string folder, IEnumerable<string> names)
    {
        UnixFileMode mode = File.GetUnixFileMode(folder);
        int current = Check(Open(ref Text(folder)[0], PathOnly, 0), $"open {folder}");
        foreach (string name in names)
        {
            bool isNew = MakeFolder(current, ref Text(name)[0], (int)mode) == 0;
            if (!isNew && Marshal.GetLastPInvokeError() != Exists)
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
                // The volume's permissions, from which the umask has taken some.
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

    /// <summary>The offsets are those of struct statx, the same on all machines (statx(2)).</summary>
    private static (FileType Type, ulong Device, ulong Inode)? StatusOf(string path)
    {
        const int relativeToHere = -100;
        const uint typeAndInode = 0x101;
        const int typeBits = 0xF000;
        Span<byte> status = stackalloc byte[256];
        return Status(relativeToHere, ref Text(path)[0], 0, typeAndInode, ref status[0]) != 0 ? null : (
            (FileType)(BinaryPrimitives.ReadUInt16LittleEndian(status[28..]) & typeBits),
            BinaryPrimitives.ReadUInt64LittleEndian(status[136..]),
            BinaryPrimitives.ReadUInt64LittleEndian(status[32..]));
    }

    private static byte[] Text(string text) => Encoding.UTF8.GetBytes(text + '\0');

    private static int Check(int result, string what) =>
        result >= 0 ? result : throw new IOException($"{what}: {Reason}");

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

    [DllImport(Library, EntryPoint = "readlinkat", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint ReadLink(int file, ref byte name, ref byte target, nint length);

    [DllImport(Library, EntryPoint = "mkdirat", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int MakeFolder(int folder, ref byte name, int mode);
}
