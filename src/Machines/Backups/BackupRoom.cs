using Keelson.Base.Tasks;
using Keelson.Hosting.Text;

namespace Keelson.Machines.Backups;

/// <summary>Follows a backup's download, and ends it if the rest would leave too little of the disk.</summary>
/// <param name="freeBytesMin">Null for the share below which a node evicts pods, within limits.</param>
internal sealed class BackupRoom(string folder, long? freeBytesMin) : IProgress<ulong>
{
    private const double FreeShare = 0.15;
    private const long SmallDiskFreeBytes = 1L << 30;
    private const long LargeDiskFreeBytes = 20L << 30;

    private long _bytes;

    /// <summary>How much more room the backup would have needed; not positive if it has enough.</summary>
    public long LackingBytes { get; private set; }

    /// <summary>A continuous backup stops earlier, so that scheduled ones still find room.</summary>
    public static long KeptFreeByContinuous(long diskBytes) => KeptFreeOf(diskBytes) * 5 / 4;

    /// <param name="value">The bytes that are still to come.</param>
    /// <exception cref="IOException">There is no room for them.</exception>
    public void Report(ulong value)
    {
        var disk = DiskSpace.Of(folder);
        _bytes = Math.Max(_bytes, (long)value);
        // The archive is a second copy.
        long needed = (long)value + _bytes;
        long kept = freeBytesMin ?? KeptFreeOf(disk.TotalBytes);
        LackingBytes = kept - (disk.FreeBytes - needed);
        if (LackingBytes > 0)
        {
            throw new IOException(
                $"the disk of {folder} has {HumanBytes.Format(disk.FreeBytes)} left; a backup needs "
                + $"{HumanBytes.Format(2 * _bytes)} and leaves {HumanBytes.Format(kept)} free");
        }
    }

    private static long KeptFreeOf(long diskBytes) =>
        Math.Clamp((long)(diskBytes * FreeShare), SmallDiskFreeBytes, LargeDiskFreeBytes);
}
