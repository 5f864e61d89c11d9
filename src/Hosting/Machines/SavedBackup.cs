using Keelson.Hosting.Machines;

namespace Keelson.Hosting.Backups;

/// <summary>A scheduled backup in a folder, or its copy elsewhere.</summary>
/// <param name="Place">The file's path, or the copy's URL.</param>
/// <param name="Time">By its master's clock, which may have been wrong.</param>
/// <param name="Revision">Of the store when the backup began; 0 if it is not known.</param>
internal sealed record SavedBackup(string Place, DateTimeOffset Time, ClusterIdentity Cluster, long Revision)
{
    /// <summary>
    /// Those of any cluster. A link, or another file with such a name, is no backup that a master made.
    /// </summary>
    public static IEnumerable<SavedBackup> In(BackupFolder folder)
    {
        foreach (DateTimeOffset time in folder.FindTimes(""))
        {
            string path = folder.PathOf(time);
            if (new FileInfo(path) is { Exists: true, LinkTarget: null, Length: > 0 }
                && BackupHead.Find(path) is { } head)
            {
                yield return new SavedBackup(path, time, head.Cluster, head.Revision);
            }
        }
    }
}
