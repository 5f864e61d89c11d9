using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Microsoft.Extensions.Logging;
using AlarmRequest = Keelson.Store.Requests.AlarmRequest;

namespace Keelson.StoreServer.Serving;

/// <summary>Does for a member what etcd leaves to its operator. A step that fails is repeated next time.</summary>
internal sealed class MemberAutoMaintenance(ServedStore store, TimeProvider time, ILogger logger)
{
    /// <summary>A low disk counts as low until this much is available, so that the report does not flap.</summary>
    private const long RecoveredBytes = 16 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private int _turn;
    private bool _isDiskLow;

    public ManagedSpace Space { get; } = new(store, time, logger);

    private MemberRoster Roster => store.Cluster.Roster;

    private MemberId Self => store.Identity.Member;

    public async Task RunAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            await StepAsync();
        }
    }

    public async Task StepAsync()
    {
        try
        {
            await YieldLeadershipAsync();
            await ReportDiskAsync();
            await DisarmAlarmsAsync();
            await AdvertiseUrlsAsync();
            await Space.StepAsync();
        }
        catch (StoreException)
        {
            // The engine is stopping, or a snapshot replaces it.
        }
    }

    /// <summary>A leader whose log is full would hold up all writes while it still sends heartbeats.</summary>
    private async Task YieldLeadershipAsync()
    {
        if (store.Replica.Status.Role != RaftRole.Leader || store.Engine.DiskAvailableBytes >= 0)
        {
            return;
        }

        // A transfer to a member that is down or behind would block proposals for an election timeout. An arbiter
        // would hand the lead back.
        LogIndex committed = store.Replica.Committed;
        await Task.Delay(RetryDelays.UntilReady, time);
        Replication.LeaderView? leader = await store.Replica.Changes.GetLeaderViewAsync();
        MemberId[] successors =
        [
            .. Roster.Voters.Select(static voter => new MemberId(voter.ID))
                .Where(id => id != Self && !Roster.Arbiters.Contains(id) && leader?.MatchOf(id) >= committed)
                .Where(id => store.Engine.IsOutOfSpace || !Roster.LowDisks.Contains(id)),
        ];
        if (successors.Length > 0)
        {
            _turn = (_turn + 1) % successors.Length;
            bool moved = await store.Replica.TransferLeadershipAsync(successors[_turn], time);
            logger.HandedOver(Self.ToString(), store.Replica.Status.Leader.ToString(), moved);
        }
    }

    private async Task ReportDiskAsync()
    {
        long available = store.Engine.DiskAvailableBytes;
        if (!_isDiskLow && available < 0)
        {
            logger.DiskIsLow(store.Options.EffectiveDataDirectory, available);
        }

        _isDiskLow = available < (_isDiskLow ? RecoveredBytes : 0);
        if (_isDiskLow != Roster.LowDisks.Contains(Self))
        {
            var request = new ProtoBuffer();
            MemberRecord.WriteLowDisk(request, Self, _isDiskLow);
            await store.ProposeOwnAsync(RequestKind.Settings, request);
        }
    }

    /// <summary>
    /// A stored NOSPACE alarm comes from an earlier version, and <see cref="ManagedSpace"/> takes its place. A CORRUPT
    /// alarm ends with the member whose data it is about.
    /// </summary>
    private async Task DisarmAlarmsAsync()
    {
        foreach (AlarmMember alarm in store.ReadStoredAlarms()
            .Where(member => member.Alarm == AlarmType.Nospace || Roster.IsGone(new MemberId(member.MemberID))))
        {
            var request = new ProtoBuffer();
            RequestEncoder.Alarm(
                request, new AlarmRequest(AlarmAction.Deactivate, alarm.MemberID, (AlarmKind)alarm.Alarm));
            await store.ProposeOwnAsync(RequestKind.Alarm, request);
        }
    }

    private async Task AdvertiseUrlsAsync()
    {
        string[] urls = [.. store.Options.InitialAdvertisePeerUrls.Select(static url => url.ToString())];
        if (store.Options.ExpectsMembers && Roster.Find(Self) is { } own && !own.PeerURLs.SequenceEqual(urls))
        {
            await store.Cluster.Service.ChangeAsync(
                Peers.PeerRequestKind.MemberUpdate,
                new MemberUpdateRequest { ID = own.ID, PeerURLs = { urls } },
                store.Stopping);
        }
    }
}
