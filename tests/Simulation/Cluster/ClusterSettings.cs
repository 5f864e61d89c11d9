using Keelson.Base.Identity;
using Keelson.Simulation.Network;
using Keelson.Simulation.OneNode;
using Keelson.Simulation.World;

namespace Keelson.Simulation.Cluster;

/// <summary>Random parameters of a cluster and its network.</summary>
internal sealed record ClusterSettings(
    IReadOnlyList<MemberId> Members, long HeartbeatMilliseconds, int ElectionTicks, NetworkSettings Network)
{
    public required NetworkFaultSettings NetworkFaults { get; init; }

    public IReadOnlyList<MemberId> Arbiters { get; init; } = [];

    /// <summary>Members that may join later.</summary>
    public IReadOnlyList<MemberId> SpareMembers { get; init; } = [];

    /// <summary>Time between membership changes; null if there are none.</summary>
    public Distribution? MembershipChangeInterval { get; init; }

    /// <summary>All members that take part at some time.</summary>
    public IReadOnlyList<MemberId> All => [.. Members, .. SpareMembers];

    /// <summary>Log segments that members keep for followers; those that need older entries get a snapshot.</summary>
    public int LogSegmentsKept { get; init; } = 1_000_000;

    /// <summary>Memory for recent entries; older ones are read from disk.</summary>
    public required long WindowBytes { get; init; }

    public static ClusterSettings Draw(SeededRandom random)
    {
        int size = random.Below(4) == 0 ? 5 : 3;
        bool isChanged = random.Below(3) == 0;
        return new ClusterSettings(
            [.. Enumerable.Range(1, size).Select(number => new MemberId((ulong)number))],
            20 + random.Below(100),
            5 + random.Below(10),
            NetworkSettings.Draw(random))
        {
            NetworkFaults = NetworkFaultSettings.Draw(random),
            WindowBytes = random.Below(2) == 0 ? random.Below(20_000) : 32 << 20,
            LogSegmentsKept = random.Below(4),
            SpareMembers = isChanged
                ? [.. Enumerable.Range(size + 1, 1 + random.Below(4)).Select(number => new MemberId((ulong)number))]
                : [],
            MembershipChangeInterval = isChanged ? new Distribution(1000, 100_000 + random.Below(3_000_000)) : null,
        };
    }

    /// <summary>Parameters of a member's machine.</summary>
    public static NodeSettings Member(SeededRandom random)
    {
        NodeSettings drawn = NodeSettings.Draw(random);
        return drawn with
        {
            Faults = [.. Enum.GetValues<NodeFault>().Where(_ => random.Below(2) == 0)],
            FaultInterval = new Distribution(100_000, 1_000_000 + random.Below(30_000_000)),
        };
    }

    /// <summary>A load that makes every planted fault likely within a few seeds.</summary>
    public static NodeSettings Member(ClusterCanary canary, NodeSettings drawn) => drawn with
    {
        Faults = canary switch
        {
            ClusterCanary.AcknowledgesBeforeDurable => [],
            ClusterCanary.LeasesByWallClock => [NodeFault.WallJump],
            ClusterCanary.KeepsItsDamage or ClusterCanary.NeverScrubs => [NodeFault.Rot, NodeFault.Pause],
            _ => [NodeFault.Kill, NodeFault.Pause],
        },
        Disk = Disk.DiskTiming.Good with { Durable = new Distribution(10_000, 100_000) },
        FaultInterval = new Distribution(100_000, 2_000_000),
    };

    public override string ToString() =>
        $"{Members.Count} members, {Arbiters.Count} arbiters, "
        + $"heartbeat {HeartbeatMilliseconds} ms, election {ElectionTicks} ticks, "
        + $"window {WindowBytes}, {LogSegmentsKept} segments kept, "
        + $"{SpareMembers.Count} newcomers every {MembershipChangeInterval?.Mean} us, {Network}, {NetworkFaults}";
}
