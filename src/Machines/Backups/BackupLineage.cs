using System.Globalization;
using System.Text;
using Keelson.Hosting.Local;

namespace Keelson.Machines.Backups;

/// <summary>
/// The revisions of the backups from which a master's data descends. The record is in the data directory, so a disk
/// that is set back to a snapshot forgets the backups that were made since. That still shows after the cluster has
/// passed their revisions with other writes.
/// </summary>
/// <param name="Start">The store's revision when the record began. All backups up to it count as ancestors.</param>
/// <param name="Made">The revisions of the backups that the master has made since, the oldest first.</param>
internal sealed record BackupLineage(Guid? Cluster, long Start, long[] Made)
{
    /// <summary>Older backups are merged into <see cref="Start"/>. By default, these span 500 days.</summary>
    private const int MadeMax = 1000;

    /// <summary>Null if the directory has no readable record.</summary>
    public static BackupLineage? Find(string directory)
    {
        if (HintFile.BackupLineage.Read(directory) is not [var cluster, .. var lines] || lines.Length == 0)
        {
            return null;
        }

        long[] revisions = new long[lines.Length];
        for (int index = 0; index < lines.Length; index++)
        {
            if (!long.TryParse(lines[index], CultureInfo.InvariantCulture, out revisions[index]))
            {
                return null;
            }
        }

        return new BackupLineage(Guid.TryParse(cluster, out Guid id) ? id : null, revisions[0], revisions[1..]);
    }

    /// <summary>Null for another cluster, about whose revisions this record says nothing.</summary>
    public BackupLineage? For(Guid? cluster) => cluster == Cluster ? this : null;

    public bool Includes(SavedBackup backup) => backup.Revision <= Start || Made.Contains(backup.Revision);

    public BackupLineage WithBackup(long revision) => Made.Length < MadeMax
        ? this with { Made = [.. Made, revision] }
        : this with { Start = Math.Max(Start, Made[0]), Made = [.. Made[1..], revision] };

    /// <summary>Drops the backups that are ahead of the store, which may have been set back alone.</summary>
    public BackupLineage UpTo(long revision) =>
        this with { Start = Math.Min(Start, revision), Made = Array.FindAll(Made, made => made <= revision) };

    public IEnumerable<string> ToLines() => [$"{Cluster}", $"{Start}", .. Made.Select(static made => $"{made}")];

    /// <summary>
    /// Backups to a share go on while this disk is full, and without their record they would look like lost writes. So
    /// if there is no room for a new file, the record is written over the old one, whose last block has some.
    /// </summary>
    public void Save(string directory, Action<string> warn) =>
        HintFile.BackupLineage.TryWrite(directory, ToLines(), failure =>
        {
            try
            {
                using var file = new FileStream(HintFile.BackupLineage.PathIn(directory), FileMode.Open);
                file.Write(Encoding.UTF8.GetBytes($"{string.Join('\n', ToLines())}\n"));
                file.SetLength(file.Position);
                file.Flush(flushToDisk: true);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                warn(failure);
            }
        });
}
