using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// Keeps an unattended store within its space by compacting its revision history. Whether the store is full is computed
/// and never stored, so unlike etcd's NOSPACE alarm it ends with its cause.
/// </summary>
internal sealed class ManagedSpace(ServedStore store, TimeProvider time, ILogger logger) : IStoreSpace
{
    /// <summary>A full store is compacted at once if it has grown by the quota divided by this.</summary>
    private const int GrowthDivisor = 16;

    /// <summary>Lets the watches on all members read the revisions that are about to be compacted.</summary>
    private static readonly TimeSpan WatchDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>The engine counts its size once a second.</summary>
    private static readonly TimeSpan ShrinkTimeout = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private Task _compacting = Task.CompletedTask;
    private long _smallestBytes = store.Engine.BytesInUse;
    private SpaceLevel _logged;

    public bool IsStalled => store.Disk.IsFull || (store.Engine.IsOutOfSpace && store.Cluster.Roster.Members.Count > 1);

    public bool HasDiskOutage => store.HasDiskOutage;

    public CancellationToken NextDiskOutage => store.Disk.NextOutage;

    public StoreRoom Room
    {
        get
        {
            SpaceUsage usage = store.Usage;
            long disk = FindDiskRoom(store.Cluster.Roster, store.Identity.Member, usage.DiskAvailableBytes);
            return new(usage.UsedBytes, usage.QuotaBytes, disk);
        }
    }

    /// <summary>The store goes on while a majority has room, so a member's disk counts only if that needs it.</summary>
    public static long FindDiskRoom(MemberRoster roster, MemberId self, long ownBytes)
    {
        if (roster.HasMajorityRoomWithout(self))
        {
            return long.MaxValue;
        }

        // Only the members whose disks are low know how much they lack.
        return roster.HasMajorityRoom || roster.LowDisks.Contains(self) ? ownBytes : long.MinValue;
    }

    public async ValueTask<SpaceLevel> MakeRoomAsync(CancellationToken cancellationToken)
    {
        if (store.Usage.Level == SpaceLevel.Available)
        {
            return SpaceLevel.Available;
        }

        await CompactIfGrownAsync().WaitAsync(cancellationToken);
        return store.Usage.Level;
    }

    /// <summary>Compacts the revision history that there is no room for.</summary>
    public async Task StepAsync()
    {
        SpaceUsage usage = store.Usage;
        Observe(usage);
        // A follower may have a smaller quota than the leader.
        bool isResponsible = store.Replica.Status.Role == RaftRole.Leader || usage.Level != SpaceLevel.Available;
        if (isResponsible && usage.Retention is { } retention)
        {
            await store.TryCompactAsync(store.Engine.FindRevision(retention).Value);
        }
    }

    private void Observe(SpaceUsage usage)
    {
        lock (_lock)
        {
            _smallestBytes = Math.Min(_smallestBytes, usage.UsedBytes);
        }

        if (usage.Level > _logged)
        {
            logger.StoreIsFull(usage.UsedBytes, usage.QuotaBytes, usage.HasMajorityRoom);
        }
        else if (usage.Level != _logged && usage.Level == SpaceLevel.Available)
        {
            logger.StoreHasRoom(usage.UsedBytes, usage.QuotaBytes);
        }

        _logged = usage.Level;
    }

    /// <summary>Writers share one compaction. None waits for it again while the store is full of live data.</summary>
    private Task CompactIfGrownAsync()
    {
        lock (_lock)
        {
            SpaceUsage usage = store.Usage;
            if (_compacting.IsCompleted && usage.UsedBytes - _smallestBytes > usage.QuotaBytes / GrowthDivisor)
            {
                _compacting = CompactAllAsync();
            }

            return _compacting;
        }
    }

    private async Task CompactAllAsync()
    {
        long revision = store.Engine.State.Revision.Value;
        await Task.Delay(WatchDelay, time);
        await store.TryCompactAsync(revision);
        long started = time.GetTimestamp();
        while (store.Usage.Level != SpaceLevel.Available && time.GetElapsedTime(started) < ShrinkTimeout)
        {
            await Task.Delay(RetryDelays.WithinRequest, time);
        }

        lock (_lock)
        {
            _smallestBytes = store.Engine.BytesInUse;
        }
    }
}
