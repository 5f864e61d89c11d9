using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Load.Transport;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Load.Commands;

/// <summary>What clients notice while leadership is handed over.</summary>
internal static class HandoverScenario
{
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    public static void Run(Values values)
    {
        List<Facts> facts = values.Kinds.Select(kind => Measure(values, kind)).ToList();
        values.Results.Show(
            $"ms around {values.Rounds} planned changes of the leader",
            ["server", "no write accepted: p50", "p99", "slowest write: p50", "p99", "refused writes"],
            facts.Select(item => item.Row()));
        values.Results.Add("handover", facts);
    }

    private static Facts Measure(Values values, ServerKind kind)
    {
        using ClusterProcess cluster = ClusterProcess.StartFresh(kind, values.DataRoot, values.MembersOfCluster);
        using WriteProbe probe = new(cluster.Members.Select(member => member.Client));
        probe.Observe(Window);
        Facts facts = new(kind.Name);
        for (int round = 1; round <= values.Rounds; round++)
        {
            Control.Settle(values, kind, cluster);
            HandOver(cluster, probe, facts);
            Screen.Progress($"handover, {kind.Name}, {round} of {values.Rounds}: "
                + $"{Screen.Number(facts.Pauses[^1])} ms, slowest write {Screen.Number(facts.Slowest[^1])} ms");
        }

        return facts with { Refused = probe.Refused };
    }

    private static void HandOver(ClusterProcess cluster, WriteProbe probe, Facts facts)
    {
        ServerProcess leader = cluster.FindLeader();
        ServerProcess next = cluster.FindFollowers()[facts.Pauses.Count % (cluster.Members.Count - 1)];
        byte[] request = EtcdRequest.Number(EtcdReply.Member(Session.Call(next.Target, RpcMethod.Status, [])));
        DriverOptions options = new() { Target = leader.Target, Shape = new Shape(1, 1), Calls = 1 };
        using Driver driver = new(options, new SingleCall(RpcMethod.MoveLeader, request));
        driver.Start();
        (TimeSpan pause, TimeSpan slowest) = probe.Observe(Window);
        driver.Join();
        facts.Pauses.Add(pause.TotalMilliseconds);
        facts.Slowest.Add(slowest.TotalMilliseconds);
        if (cluster.FindLeader() == leader)
        {
            throw new IOException($"{leader.Name} did not hand over");
        }
    }

    private sealed record Facts(string Server)
    {
        public List<double> Pauses { get; } = [];

        public List<double> Slowest { get; } = [];

        public int Refused { get; init; }

        public double P99 => Comparison.Percentile(Pauses, 99);

        public IReadOnlyList<string> Row() =>
        [
            Server, Screen.Number(Comparison.Median(Pauses)), Screen.Number(P99),
            Screen.Number(Comparison.Median(Slowest)), Screen.Number(Comparison.Percentile(Slowest, 99)),
            $"{Refused:N0}",
        ];
    }
}
