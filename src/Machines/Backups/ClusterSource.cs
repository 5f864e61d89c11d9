using Keelson.Rpc.Certificates;
using Keelson.Store.Host.Backups;

namespace Keelson.Machines.Backups;

/// <summary>What a cluster is restored from.</summary>
/// <param name="UnpackAsync">
/// Writes the files of an archive into a folder. It also returns how many revisions the cluster is known to have made
/// after them.
/// </param>
internal sealed record ClusterSource(Func<string, Task<(BackupManifest Manifest, long LaterRevisions)>> UnpackAsync)
{
    /// <summary>Whether this is the last moment of a continuous backup, to which running masters still add.</summary>
    public bool MayGrow { get; init; }

    /// <inheritdoc cref="BackupArchive.RequireArchive"/>
    public static ClusterSource OfArchive(string file, CancellationToken stop)
    {
        BackupArchive.RequireArchive(file);
        return new(folder => Task.FromResult((BackupArchive.Read(file, folder, stop), 0L)));
    }

    /// <param name="report">Is told which moment was reached.</param>
    public static ClusterSource OfMoment(MomentRestore restore, Action<RestoredMoment> report) => new(async folder =>
    {
        PrivateFiles.CreateDirectory(folder);
        RestoredMoment moment = await restore.ExportAsync(Path.Combine(folder, "replay"), file =>
        {
            File.Move(file, Path.Combine(folder, BackupArchive.StoreName));
            return Task.CompletedTask;
        });
        if (moment.Attachment.Length == 0)
        {
            throw new IOException($"{moment.Timeline} is the backup of a standalone store, without a cluster's keys: "
                + "`keelson store snapshot restore` reads it");
        }

        report(moment);
        BackupManifest manifest = MasterAttachment.Unpack(moment.Attachment, folder);
        return (manifest with { Created = moment.Time, Revision = moment.Revision }, moment.LaterRevisions);
    });
}
