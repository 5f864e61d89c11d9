using Keelson.Simulation.Model;
using Keelson.Store.Host.Repair;
using Keelson.Store.Log;

namespace Keelson.Simulation.Cluster;

/// <summary>
/// Combinations of faults that random runs reach too seldom. Each returns the rule that was broken, or null.
/// </summary>
internal static class BadDiskScenarios
{
    private const long Second = ScriptedCluster.Second;
    private const string Key = "acknowledged";

    /// <summary>Each scenario by the planted bug that it must find.</summary>
    public static IReadOnlyDictionary<ClusterCanary, Func<ulong, ClusterCanary, string?>> All { get; } =
        new Dictionary<ClusterCanary, Func<ulong, ClusterCanary, string?>>
        {
            [ClusterCanary.RepairDropsTheLog] = RepairFromAMemberThatIsBehind,
            [ClusterCanary.RepairForgetsTheVote] = RepairAVoter,
            [ClusterCanary.OverlooksALostSegment] = LoseTheNewestSegment,
            [ClusterCanary.NeverHandsOver] = SlowEachLeaderDown,
            [ClusterCanary.AgesLeasesInAStall] = StallUnderALease,
        };

    /// <summary>Runs a seed with a planted bug: its scenario if it has one, and a random run otherwise.</summary>
    public static string? Plant(ulong seed, ClusterCanary canary) => All.TryGetValue(canary, out var scenario)
        ? scenario(seed, canary)
        : new ClusterRun(seed, canary).Run().Violation;

    private static string? RepairFromAMemberThatIsBehind(ulong seed, ClusterCanary canary)
    {
        using var cluster = new ScriptedCluster(seed, canary);
        LoseTrees(cluster, LeaveOneCopy(cluster));
        cluster.Call(new Operation.Put("later", "write"));
        return ScriptedCluster.Has(cluster.Leader!, Key) ? null : "a repair has lost an acknowledged write";
    }

    private static string? RepairAVoter(ulong seed, ClusterCanary canary)
    {
        using var cluster = new ScriptedCluster(seed, canary);
        ClusterNode voter = cluster.Followers.First(node => PromiseOf(node).Vote == cluster.Leader!.Id);
        HardStateRecord promise = PromiseOf(voter);
        LoseTrees(cluster, voter);
        return PromiseOf(voter) == promise ? null : $"a repair has made {PromiseOf(voter)} of {promise}";

        static HardStateRecord PromiseOf(ClusterNode node) => SurvivingLog.Read(node.Disk).Tail.HardState;
    }

    private static string? LoseTheNewestSegment(ulong seed, ClusterCanary canary)
    {
        using var cluster = new ScriptedCluster(seed, canary);
        // Each start begins a segment.
        cluster.Followers[0].Crash(losesPower: false);
        cluster.Wait(3 * Second);
        ClusterNode keeper = LeaveOneCopy(cluster);
        keeper.Crash(losesPower: false);
        keeper.HasRot = true;
        keeper.Disk.Delete(SurvivingLog.Read(keeper.Disk).Segments[^1].Name);
        cluster.Wait(30 * Second);
        return cluster.Leader is { } leader && !ScriptedCluster.Has(leader, Key)
            ? $"{leader.Name} leads without an acknowledged write"
            : null;
    }

    /// <summary>It is leading that makes a disk slow here, so handing over never helps, and must stop.</summary>
    private static string? SlowEachLeaderDown(ulong seed, ClusterCanary canary)
    {
        using var cluster = new ScriptedCluster(seed, canary);
        long first = cluster.Leader!.Replica!.Status.Term.Value;
        for (int write = 0; write < 120; write++)
        {
            cluster.Followers.ForEach(static node => node.Device.Heal());
            cluster.Leader?.Device.SlowDown(Second / 5);
            cluster.Send(new Operation.Put("key", $"{write}"));
            cluster.Wait(Second / 2);
        }

        long handovers = cluster.Nodes.Max(static node => node.Replica!.Status.Term.Value) - first;
        return handovers > 0 && handovers <= cluster.Nodes.Count ? null : $"{handovers} handovers in a minute";
    }

    private static string? StallUnderALease(ulong seed, ClusterCanary canary)
    {
        using var cluster = new ScriptedCluster(seed, canary, size: 1);
        ClusterNode member = cluster.Nodes[0];
        cluster.Call(new Operation.LeaseGrant(1, TtlSeconds: 5));
        cluster.Call(new Operation.Put(Key, "with a lease") { Lease = 1 });
        member.Device.Stall(20 * Second);

        // A holder sends no further renewal while it waits for a response.
        cluster.Send(new Operation.LeaseKeepAlive(1));
        cluster.Wait(22 * Second);
        bool hasSurvived = ScriptedCluster.Has(member, Key);
        cluster.Require(() => !ScriptedCluster.Has(member, Key), "the lease expires without renewals");
        return hasSurvived ? null : "a lease has expired although its holder renewed it";
    }

    /// <summary>Has the leader and one follower acknowledge a write, loses the leader, and returns the other.</summary>
    private static ClusterNode LeaveOneCopy(ScriptedCluster cluster)
    {
        (ClusterNode leader, List<ClusterNode> followers) = (cluster.Leader!, cluster.Followers);
        cluster.Cut(leader, followers[1]);
        cluster.Call(new Operation.Put(Key, "by two"));
        leader.LoseMachine();
        cluster.Wait(Second / 10);
        return followers[0];
    }

    /// <summary>Returns when the member is repaired.</summary>
    private static void LoseTrees(ScriptedCluster cluster, ClusterNode node)
    {
        node.BeginStop();
        cluster.Require(() => node.Machine is null, "the member stops");
        node.HasRot = true;
        node.Disk.List().Where(static name => name.StartsWith("tree-", StringComparison.Ordinal)).ToList()
            .ForEach(node.Disk.Delete);
        node.Disk.Sync();
        cluster.Require(() => node is { Repairs: 1, IsServing: true }, "the member is repaired");
    }
}
