using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Load.Commands;

/// <summary>What a linearizable read costs the whole cluster, at the leader and at a follower.</summary>
internal static class FollowerReadScenario
{
    public static void Run(Values values)
    {
        WorkloadPlan plan = values.Plan("get");
        List<Facts> facts = values.Kinds.Select(kind => Measure(values, plan, kind)).ToList();
        values.Results.Show(
            $"CPU us of all members per linearizable get {plan.Shape} (medians of {values.Rounds})",
            ["server", "of the leader", "of a follower", "factor", "leader's part", "of one of its own"],
            facts.Select(item => item.Row()));
        values.Results.Add("follower-reads", facts);
    }

    private static Facts Measure(Values values, WorkloadPlan plan, ServerKind kind)
    {
        Facts facts = new(kind.Name);
        using ClusterProcess cluster = ClusterProcess.StartFresh(kind, values.DataRoot, values.MembersOfCluster);
        Session.Prepare(cluster.Target(Route.Leader), plan);
        cluster.EndLoading(measuresReads: true);
        for (int round = 1; round <= values.Rounds; round++)
        {
            Screen.Progress($"follower-reads, {kind.Name}, round {round} of {values.Rounds}: leader, then follower");
            (Measurement own, _) = Measure(values, plan, cluster, Route.Leader);
            (Measurement other, double leader) = Measure(values, plan, cluster, Route.Follower);
            facts.LeaderMicros.Add(own.CpuMicrosPerOperation);
            facts.FollowerMicros.Add(other.CpuMicrosPerOperation);
            facts.LeadersPartMicros.Add(leader);
        }

        return facts;
    }

    /// <summary>The measurement, and the leader's part of it in microseconds of CPU per operation.</summary>
    private static (Measurement All, double Leader) Measure(
        Values values, WorkloadPlan plan, ClusterProcess cluster, Route route)
    {
        Target target = cluster.Target(route);
        int leader = cluster.FindLeader().Id;
        Measurement all = Session.Measure(target, plan.Make(), values.Session);
        Screen.Round(target.Name, all);
        int position = target.Processes.ToList().IndexOf(leader);
        return (all, all.CpuSecondsOfMembers[position] * 1e6 / all.Operations);
    }

    private sealed record Facts(string Server)
    {
        public List<double> LeaderMicros { get; } = [];

        public List<double> FollowerMicros { get; } = [];

        public List<double> LeadersPartMicros { get; } = [];

        public double Factor => Comparison.Median(FollowerMicros) / Comparison.Median(LeaderMicros);

        public double LeadersPart => Comparison.Median(LeadersPartMicros) / Comparison.Median(LeaderMicros);

        public IReadOnlyList<string> Row() =>
        [
            Server, Screen.Number(Comparison.Median(LeaderMicros)), Screen.Number(Comparison.Median(FollowerMicros)),
            Screen.Number(Factor), Screen.Number(Comparison.Median(LeadersPartMicros)),
            Screen.Number(LeadersPart),
        ];
    }
}
