namespace Keelson.NodeAgent.Files;

/// <summary>A line of /proc/self/mountinfo (proc_pid_mountinfo(5)).</summary>
/// <param name="Device">Of the file system.</param>
/// <param name="Root">The folder of that file system that is mounted.</param>
/// <param name="MountPoint">Where it is mounted.</param>
/// <param name="IsShared">Mounts below it appear in its copies, and theirs in it.</param>
internal sealed record MountEntry(string Device, string Root, string MountPoint, bool IsShared)
{
    /// <summary>In the order in which they were made.</summary>
    public static MountEntry[] ReadAll() =>
    [
        .. File.ReadAllLines("/proc/self/mountinfo").Select(static line => line.Split(' ')).Select(static fields =>
            new MountEntry(
                fields[2],
                PathOf(fields[3]),
                PathOf(fields[4]),
                fields[6].StartsWith("shared:", StringComparison.Ordinal))),
    ];

    /// <summary>The mount that a path lies on.</summary>
    public static MountEntry? Containing(string path, IEnumerable<MountEntry> all) => all
        .Where(one => $"{path}/".StartsWith($"{one.MountPoint.TrimEnd('/')}/", StringComparison.Ordinal))
        .Reverse().MaxBy(static one => one.MountPoint.Length);

    private static string PathOf(string text) =>
        text.Replace(@"\040", " ").Replace(@"\011", "\t").Replace(@"\012", "\n").Replace(@"\134", @"\");
}
