using System.Diagnostics;
using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;

namespace Keelson.Bench.Load.Commands;

/// <summary>From kill -9 of a leader to the first write that the others accept.</summary>
internal static class FailoverScenario
{
    public static void Run(Values values)
    {
        List<Facts> facts = values.Kinds.Select(kind => Measure(values, kind)).ToList();
        values.Results.Show(
            $"ms from kill -9 of the leader to the first accepted write, {values.Rounds} kills",
            ["server", "p50", "p99", "most", "refused writes"], facts.Select(item => item.Row()));
        values.Results.Add("failover", facts);
    }

    private static Facts Measure(Values values, ServerKind kind)
    {
        using ClusterProcess cluster = ClusterProcess.StartFresh(kind, values.DataRoot, values.MembersOfCluster);
        Facts facts = new(kind.Name);
        for (int round = 1; round <= values.Rounds; round++)
        {
            Control.Settle(values, kind, cluster);
            Kill(cluster, facts);
            Screen.Progress($"failover, {kind.Name}, kill {round} of {values.Rounds}: "
                + $"{Screen.Number(facts.Milliseconds[^1])} ms");
        }

        return facts;
    }

    private static void Kill(ClusterProcess cluster, Facts facts)
    {
        ServerProcess leader = cluster.FindLeader();
        using WriteProbe probe = new(cluster.FindFollowers().Select(member => member.Client));
        // Not measured: this connects, warms up, and confirms that the cluster accepts writes.
        probe.UntilAccepted(Stopwatch.GetTimestamp());
        long killed = Stopwatch.GetTimestamp();
        leader.BeginKill();
        facts.Milliseconds.Add(probe.UntilAccepted(killed).TotalMilliseconds);
        facts.Refused += probe.Refused;
        leader.Kill();
        leader.Start();
    }

    private sealed record Facts(string Server)
    {
        public List<double> Milliseconds { get; } = [];

        public int Refused { get; set; }

        public double P99 => Comparison.Percentile(Milliseconds, 99);

        public IReadOnlyList<string> Row() =>
        [
            Server, Screen.Number(Comparison.Median(Milliseconds)), Screen.Number(P99),
            Screen.Number(Milliseconds.Max()), $"{Refused:N0}",
        ];
    }
}
