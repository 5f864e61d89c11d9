using Keelson.Base.Seams;
using Keelson.Store.Checkpoint;
using Keelson.Store.Log;

namespace Keelson.Store.Host.Disk;

/// <summary>
/// Files that a repair has set aside for whoever examines the disk: <c>damaged-2-root-1</c> is the file <c>root-1</c>
/// as the second repair found it. The store never reads them, and deletes them when it needs their room.
/// </summary>
internal static class DamagedFiles
{
    private const string Prefix = "damaged";
    private const int RepairsKept = 3;

    /// <summary>Whether a file has a store's data or identity, and so is worth setting aside.</summary>
    public static bool HasData(string name) => RootRecord.MayName(name) || RootSlots.IsFileName(name)
        || LogSegmentName.TryParse(name, out _) || name == IdentityHeader.FileName;

    /// <summary>The name that a file had before it was set aside; null for all other files.</summary>
    public static string? FindOriginal(string name) => FindRepair(name) > 0 ? name.Split('-', 3)[2] : null;

    /// <summary>Renames the named files that exist, and deletes the files that old repairs set aside.</summary>
    public static void SetAside(IDisk disk, params IReadOnlyList<string> names)
    {
        IReadOnlyList<string> all = disk.List();
        long repair = all.Select(FindRepair).DefaultIfEmpty().Max() + 1L;
        foreach (string name in names.Intersect(all).Where(HasData))
        {
            disk.Rename(name, $"{Prefix}-{repair}-{name}");
        }

        DeleteThrough(disk, repair - RepairsKept);
        disk.Sync();
    }

    /// <summary>Leaves a directory without a store.</summary>
    public static void SetAllAside(IDisk disk)
    {
        CleanShutdownMarker.Delete(disk);
        LogReach.Delete(disk);
        SetAside(disk, disk.List());
    }

    public static void DeleteAll(IDisk disk) => DeleteThrough(disk, long.MaxValue);

    private static void DeleteThrough(IDisk disk, long repair)
    {
        foreach (string name in disk.List().Where(name => FindRepair(name) > 0 && FindRepair(name) <= repair))
        {
            disk.Delete(name);
        }
    }

    /// <summary>0 for a file that was not set aside.</summary>
    private static int FindRepair(string name) =>
        name.Split('-', 3) is [Prefix, var number, var original] && HasData(original)
            && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int repair)
            ? repair
            : 0;
}
