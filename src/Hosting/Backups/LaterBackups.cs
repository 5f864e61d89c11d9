using Keelson.Hosting.Machines;

namespace Keelson.Hosting.Backups;

/// <summary>
/// Remembers the backups that may have writes which the cluster has lost, as when its disk was set back to a snapshot.
/// </summary>
internal sealed class LaterBackups(string directory, Action<string> warn)
{
    private const string Key = "later-backups";

    private readonly HashSet<string> _known = [.. HintFile.LaterBackups.Read(directory)];
    private readonly List<string> _seen = [];
    private readonly Troubles _troubles = new(directory, warn);

    public bool Has(SavedBackup backup) => _known.Contains(NameOf(backup));

    /// <summary>Remembers the backups that a lineage lacks, and collects all later ones for the next report.</summary>
    /// <param name="backups">Backups of this cluster.</param>
    /// <param name="lineage">Null if the master has none yet.</param>
    public void Examine(SavedBackup[] backups, BackupLineage? lineage)
    {
        foreach (SavedBackup backup in backups)
        {
            if (lineage is not null && !lineage.Includes(backup) && _known.Add(NameOf(backup)))
            {
                HintFile.LaterBackups.TryWrite(directory, _known, warn);
            }

            if (Has(backup) && !_seen.Contains(backup.Place))
            {
                _seen.Add(backup.Place);
            }
        }
    }

    /// <summary>
    /// Once a later backup is restored, the cluster has its writes again, and those of the backups before it.
    /// </summary>
    public static void Forget(string directory, BackupManifest restored)
    {
        if (BackupLineage.Find(directory) is { } lineage && lineage.Cluster == restored.Cluster
            && lineage.Start < restored.Revision)
        {
            HintFile.BackupLineage.Write(directory, (lineage with { Start = restored.Revision }).ToLines());
        }

        static long RevisionOf(string name) => long.TryParse(name.Split(' ')[^1], out long revision) ? revision : 0;
        string[] known = HintFile.LaterBackups.Read(directory);
        if (Array.Exists(known, name => RevisionOf(name) == restored.Revision))
        {
            HintFile.LaterBackups.Write(directory, known.Where(name => RevisionOf(name) > restored.Revision));
        }
    }

    /// <summary>Shows in <c>keelson status</c> the later backups that were seen since the last call.</summary>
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
                "this master's data was set back, so these may have writes that the cluster has lost, and are kept: "
                + string.Join(", ", _seen),
                "if writes are missing, restore the newest of them; otherwise move them away"));
        _seen.Clear();
    }

    /// <summary>A copy has the time and revision of its original, and so the same name.</summary>
    private static string NameOf(SavedBackup backup) => $"{backup.Time:u} {backup.Revision}";
}
