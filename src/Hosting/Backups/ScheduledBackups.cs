using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Machines;
using Keelson.Rpc.Certificates;
using Keelson.Store;

namespace Keelson.Hosting.Backups;

/// <summary>
/// Backs a master's cluster up whenever its newest backup is too old, and removes its oldest ones. Those of other
/// clusters are neither counted nor removed.
/// </summary>
internal sealed class ScheduledBackups(BackupSchedule schedule, string directory, string master, HostContext context)
{
    /// <summary>
    /// The longest pause. A start is not slowed down by a backup, a failed one is repeated soon, and a clock that is
    /// set or a machine that sleeps delays none.
    /// </summary>
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMinutes(5);

    private readonly BackupFolder _folder = new(schedule.Folder, master);
    private readonly LaterBackups _later = new(directory, context.Warnings.WriteLine);

    /// <summary>The store's at the first look. No copy from before the start should have a higher one.</summary>
    private long? _firstRevision;

    private bool _hasSeenCopies;

    /// <summary>The cluster's backups at the last look, the newest first.</summary>
    private SavedBackup[] _own = [];

    private DateTimeOffset Now => context.Time.GetUtcNow();

    public async Task RunAsync(CancellationToken stop)
    {
        // The master's start does not wait for this.
        await Task.Yield();
        await RecordAsync(() => BeginAsync().WaitAsync(stop), stop);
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

        _later.Report();
        new BackupResult(_folder, _own.FirstOrDefault()?.Time, error).Write(directory, context.Warnings.WriteLine);
    }

    private async Task BeginAsync()
    {
        try
        {
            await LookAsync();
        }
        catch (IOException)
        {
            // A store that is not ready is reported by the first check. Until then, the CA tells the cluster.
            _own = FindOwn(BackupHead.ListIn(_folder), ClusterIdentity.Of(directory, id: null), long.MaxValue);
        }
    }

    private async Task CheckAsync(CancellationToken stop)
    {
        await LookAsync();
        // A backup from the future was made while the clock was wrong, so its age is not known.
        if (_own is not [var newest, ..] || newest.Time > Now || Now - newest.Time >= schedule.Interval)
        {
            await SaveAsync(stop);
            await LookAsync();
        }

        Delete(_own.Skip(schedule.Keep));
        if (schedule.Copies is { } copies && _own is [var last, ..])
        {
            await copies.CopyAsync(last.Place, others => ChooseOldCopies(others, last), stop);
        }
    }

    private async Task LookAsync()
    {
        using BackupOrigin source = await BackupOrigin.OpenAsync(directory);
        // A member without a majority may only be behind, so its revision proves no loss.
        long revision = source.HasMajority ? source.Revision : long.MaxValue;
        _firstRevision ??= revision;
        _own = FindOwn(BackupHead.ListIn(_folder), source.Cluster, revision);
    }

    private IEnumerable<SavedBackup> ChooseOldCopies(SavedBackup[] others, SavedBackup copied)
    {
        long revision = _hasSeenCopies ? long.MaxValue : _firstRevision!.Value;
        _hasSeenCopies = true;
        return FindOwn(others, copied.Cluster, revision).Where(each => each.Revision <= copied.Revision)
            .Skip(schedule.Keep - 1);
    }

    private SavedBackup[] FindOwn(IEnumerable<SavedBackup> all, ClusterIdentity cluster, long revision) =>
        Array.FindAll(BackupChoice.Own(all, cluster, Now), backup => !_later.Has(backup, revision));

    /// <summary>
    /// For lack of room, older backups go if that makes enough. The newest stays until there is a newer.
    /// </summary>
    private async Task SaveAsync(CancellationToken stop)
    {
        PrivateFiles.CreateDirectory(schedule.Folder);
        BackupWork.RemoveKilled(_folder);
        var room = new BackupRoom(schedule.Folder, schedule.FreeBytesMin);
        try
        {
            await new ClusterBackup(context, room).RunAsync(directory, _folder.PathOf(Now), stop);
        }
        catch (IOException) when (room.LackingBytes > 0)
        {
            SavedBackup[] oldest =
                BackupChoice.ToMakeRoom(_own, room.LackingBytes, static backup => new FileInfo(backup.Place).Length);
            if (oldest.Length == 0)
            {
                throw;
            }

            Delete(oldest);
            _own = _own[..^oldest.Length];
            await SaveAsync(stop);
        }
    }
}
