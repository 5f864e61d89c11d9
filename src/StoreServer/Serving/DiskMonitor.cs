using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// Sends a member's clients to the others while its disk stalls or is full, and ends the alarm of a member that is
/// whole again. It also keeps the report of lost writes up to date.
/// </summary>
internal sealed class DiskMonitor(ServedStore store, ClientGate gate, TimeProvider time, ILogger logger)
{
    /// <summary>A disk stalls once a call is three election timeouts old, or this if that is longer.</summary>
    public static readonly TimeSpan StallMin = TimeSpan.FromSeconds(3);

    private const int StallElectionTimeouts = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ReadPatience _patience = new();
    private bool _wasLate;
    private volatile bool _hasCaughtUp;
    private long _disarmedRecoveries;
    private Task _disarming = Task.CompletedTask;
    private Task _reporting = Task.CompletedTask;
    private Task _catchingUp = Task.CompletedTask;
    private Task _suspending = Task.CompletedTask;

    public async Task RunAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Interval, time.WithAlignedTicks());
        while (await timer.WaitForNextTickAsync(stopping))
        {
            CheckStall();
            CheckSpace();
            EndPausedReads();
            if (store.HasDiskOutage)
            {
                store.Disk.AnnounceOutage();
            }

            // This may wait for the disk, which the checks must not.
            if (_disarming.IsCompleted && store.Disk.Recoveries > _disarmedRecoveries && store.Outage is null)
            {
                _disarming = Task.Run(DisarmAsync, CancellationToken.None);
            }

            if (_reporting.IsCompleted)
            {
                _reporting = Task.Run(ReportLossesAsync, CancellationToken.None);
            }
        }
    }

    /// <summary>A client that does not read its large response must not fill the store with old revisions.</summary>
    private void EndPausedReads()
    {
        SpaceUsage usage = store.Usage;
        long quota = store.Options.ReplicaQuotaBytes ?? usage.QuotaBytes;
        long room = Math.Min(usage.DiskAvailableBytes, quota > 0 ? quota - usage.UsedBytes : long.MaxValue);
        if (store.Engine.Snapshots.EndPausedReads(_patience.Observe(room)) is > 0 and var ended)
        {
            logger.EndedPausedReads(ended);
        }
    }

    private void CheckStall()
    {
        // The calls of a process that was suspended look old too, but only once.
        TimeSpan waited = store.Disk.Calls.LongestWait;
        bool isStalled = _wasLate && waited >= StallMin
            && waited.TotalMilliseconds >= StallElectionTimeouts * store.Options.ElectionMilliseconds;
        _wasLate = waited >= Interval;
        if (isStalled && !store.Disk.IsStalled)
        {
            store.Disk.IsStalled = true;
            TurnClientsAway();
            logger.DiskStalls(waited);
        }
        else if (!_wasLate && store.Disk.IsStalled && _suspending.IsCompleted)
        {
            ResumeWatches(unless: store.Disk.IsFull);
            store.Disk.IsStalled = false;
            logger.DiskResponds();
        }
    }

    /// <summary>If the others lack room too, clients are no better off there, and can still read here.</summary>
    private void CheckSpace()
    {
        if (!store.Disk.IsFull)
        {
            if (store.Engine.IsOutOfSpace && store.Cluster.Roster.HasMajorityRoomWithout(store.Identity.Member))
            {
                store.Disk.IsFull = true;
                TurnClientsAway();
                logger.DiskIsFull(store.Directories);
            }
        }
        else if (_hasCaughtUp && _suspending.IsCompleted)
        {
            _hasCaughtUp = false;
            ResumeWatches(unless: store.Disk.IsStalled);
            store.Disk.IsFull = false;
            logger.DiskHasRoom();
        }
        else if (_catchingUp.IsCompleted && !_hasCaughtUp && !store.Engine.IsOutOfSpace)
        {
            _catchingUp = CatchUpAsync();
        }
    }

    /// <summary>Room for the log is not enough: the member may need a snapshot by now, and room for that.</summary>
    private async Task CatchUpAsync() =>
        _hasCaughtUp = await store.ReadAsync() == StoreError.None && !store.Engine.IsOutOfSpace;

    private void ResumeWatches(bool unless)
    {
        if (!unless)
        {
            store.Engine.Watches.Resume();
        }
    }

    private void TurnClientsAway()
    {
        if (store.Outage is { } outage)
        {
            store.Replica.YieldLeadership();
            store.Replica.Reads.Close();
            gate.EndWatches(outage);
            // For the watches in this process. One that reads the disk holds their lock.
            _suspending = Task.Run(store.Engine.Watches.Suspend);
        }
    }

    /// <summary>
    /// Ends the alarms about this member, and about those that are gone, such as the one that it has replaced. That
    /// happens once after each recovery, so an alarm stays that somebody raises later.
    /// </summary>
    private async Task DisarmAsync()
    {
        long recoveries = store.Disk.Recoveries;
        try
        {
            bool isDone = store.Engine.Damage.First is null && await store.ReadAsync() == StoreError.None;
            foreach (Etcd.AlarmMember alarm in isDone ? store.ReadStoredAlarms().Where(IsOver) : [])
            {
                var request = new ProtoBuffer();
                RequestEncoder.Alarm(
                    request, new AlarmRequest(AlarmAction.Deactivate, alarm.MemberID, AlarmKind.Corrupt));
                isDone &= await store.ProposeOwnAsync(RequestKind.Alarm, request);
            }

            if (isDone)
            {
                _disarmedRecoveries = recoveries;
            }
        }
        catch (Exception exception) when (exception is StoreException || store.Engine.Damage.Report(exception))
        {
            // The engine is being replaced, or the filter has reported damage. The next check tries again.
        }
    }

    /// <summary>Masters and arbiters tell each other, so that the status of each names a loss on any.</summary>
    private async Task ReportLossesAsync()
    {
        store.Disk.ReadLosses();
        bool hasLoss = store.Options.IsUnattended && store.Disk.Losses.Count > 0;
        try
        {
            if (hasLoss != store.Cluster.Roster.LossKeepers.Contains(store.Identity.Member))
            {
                var request = new ProtoBuffer();
                MemberRecord.WriteLoss(request, store.Identity.Member, hasLoss);
                await store.ProposeOwnAsync(RequestKind.Settings, request);
            }
        }
        catch (Exception exception) when (exception is StoreException || store.Engine.Damage.Report(exception))
        {
            // The engine is being replaced, or the filter has reported damage. The next check tries again.
        }
    }

    private bool IsOver(Etcd.AlarmMember alarm) => alarm.Alarm == Etcd.AlarmType.Corrupt
        && (alarm.MemberID == store.Identity.Member.Value || store.Cluster.Roster.IsGone(new MemberId(alarm.MemberID)));
}
