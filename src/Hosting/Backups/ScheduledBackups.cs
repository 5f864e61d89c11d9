using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Machines;
using Keelson.Rpc.Certificates;
using Keelson.Store;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Hosting.Backups;

/// <summary>Backs a master's cluster up whenever the newest backup is too old, and removes the oldest ones.</summary>
internal sealed class ScheduledBackups(BackupSchedule schedule, string directory, string master, HostContext context)
{
    /// <summary>
    /// The longest pause. A start is not slowed down by a backup, a failed one is repeated soon, and a clock that is
    /// set or a machine that sleeps delays none.
    /// </summary>
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMinutes(5);

    private readonly BackupFolder _folder = new(schedule.Folder, master);

    private DateTimeOffset Now => context.Time.GetUtcNow();

    public async Task RunAsync(CancellationToken stop)
    {
        _folder.Record(directory, "", context.Warnings.WriteLine);
        while (true)
        {
            await Task.Delay(schedule.Interval < CheckPeriod ? schedule.Interval : CheckPeriod, context.Time, stop);
            _folder.Record(directory, await CheckAsync(stop), context.Warnings.WriteLine);
        }
    }

    /// <returns>Why a backup that is due was not made; empty if none is missing.</returns>
    private async Task<string> CheckAsync(CancellationToken stop)
    {
        try
        {
            if (_folder.List(Now) is not [var newest, ..] || Now - newest >= schedule.Interval)
            {
                await SaveAsync(stop);
            }

            Prune(schedule.Keep);
            if (schedule.Copies is { } copies && _folder.List(Now) is [var last, ..])
            {
                await copies.CopyAsync(_folder.PathOf(last), schedule.Keep, stop);
            }

            return "";
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or StoreDamageException)
        {
            stop.ThrowIfCancellationRequested();
            context.LoggerOf("Backups").BackupFailed(schedule.Folder, exception.Message);
            return exception.Message;
        }
    }

    /// <summary>For lack of room, older backups go one by one. The newest stays until there is a newer one.</summary>
    private async Task SaveAsync(CancellationToken stop)
    {
        PrivateFiles.CreateDirectory(schedule.Folder);
        foreach (DateTimeOffset killed in _folder.FindTimes(SnapshotRestore.PartialSuffix))
        {
            Directory.Delete(_folder.PathOf(killed) + SnapshotRestore.PartialSuffix, recursive: true);
        }

        while (true)
        {
            var room = new BackupRoom(schedule.Folder, schedule.FreeBytesMin);
            try
            {
                await new ClusterBackup(context, room).RunAsync(directory, _folder.PathOf(Now), stop);
                return;
            }
            catch (IOException) when (room.WasLacking && _folder.List(Now) is { Length: > 1 } all)
            {
                Prune(all.Length - 1);
            }
        }
    }

    private void Prune(int kept) =>
        Array.ForEach([.. _folder.List(Now).Skip(kept).Select(_folder.PathOf)], File.Delete);
}
