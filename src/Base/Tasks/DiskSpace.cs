namespace Keelson.Base.Tasks;

/// <summary>The room on a file system, as everything that keeps a reserve must read it.</summary>
/// <param name="FreeBytes">What this user may still write.</param>
internal readonly record struct DiskSpace(long FreeBytes, long TotalBytes)
{
    /// <summary>More than any disk has, and little enough for percentages.</summary>
    public const long UnlimitedBytes = 1L << 55;

    public static DiskSpace Of(string directory)
    {
        var drive = new DriveInfo(directory);
        return Reported((ulong)drive.AvailableFreeSpace, (ulong)drive.TotalSize);
    }

    /// <summary>
    /// A file system without a size reports zero for both, and is not full: ramfs, a tmpfs without a limit, or FUSE
    /// without statfs (Linux, fs/libfs.c: simple_statfs). Some network file systems report the largest number.
    /// </summary>
    public static DiskSpace Reported(ulong free, ulong total, ulong unitBytes = 1)
    {
        ulong unitsMax = UnlimitedBytes / unitBytes;
        return total == 0 && free == 0
            ? new(UnlimitedBytes, UnlimitedBytes)
            : new((long)(Math.Min(free, unitsMax) * unitBytes), (long)(Math.Min(total, unitsMax) * unitBytes));
    }
}
