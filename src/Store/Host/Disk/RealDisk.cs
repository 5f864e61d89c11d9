using Keelson.Base;
using Keelson.Base.Seams;

namespace Keelson.Store.Host.Disk;

/// <summary>The machine's file system, through <see cref="LinuxDisk"/> or <see cref="PortableDisk"/>.</summary>
internal static class RealDisk
{
    /// <summary>Not a file of the store: never listed.</summary>
    public const string LockName = "lock";

    /// <summary>No device has larger sectors, and no page of memory is smaller.</summary>
    public const int SectorBytesMax = 4096;

    /// <summary>Opens and locks a directory, creating it (mode 0700) if it does not exist.</summary>
    /// <exception cref="DiskException">InUse if somebody else has it open.</exception>
    public static IOwnedDisk Open(string directory) => Platform.UsesLinuxCalls
        ? LinuxDisk.Open(directory, LinuxFileCalls.Instance)
        : PortableDisk.Open(directory, PortableCalls.Synced);

    /// <summary>Like <see cref="Open"/>, but what is written outlasts only the process, not a power failure.</summary>
    public static IOwnedDisk OpenUnsynced(string directory) => Platform.UsesLinuxCalls
        ? LinuxDisk.Open(directory, new UnsyncedFileCalls(LinuxFileCalls.Instance))
        : PortableDisk.Open(directory, PortableCalls.Unsynced);

    /// <summary>Opens a file outside a store's directory.</summary>
    public static IDiskFile OpenForReading(string path) => Platform.UsesLinuxCalls
        ? new LinuxDiskFile(Path.GetFullPath(path), LinuxCalls.ReadOnly, path, SectorBytesMax, LinuxFileCalls.Instance)
        : new PortableDiskFile(path, FileMode.Open, FileAccess.Read, PortableCalls.Synced);

    public static string PathOf(string directory, string name)
    {
        Invariant.Require(name.Length > 0 && name != LockName && name[0] != '.' && !name.Contains('/'));
        return Path.Combine(directory, name);
    }

    public static DiskException InUse(string directory) =>
        new(DiskError.InUse, $"{directory} is open in another process");
}
