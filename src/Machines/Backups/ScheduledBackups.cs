using Keelson.Hosting;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Rpc.Certificates;
using Keelson.Store;

namespace Keelson.Machines.Backups;

/// <summary>
/// Backs a master's cluster up whenever its newest backup is too old, and removes its oldest backups. Backups of other
/// clusters are neither counted nor removed.
/// </summary>
internal sealed class ScheduledBackups(BackupSchedule schedule, string directory, string master, HostContext context)
{
    /// <summary>
    /// The longest pause. A start is not slowed down by a backup, a failed one is repeated soon, and a clock that is
    /// set or a machine that sleeps delays none.
    /// </summary>
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMinutes(5);

    /// <summary>A service that does not respond at the start delays the first backup by no more than this.</summary>
    private static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(30);

    private readonly BackupFolder _folder = new(schedule.Folder, master);
    private readonly LaterBackups _later = new(directory, context.Warnings.WriteLine);

    /// <summary>Null until a majority of the store has responded for the first time.</summary>
    private BackupLineage? _lineage = BackupLineage.Find(directory);

    /// <summary>The cluster's backups in the folder at the last look, the newest first.</summary>
    private SavedBackup[] _files = [];

    /// <summary>The same for their copies.</summary>
    private SavedBackup[] _copies = [];

    private SkippedRevisions[] _skipped = [];

    /// <summary>The backups in the folder that count, and are pruned.</summary>
    private SavedBackup[] Own => Array.FindAll(_files, backup => !_later.Has(backup));

    private DateTimeOffset Now => context.Time.GetUtcNow();

    public async Task RunAsync(CancellationToken stop)
    {
        // The master's start does not wait for this.
        await Task.Yield();
        await RecordAsync(() => BeginAsync().WaitAsync(stop), stop);
        await LookAtCopiesAsync(stop);
        while (true)
        {
            await Task.Delay(schedule.Interval < CheckPeriod ? schedule.Interval : CheckPeriod, context.Time, stop);
            await RecordAsync(() => CheckAsync(stop), stop);
        }
    }

    private static void Delete(IEnumerable<SavedBackup> backups) =>
        Array.ForEach([.. backups.Select(static backup => backup.Place)], File.Delete);

    /// <summary>Does some work, and tells <c>keelson status</c> how it ended.</summary>
    private async Task RecordAsync(Func<Task> work, CancellationToken stop)
    {
        string error = "";
        try
        {
            await work();
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or StoreDamageException)
        {
            stop.ThrowIfCancellationRequested();
            context.LoggerOf("Backups").BackupFailed(schedule.Folder, exception.Message);
            error = exception.Message;
        }

        _later.Report([.. _files, .. _copies]);
        new BackupResult(_folder, Own.FirstOrDefault()?.Time, error).Write(directory, context.Warnings.WriteLine);
    }

    private async Task BeginAsync()
    {
        try
        {
            using BackupOrigin source = await BackupOrigin.OpenAsync(directory);
            Look(source);
        }
        catch (IOException)
        {
            // A store that is not ready is reported by the first check. Until then, the records tell the cluster.
            _files = Examine(ListFiles(), ClusterIdentity.Of(directory, _lineage?.Cluster));
        }
    }

