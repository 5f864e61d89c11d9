using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;

namespace Keelson.Bench.Load.Commands;

/// <summary>
/// The control of a case is one more round, which differs in whether the servers are restarted after their loading.
/// They have the same data either way, so a figure that differs there depends on what the loading left in memory.
/// Changes of the leader follow each other at once in an empty store, so their control has keys and rests.
/// </summary>
internal static class Control
{
    private const string Suffix = "-control";

    /// <summary>Single rounds of one server differ by up to a third.</summary>
    private const double FactorMax = 1.5;

    private const int ChangesMax = 5;

    /// <summary>
    /// How long a server rests before its memory counts as at rest. An idle Go program collects every two minutes
    /// (runtime/proc.go: forcegcperiod), and returns memory slowly.
    /// </summary>
    public static TimeSpan RestTime { get; } = TimeSpan.FromMinutes(5);

    /// <summary>Longer than the elections and new connections that follow a member's start.</summary>
    private static TimeSpan SettlingTime { get; } = TimeSpan.FromSeconds(5);

    /// <summary>Whether a figure and its control differ by no more than single rounds do.</summary>
    public static bool Confirms(double figure, double control) =>
        Math.Max(figure, control) <= FactorMax * Math.Min(figure, control);

    /// <summary>Called before each change of the leader. A control gets keys written, and then rests.</summary>
    public static void Settle(Values values, ServerKind kind, ClusterProcess cluster)
    {
        if (kind.IsControl)
        {
            Session.Prepare(cluster.FindLeader().Target, values.Plan("put"));
            Thread.Sleep(SettlingTime);
        }
    }

    /// <param name="isTimed">Whether a round is one change of the leader, whose time is drawn at random.</param>
    public static Values Of(Values values, bool isTimed) => values with
    {
        Rounds = isTimed ? Math.Min(values.Rounds, ChangesMax) : 1,
        Kinds = [.. values.Kinds.Select(static kind => kind with { Name = kind.Name + Suffix, IsControl = true })],
    };

    public static void WarnOfDoubts(BenchResults results)
    {
        foreach (string doubt in FindDoubts(results.Costs))
        {
            if (results.Warnings.Add(doubt))
            {
                Screen.Progress(doubt);
            }
        }
    }

    /// <summary>Returns a warning for each CPU time that its control does not confirm.</summary>
    public static IEnumerable<string> FindDoubts(IReadOnlyList<CallCost> costs) =>
        from cost in costs
        join control in costs on (cost.Workload, cost.Server + Suffix) equals (control.Workload, control.Server)
        where !Confirms(cost.CpuMicros, control.CpuMicros)
        select $"In {cost.Workload}, {cost.Server} took {Screen.Number(cost.CpuMicros)} us of CPU a call, but "
            + $"{Screen.Number(control.CpuMicros)} in the control: its cost depends on a restart after the loading.";
}
