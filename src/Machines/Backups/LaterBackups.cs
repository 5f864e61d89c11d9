using Keelson.Hosting.Local;

namespace Keelson.Machines.Backups;

/// <summary>
/// Remembers the backups that may have writes which the cluster has lost, as when its disk was set back to a snapshot.
/// </summary>
internal sealed class LaterBackups(string directory, Action<string> warn)
{
    private const string Key = "later-backups";

    private readonly HashSet<string> _known = [.. HintFile.LaterBackups.Read(directory)];
    private readonly Troubles _troubles = new(directory, warn);

    public bool Has(SavedBackup backup) => _known.Contains(NameOf(backup));

    /// <summary>Remembers those of a cluster's backups that its lineage lacks.</summary>
    public void Examine(SavedBackup[] backups, BackupLineage lineage) =>
        Add(backups.Where(backup => !lineage.Includes(backup)));

    public void Add(IEnumerable<SavedBackup> later)
    {
        foreach (SavedBackup backup in later)
        {
            if (_known.Add(NameOf(backup)))
            {
                HintFile.LaterBackups.TryWrite(directory, _known, warn);
            }
        }
    }

    /// <summary>
    /// The cluster has the writes of a restored backup again. That says nothing about backups with lower revisions,
    /// because a disk may have been set back twice.
    /// </summary>
    /// <param name="stage">Where the changed files are written.</param>
    public static void Forget(string directory, BackupManifest restored, string stage)
    {
        if (BackupLineage.Find(directory)?.For(restored.Cluster) is { } lineage)
        {
            HintFile.BackupLineage.Write(
                stage, lineage.UpTo(restored.Revision).WithBackup(restored.Revision).ToLines());
        }

        if (HintFile.LaterBackups.Read(directory) is [_, ..] known)
        {
            HintFile.LaterBackups.Write(stage, known.Where(name => name.Split(' ')[^1] != $"{restored.Revision}"));
        }
    }

    /// <summary>Shows the later ones of these backups in <c>keelson status</c>.</summary>
    public void Report(IEnumerable<SavedBackup> backups)
    {
        string[] places = [.. backups.Where(Has).Select(static backup => backup.Place)];
        _troubles.Set(Key, places is [] ? null : new Trouble(
            "backups",
            "these are not in this master's past, as after a restore or a disk that was rolled back, so they may have "
                + $"writes that the cluster has lost. They are kept: {string.Join(", ", places)}",
            "if writes are missing, restore the newest of them. Move the others away"));
    }

    /// <summary>A copy has the time and revision of its original, and so the same name.</summary>
    private static string NameOf(SavedBackup backup) => $"{backup.Time:u} {backup.Revision}";
}