    /// <summary>Whoever has set a disk back asks for the status at once, and only copies may show a loss.</summary>
    private async Task LookAtCopiesAsync(CancellationToken stop)
    {
        if (schedule.Copies is not { } copies)
        {
            return;
        }

        using var timeout = new CancellationTokenSource(ListTimeout, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        try
        {
            SavedBackup[] listed = await copies.ListAsync(master, either.Token);
            _copies = Examine(listed, ClusterIdentity.Of(directory, _lineage?.Cluster));
            _later.Report([.. _files, .. _copies]);
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or OperationCanceledException)
        {
            // The network may not be up yet. The first check reports a failure that lasts.
            stop.ThrowIfCancellationRequested();
        }
    }

    private async Task CheckAsync(CancellationToken stop)
    {
        using BackupOrigin source = await BackupOrigin.OpenAsync(directory);
        Look(source);
        if (IsDue(source))
        {
            await SaveAsync(source, stop);
            Look(source);
        }

        // Only a majority can show that the cluster still has a backup's writes, so nothing is removed without one.
        int keep = source.HasMajority ? schedule.Keep : int.MaxValue;
        Delete(Own.Skip(keep));
        if (schedule.Copies is { } copies && Own is [var newest, ..])
        {
            IEnumerable<SavedBackup> ChooseOld(SavedBackup[] others)
            {
                _copies = Examine(others, source.Cluster);
                return _copies.Where(each => !_later.Has(each) && each.Revision <= newest.Revision).Skip(keep - 1);
            }

            await copies.CopyAsync(newest.Place, ChooseOld, stop);
        }
    }

    private bool IsDue(BackupOrigin source)
    {
        if (Own is not [var newest, ..])
        {
            return true;
        }

        // Without a majority nothing is pruned, so backups of the same state would pile up.
        if (!source.HasMajority && source.Revision <= newest.Revision)
        {
            return false;
        }

        // A backup from the future was made while the clock was wrong, so its age is not known.
        return newest.Time > Now || Now - newest.Time >= schedule.Interval;
    }

    private void Look(BackupOrigin source)
    {
        // A member without a majority may only be behind, so its revision proves no loss.
        if (source.HasMajority)
        {
            Record(FindLineage(source.Cluster)?.UpTo(source.Revision)
                ?? new BackupLineage(source.Cluster.Id, source.Revision, Made: []));
        }

        _skipped = source.Skipped;
        _files = Examine(ListFiles(), source.Cluster);
    }

    /// <summary>The key file is read each time, since its text may be replaced.</summary>
    private IEnumerable<SavedBackup> ListFiles() => BackupHead.ListIn(_folder, BackupCipher.Of(schedule.KeyFile));

    private BackupLineage? FindLineage(ClusterIdentity cluster) => _lineage?.For(cluster.Id);

    private void Record(BackupLineage? lineage)
    {
        if (lineage is not null)
        {
            _lineage = lineage;
            lineage.Save(directory, context.Warnings.WriteLine);
        }
    }

    /// <summary>Returns a cluster's backups, the newest first, and remembers the later ones among them.</summary>
    private SavedBackup[] Examine(IEnumerable<SavedBackup> all, ClusterIdentity cluster)
    {
        SavedBackup[] own = BackupChoice.Own(all, cluster, Now);
        _later.Add(own.Where(backup => _skipped.Any(skipped => skipped.Includes(backup))));
        if (FindLineage(cluster) is { } lineage)
        {
            _later.Examine(own, lineage);
        }

        return own;
    }

    private async Task SaveAsync(BackupOrigin source, CancellationToken stop)
    {
        // The record comes first: a backup that a crash leaves without a record would look like a later backup.
        string file = _folder.PathOf(Now);
        BackupLineage? before = FindLineage(source.Cluster);
        Record(before?.WithBackup(source.Revision));
        try
        {
            await WriteAsync(source, file, stop);
        }
        catch when (!File.Exists(file))
        {
            Record(before);
            throw;
        }
    }

    /// <summary>
    /// For lack of room, older backups go if that makes enough. The newest stays until there is a newer.
    /// </summary>
    private async Task WriteAsync(BackupOrigin source, string file, CancellationToken stop)
    {
        PrivateFiles.CreateDirectory(schedule.Folder);
        BackupWork.RemoveKilled(_folder);
        var room = new BackupRoom(schedule.Folder, schedule.FreeBytesMin);
        try
        {
            await new ClusterBackup(context, room)
                .RunAsync(source, directory, file, BackupCipher.Of(schedule.KeyFile), stop);
        }
        catch (IOException) when (room.LackingBytes > 0 && source.HasMajority)
        {
            SavedBackup[] oldest =
                BackupChoice.ToMakeRoom(Own, room.LackingBytes, static backup => new FileInfo(backup.Place).Length);
            if (oldest.Length == 0)
            {
                throw;
            }

            Delete(oldest);
            _files = [.. _files.Except(oldest)];
            await WriteAsync(source, file, stop);
        }
    }
}
