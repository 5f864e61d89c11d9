using Keelson.Hosting.Local;

namespace Keelson.Machines.Backups;

/// <summary>
/// Decides which backups are a cluster's own, which is the newest, and which may go. Revisions give their order,
/// because they only rise, also across a restore, while clocks are set.
/// </summary>
internal static class BackupChoice
{
    /// <summary>Masters whose clocks differ by less do not contradict each other.</summary>
    private static readonly TimeSpan SkewMax = TimeSpan.FromMinutes(1);

    /// <summary>The backups of a cluster, the newest first.</summary>
    public static SavedBackup[] Own(IEnumerable<SavedBackup> all, ClusterIdentity cluster, DateTimeOffset now) =>
        NewestFirst(all.Where(each => each.Cluster.IsSameAs(cluster)), now);

    /// <summary>The oldest backups that together make enough room; none if all but the newest would not.</summary>
    /// <param name="own">The newest first.</param>
    public static SavedBackup[] ToMakeRoom(SavedBackup[] own, long lackingBytes, Func<SavedBackup, long> bytesOf)
    {
        long freed = 0;
        for (int first = own.Length - 1; first > 0; first--)
        {
            freed += bytesOf(own[first]);
            if (freed >= lackingBytes)
            {
                return own[first..];
            }
        }

        return [];
    }

    /// <summary>The newest of a place, if there is no doubt that it is the one that is meant.</summary>
    /// <exception cref="IOException">There is none, or a person has to choose.</exception>
    public static SavedBackup ToRestore(IEnumerable<SavedBackup> all, DateTimeOffset now)
    {
        List<List<SavedBackup>> clusters = Group(NewestFirst(all, now));
        if (clusters.Count == 0)
        {
            throw new IOException("there is no backup");
        }

        if (clusters is not [var backups])
        {
            throw new IOException(
                $"there are backups of {clusters.Count} clusters. A machine that is started before its restore makes "
                + "a new, empty one. Name the backup to restore; these are the newest of each:"
                + string.Concat(clusters.Select(static each => $"\n  {each[0].Place}\n    {Describe(each)}")));
        }

        // A backup from the future is explained by its clock. Otherwise, either order may be the wrong one.
        SavedBackup newest = backups[0];
        if (backups.Where(each => each.Time <= now).MaxBy(static each => each.Time) is { } latest
            && latest.Time - newest.Time > SkewMax)
        {
            throw new IOException(
                "the order of the backups is in doubt: a clock was wrong, or the cluster was restored twice. Name "
                + $"the backup to restore:\n  {newest.Place}\n    has the highest revision\n  {latest.Place}\n    "
                + "has the latest time");
        }

        return newest;
    }

    /// <summary>Times decide only between equal revisions, and then one from the future comes last.</summary>
    private static SavedBackup[] NewestFirst(IEnumerable<SavedBackup> all, DateTimeOffset now) =>
    [
        .. all.OrderByDescending(static each => each.Revision)
            .ThenBy(each => each.Time > now)
            .ThenByDescending(static each => each.Time),
    ];

    /// <summary>Backups of which nothing is known, as with a wrong key, count as those of one cluster.</summary>
    private static List<List<SavedBackup>> Group(SavedBackup[] all)
    {
        List<List<SavedBackup>> clusters = [];
        foreach (SavedBackup backup in all)
        {
            bool IsAlike(SavedBackup other) =>
                other.Cluster == backup.Cluster || other.Cluster.IsSameAs(backup.Cluster);
            if (clusters.Find(each => each.Exists(IsAlike)) is { } known)
            {
                known.Add(backup);
            }
            else
            {
                clusters.Add([backup]);
            }
        }

        return clusters;
    }

    private static string Describe(List<SavedBackup> backups) =>
        $"of {backups[0].Time:u}; {backups.Count} in all, since {backups.Min(static each => each.Time):u}";
}
