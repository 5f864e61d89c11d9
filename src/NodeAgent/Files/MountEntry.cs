namespace Keelson.NodeAgent.Files;

/// <summary>A line of /proc/self/mountinfo (proc_pid_mountinfo(5)).</summary>
/// <param name="Device">The device of the file system.</param>
/// <param name="Root">The folder of that file system that is mounted.</param>
/// <param name="MountPoint">Where it is mounted.</param>
/// <param name="IsShared">Mounts below this mount appear in its copies, and theirs in it.</param>
internal sealed record MountEntry(string Device, string Root, string MountPoint, bool IsShared)
{
    public string Id { get; private init; } = "";

    /// <summary>The ID of the mount that this mount lies on.</summary>
    public string ParentId { get; private init; } = "";

    /// <summary>Shared mounts that propagate to each other have the same peer group.</summary>
    public string PeerGroup { get; private init; } = "";

    /// <summary>All mounts, in the order in which they were made.</summary>
    public static MountEntry[] ReadAll() =>
    [
        .. File.ReadAllLines("/proc/self/mountinfo").Select(static line => line.Split(' ')).Select(static fields =>
            new MountEntry(
                fields[2],
                PathOf(fields[3]),
                PathOf(fields[4]),
                fields[6].StartsWith("shared:", StringComparison.Ordinal))
            {
                Id = fields[0],
                ParentId = fields[1],
                PeerGroup = fields[6],
            }),
    ];

    /// <summary>
    /// The original, if the top mount at a path is the copy of one that was made right on a bind mount's source.
    /// Unmounting that copy would unmount the original too, and the covered bind mount cannot be made a slave any more.
    /// </summary>
    public static MountEntry? FindOriginal(string point, MountEntry[] all) => (
        from top in all
        where top.MountPoint == point
        from covered in all
        where covered.Id == top.ParentId && covered.MountPoint == point && covered.IsShared && !covered.Shows(top)
        from other in all
        where other != top && other.Shows(top)
            && Array.Exists(all, peer => peer.Id == other.ParentId && peer.PeerGroup == covered.PeerGroup)
        select other).FirstOrDefault();

    /// <summary>The mount that a path lies on.</summary>
    public static MountEntry? Containing(string path, IEnumerable<MountEntry> all) => all
        .Where(entry => $"{path}/".StartsWith($"{entry.MountPoint.TrimEnd('/')}/", StringComparison.Ordinal))
        .Reverse().MaxBy(static entry => entry.MountPoint.Length);

    private static string PathOf(string text) =>
        text.Replace(@"\040", " ").Replace(@"\011", "\t").Replace(@"\012", "\n").Replace(@"\134", @"\");

    private bool Shows(MountEntry other) => Device == other.Device && Root == other.Root;
}
