using Keelson.Base.Seams;
using Keelson.Store.Log;

namespace Keelson.Store.Host.Disk;

/// <summary>A store whose log has a directory of its own. Each file is in the one that its name belongs to.</summary>
internal sealed class SplitDisk(IOwnedDisk data, IOwnedDisk log) : IOwnedDisk
{
    /// <summary>The store keeps its reserve on both.</summary>
    public long FreeBytes => Math.Min(data.FreeBytes, log.FreeBytes);

    /// <summary>Only the log writes single sectors.</summary>
    public int SectorBytes => log.SectorBytes;

    public static bool IsOfLog(string name) =>
        LogSegmentName.TryParse(name, out _) || LogSegmentName.IsPrewrite(name) || name == CleanShutdownMarker.FileName;

    public IReadOnlyList<string> List() =>
        [.. data.List().Where(name => !IsInLog(name)).Concat(log.List().Where(IsInLog)).Order(StringComparer.Ordinal)];

    public IDiskFile Open(string name, DiskOpenMode mode) => Of(name).Open(name, mode);

    public void Rename(string source, string target) => Of(source).Rename(source, target);

    public void Delete(string name) => Of(name).Delete(name);

    public void Sync()
    {
        log.Sync();
        data.Sync();
    }

    public void Dispose()
    {
        log.Dispose();
        data.Dispose();
    }

    /// <summary>A segment that is set aside stays on its disk.</summary>
    private static bool IsInLog(string name) => IsOfLog(DamagedFiles.FindOriginal(name) ?? name);

    private IOwnedDisk Of(string name) => IsInLog(name) ? log : data;
}
