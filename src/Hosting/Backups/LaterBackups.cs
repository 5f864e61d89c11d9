using Keelson.Hosting.Machines;

namespace Keelson.Hosting.Backups;

/// <summary>
/// Remembers the backups that have writes which the cluster has lost, as when its disk was set back to a snapshot.
/// Their revisions show that only until the cluster has caught up with them.
/// </summary>
internal sealed class LaterBackups(string directory, Action<string> warn)
{
    private const string Key = "later-backups";

    private readonly HashSet<string> _known = [.. HintFile.LaterBackups.Read(directory)];
    private readonly List<string> _seen = [];
    private readonly Troubles _troubles = new(directory, warn);

    /// <summary>
    /// Whether a backup of this cluster is such a one. A copy has the time and revision of its original.
    /// </summary>
    /// <param name="revision">One that the store had after the backup was made.</param>
    public bool Has(SavedBackup backup, long revision)
    {
        string name = $"{backup.Time:u} {backup.Revision}";
        if (backup.Revision > revision && _known.Add(name))
        {
            HintFile.LaterBackups.TryWrite(directory, _known, warn);
        }

        if (_known.Contains(name) && !_seen.Contains(backup.Place))
        {
            _seen.Add(backup.Place);
        }

        return _known.Contains(name);
    }

    /// <summary>
    /// Once one of them is restored, the cluster has its writes again, and those of the ones before it.
    /// </summary>
    public static void Forget(string directory, long restoredRevision)
    {
        static long RevisionOf(string name) => long.TryParse(name.Split(' ')[^1], out long revision) ? revision : 0;
        string[] known = HintFile.LaterBackups.Read(directory);
        if (Array.Exists(known, name => RevisionOf(name) == restoredRevision))
        {
            HintFile.LaterBackups.Write(directory, known.Where(name => RevisionOf(name) > restoredRevision));
        }
    }

    /// <summary>Shows those in <c>keelson status</c> that were seen since the last call.</summary>
    public void Report()
    {
        if (_seen.Count == 0)
        {
            _troubles.Clear(Key);
            return;
        }

        _troubles.Report(
            Key,
            new Trouble(
                "backups",
                $"these have writes that the cluster has lost, and are kept: {string.Join(", ", _seen)}",
                "restore the first, which is the newest, or move them away"));
        _seen.Clear();
    }
}
