using Keelson.Chaos.Disks;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Faults;

/// <summary>The faults of members that the run has launched.</summary>
internal sealed class MemberFaults(Cluster cluster, ChaosOptions options, RunClock clock)
{
    private static readonly int[] JumpSeconds = [-86_400, -60, 60, 86_400];

    private readonly FaultRunner _runner =
        new([.. cluster.Members.Select(static member => member.Process)], cluster.Network, clock);

    public static IReadOnlyList<FaultKind> Kinds { get; } =
        [.. Enum.GetValues<FaultKind>().Except(FaultPlan.Outages)];

    /// <summary>The kinds that may hit several members at once.</summary>
    public static IReadOnlyList<FaultKind> Overlapping { get; } =
        [FaultKind.Kill, FaultKind.Pause, FaultKind.Isolate, FaultKind.Mute, FaultKind.PowerLoss];

    public FaultRecipe RecipeOf(FaultKind kind) => kind switch
    {
        FaultKind.PowerLoss => new($"{kind}", CutPowerAsync) { MayOverlap = true, CutsPower = true },
        _ when Overlapping.Contains(kind) =>
            new($"{kind}", (strike, stopping) => InterruptAsync(kind, strike, stopping)) { MayOverlap = true },
        FaultKind.CutLink => new($"{kind}", CutLinkAsync),
        FaultKind.ClockJump => new($"{kind}", JumpAsync),
        FaultKind.Replace => new($"{kind}", async (strike, stopping) =>
        {
            await ManualReplacement.RunAsync(cluster, cluster.Members[strike.Members[0]], stopping);
            return "";
        }),
        _ => new RandomDiskFaults(cluster, kind, isVaried: options.Duration > TimeSpan.Zero).Recipe,
    };

    private async Task<string> InterruptAsync(FaultKind kind, Strike strike, CancellationToken stopping)
    {
        var fault = new Fault(kind, strike.Members, TimeSpan.Zero, strike.Length);
        _runner.Begin(fault);
        await Polling.SleepAsync(strike.Length, stopping);
        await _runner.EndAsync(fault);
        return "";
    }

    private async Task<string> CutPowerAsync(Strike strike, CancellationToken stopping)
    {
        List<Member> hit = [.. strike.Members.Select(at => cluster.Members[at])];
        hit.ForEach(static member => member.Process.Kill());
        hit.ForEach(static member => member.Disk!.CutPower());
        await Polling.SleepAsync(strike.Length, stopping);
        hit.ForEach(static member => member.Disk!.RestorePower());
        hit.ForEach(static member => member.Process.Start());
        return "";
    }

    private async Task<string> CutLinkAsync(Strike strike, CancellationToken stopping)
    {
        cluster.Network.Cut(strike.Members[0], strike.Other);
        cluster.Network.Cut(strike.Other, strike.Members[0]);
        await Polling.SleepAsync(strike.Length, stopping);
        cluster.Network.Heal(strike.Members[0], strike.Other);
        cluster.Network.Heal(strike.Other, strike.Members[0]);
        return $"from the follower {cluster.Members[strike.Other].Plan.Name}";
    }

    private async Task<string> JumpAsync(Strike strike, CancellationToken stopping)
    {
        int seconds = JumpSeconds[strike.Random.Next(JumpSeconds.Length)];
        await ShiftedClock.RunAsync(
            cluster.Members[strike.Members[0]].Process, seconds, () => Polling.SleepAsync(strike.Length, stopping));
        return $"by {seconds:+#,0;-#,0} s, and back";
    }
}
