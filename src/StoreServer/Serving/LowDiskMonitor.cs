using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Raft;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// Tells the cluster whether this member's disk has only its reserve left, and hands the lead to a member with room.
/// Every member computes from these reports whether writes go on: see <see cref="MemberRoster.AdmitsGrowth"/>.
/// </summary>
internal sealed class LowDiskMonitor(ServedStore store, TimeProvider time, ILogger logger)
{
    /// <summary>Puts stop short of the reserve, so a disk is low once a large one no longer fits.</summary>
    private const long LowBytes = 2 << 20;

    /// <summary>A low disk counts as low until this much is available, so that the report does not flap.</summary>
    private const long RecoveredBytes = 16 << 20;

    /// <summary>
    /// With less room, the disk is checked often. Equal disks fill together, and each member uses its reserve until it
    /// has the reports of the others.
    /// </summary>
    private const long NearBytes = 512 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan NearInterval = TimeSpan.FromMilliseconds(50);

    private int _turn;

    private MemberRoster Roster => store.Cluster.Roster;

    private MemberId Self => store.Identity.Member;

    public async Task RunReportsAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Interval, time.WithAlignedTicks());
        while (true)
        {
            if (!store.Disk.IsLow && store.Engine.DiskAvailableBytes < NearBytes)
            {
                await Task.Delay(NearInterval, time, stopping);
            }
            else
            {
                await timer.WaitForNextTickAsync(stopping);
            }

            await ReportAsync();
        }
    }

    /// <summary>Apart from the reports, which may wait for a leader that has room.</summary>
    public async Task RunHandoversAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Interval, time.WithAlignedTicks());
        while (await timer.WaitForNextTickAsync(stopping))
        {
            try
            {
                await YieldLeadershipAsync();
            }
            catch (StoreException)
            {
                // The engine is stopping, or a snapshot replaces it.
            }
        }
    }

    /// <summary>A report that fails is repeated next time.</summary>
    public async Task ReportAsync()
    {
        long available = store.Engine.DiskAvailableBytes;
        bool isLow = available < (store.Disk.IsLow ? RecoveredBytes : LowBytes);
        if (isLow && !store.Disk.IsLow)
        {
            logger.DiskIsLow(store.Directories, available);
        }

        store.Disk.IsLow = isLow;
        if (isLow != Roster.LowDisks.Contains(Self))
        {
            var request = new ProtoBuffer();
            MemberRecord.WriteLowDisk(request, Self, isLow);
            await store.ProposeOwnAsync(RequestKind.Settings, request);
        }
    }

    /// <summary>A leader whose log is full would hold up all writes while it still sends heartbeats.</summary>
    private async Task YieldLeadershipAsync()
    {
        if (store.Replica.Status.Role != RaftRole.Leader || !(store.Disk.IsLow || store.Engine.IsOutOfSpace))
        {
            return;
        }

        // A transfer to a member that is down or behind would block proposals for an election timeout. An arbiter would
        // hand the lead back.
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
}
