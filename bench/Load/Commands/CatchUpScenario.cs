using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Load.Commands;

/// <summary>What the return of a follower that missed many writes does to the latency of paced puts.</summary>
internal static class CatchUpScenario
{
    private const int DefaultMissed = 300_000;
    private const double DefaultRate = 1_000;
    private const double WindowSecondsMin = 10;
    private static readonly Shape FillShape = new(4, 64);
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromMinutes(2);

    public static void Run(Values values)
    {
        WorkloadPlan plan = values.Plan("put");
        List<Facts> facts = Measure(values, plan);
        values.Results.Show(
            $"put p99 at {Rate(values):N0}/s around the return of a follower that missed {Missed(values):N0} puts",
            ["server", "quiet us", "during us", "factor", "caught up after s"], facts.Select(item => item.Row()));
        values.Results.Add("catch-up", facts);
    }

    private static double Rate(Values values) => values.Rate > 0 ? values.Rate : DefaultRate;

    private static int Missed(Values values) => values.Missed > 0 ? values.Missed : DefaultMissed;

    /// <summary>In turns, so that a slow minute of the disk is not charged to one program.</summary>
    private static List<Facts> Measure(Values values, WorkloadPlan plan)
    {
        List<Facts> all = [.. values.Kinds.Select(kind => new Facts(kind.Name, Missed(values)))];
        for (int round = 1; round <= values.Rounds; round++)
        {
            foreach ((ServerKind kind, Facts facts) in values.Kinds.Zip(all))
            {
                Screen.Progress($"catch-up, {kind.Name}, round {round} of {values.Rounds}");
                Round(values, plan, kind, facts);
                Screen.Progress($"  put p99 {Screen.Number(facts.QuietMicros[^1])} us quiet, "
                    + $"{Screen.Number(facts.CatchingUpMicros[^1])} us during, "
                    + $"caught up after {Screen.Number(facts.Seconds[^1])} s");
            }
        }

        return all;
    }

    private static void Round(Values values, WorkloadPlan plan, ServerKind kind, Facts facts)
    {
        using ClusterProcess cluster = ClusterProcess.StartFresh(kind, values.DataRoot, values.MembersOfCluster);
        KeySpace keys = plan.MakeKeys();
        Session.Prepare(cluster.Target(Route.Leader), plan);
        cluster.EndLoading(measuresReads: false);
        SessionOptions paced = values.Session with
        {
            Rate = Rate(values),
            Seconds = Math.Max(values.Seconds, WindowSecondsMin),
        };
        Measurement quiet = Session.Measure(
            cluster.Target(Route.Leader), new PutWorkload(keys, KeyOrder.Random), paced);
        ServerProcess away = cluster.FindFollowers()[0];
        away.Kill();
        // Leave the killed follower out from here on: it comes back as a new process.
        Target others = cluster.Target(Route.Leader);
        Session.Complete(others, new PutWorkload(keys, KeyOrder.Random), FillShape, facts.Missed);
        ServerProcess leader = cluster.FindLeader();
        Measurement during = Session.Measure(others, new PutWorkload(keys, KeyOrder.Random), paced,
            () => facts.Seconds.Add(away.CatchUp(leader, CatchUpTimeout).TotalSeconds));
        facts.QuietMicros.Add(quiet.P99Micros);
        facts.CatchingUpMicros.Add(during.P99Micros);
    }

    private sealed record Facts(string Server, int Missed)
    {
        public List<double> QuietMicros { get; } = [];

        public List<double> CatchingUpMicros { get; } = [];

        public List<double> Seconds { get; } = [];

        public double Factor => Comparison.Median(CatchingUpMicros.Zip(QuietMicros, (during, quiet) => during / quiet));

        public IReadOnlyList<string> Row() =>
        [
            Server, Screen.Number(Comparison.Median(QuietMicros)),
            Screen.Number(Comparison.Median(CatchingUpMicros)), Screen.Number(Factor),
            Screen.Number(Comparison.Median(Seconds)),
        ];
    }
}
