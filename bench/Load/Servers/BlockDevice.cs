using System.Globalization;

namespace Keelson.Bench.Load.Servers;

/// <summary>
/// The block device under a folder. It counts the writes of all processes, so its figures need an idle machine. But it
/// counts the bytes actually written, while a process is charged whole cache pages (/proc/PID/io).
/// </summary>
internal static class BlockDevice
{
    // Sectors in /sys are of 512 bytes whatever the device's are (Documentation/block/stat.rst).
    private const long SectorBytes = 512;
    private const int SectorsWrittenField = 6;

    /// <summary>The file with its counters; null when the folder is not on a device of its own.</summary>
    public static string? FindCounters(string folder)
    {
        string number = FindNumber(File.ReadLines("/proc/self/mountinfo"), Path.GetFullPath(folder));
        string path = $"/sys/dev/block/{number}/stat";
        return File.Exists(path) ? path : null;
    }

    /// <summary>Total bytes written to the device since it appeared.</summary>
    public static long ReadWrittenBytes(string counters) => ParseWrittenBytes(File.ReadAllText(counters));

    public static long ParseWrittenBytes(string stat)
    {
        string[] fields = stat.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return long.Parse(fields[SectorsWrittenField], CultureInfo.InvariantCulture) * SectorBytes;
    }

    /// <summary>
    /// "major:minor" of the mount that contains a folder: the last of the longest matching mount points (proc(5)).
    /// </summary>
    public static string FindNumber(IEnumerable<string> mountinfo, string folder)
    {
        string number = "";
        int longest = -1;
        foreach (string line in mountinfo)
        {
            string[] fields = line.Split(' ');
            string mount = fields[4].TrimEnd('/');
            bool covers = folder == mount || folder.StartsWith(mount + "/", StringComparison.Ordinal);
            if (covers && mount.Length >= longest)
            {
                (number, longest) = (fields[2], mount.Length);
            }
        }

        return number;
    }
}
