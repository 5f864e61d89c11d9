using Keelson.Hosting.Local.Life;
using Keelson.Machines.Installation;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;

namespace Keelson.Machines.Upgrades;

/// <summary>
/// Decides whether a machine keeps its new program (decision 60). An instance is what a guard has seen since its start,
/// from which all times count. Pure.
/// </summary>
internal sealed record GuardRules
{
    /// <summary>A program that takes its machine down would otherwise be tried at every boot.</summary>
    private const int TriesMax = 3;

    /// <summary>A node that hangs has to be back before its pods are evicted, which takes five minutes.</summary>
    private static readonly TimeSpan HangMax = TimeSpan.FromMinutes(2);

    private GuardLook? Last { get; init; }

    /// <summary>Since when the service has had the same process and the same kind of symptom, or none.</summary>
    private TimeSpan Since { get; init; }

    public static TimeSpan PeriodOf(UpgradeState state) =>
        state.Phase == RolloutPhase.Trying ? TimeSpan.Zero : Symptom.Period;

    /// <summary>A guard starts at its machine's turn, and at each boot.</summary>
    public static UpgradeState Start(UpgradeState state) => state switch
    {
        { IsGuarded: false } => state,
        { Tries: < TriesMax } => state with { Tries = state.Tries + 1 },
        { Phase: RolloutPhase.Trying } => state.TurnBack($"the machine went down during each of {TriesMax} tries"),
        _ => state.TurnBack("the machine has gone down again and again", Evidence.None),
    };

    /// <summary>The new program has not become ready in its turn.</summary>
    /// <param name="look">Null if the guard could not take one.</param>
    public static UpgradeState FailTry(UpgradeState state, string reason, GuardLook? look) => state.TurnBack(
        reason,
        look is { Service.KeepsFailing: false, Symptom.Kind: SymptomKind.CutOff } ? Evidence.Hint : Evidence.Proof);

    /// <summary>The state that holds if a change could not be written. No machine passes on a full disk.</summary>
    public static UpgradeState WithoutRecord(UpgradeState recorded, UpgradeState wanted) =>
        recorded.Phase == RolloutPhase.Trying && wanted.IsGuarded
            ? recorded.TurnBack("its disk takes no writes")
            : wanted;

    public GuardRules See(GuardLook look, TimeSpan now) => new()
    {
        Last = look,
        Since = Last is { } last && last.Process == look.Process && last.Obstacle?.Kind == look.Obstacle?.Kind
            ? Since
            : now,
    };

    /// <summary>The same state if there is nothing to do.</summary>
    public UpgradeState Judge(UpgradeState state, TimeSpan now) => (Last, state) switch
    {
        (null, _) or (_, { IsGuarded: false }) => state,
        ({ } look, { Phase: RolloutPhase.Trying }) => JudgeTry(state, look, now),
        ({ } look, _) => JudgeLater(state, look, now),
    };

    private UpgradeState JudgeTry(UpgradeState state, GuardLook look, TimeSpan now)
    {
        if (look.Obstacle is null && now - Since >= MachineHealth.Steadiness)
        {
            return state with { Phase = RolloutPhase.Upgraded, Tries = 0 };
        }

        bool isLate = now > state.Release.Timeout && (look.Obstacle is not null || Since == now);
        return look.Service.KeepsFailing || isLate
            ? FailTry(state, look.Obstacle?.Text ?? "the service starts again and again", look)
            : state;
    }

    /// <summary>Whatever happens now may have another cause, so it proves nothing by itself.</summary>
    private UpgradeState JudgeLater(UpgradeState state, GuardLook look, TimeSpan now)
    {
        if (look.Service.KeepsFailing)
        {
            return state.TurnBack("the service has failed again and again", Evidence.Hint);
        }

        // systemd does not restart such a service, so there is no second time to wait for.
        if (look.Service is { HasEnded: true, HasExitedUnasked: true })
        {
            return state.TurnBack("its program has exited, although nobody has stopped the service", Evidence.Hint);
        }

        // Somebody has stopped the service, or the machine has left its cluster.
        if (look.Service.HasEnded || look.Obstacle is not { } symptom)
        {
            return state;
        }

        TimeSpan patience =
            symptom.Kind == SymptomKind.Hang && HangMax < state.Release.Timeout ? HangMax : state.Release.Timeout;
        return now - Since >= patience
            ? state.TurnBack(symptom.Text, symptom.Kind == SymptomKind.CutOff ? Evidence.None : Evidence.Hint)
            : state;
    }
}

/// <summary>What a guard sees of its machine at one time.</summary>
/// <param name="Process">The ID of the service's process.</param>
/// <param name="Symptom">Null if the machine takes part in its cluster.</param>
internal sealed record GuardLook(UnitActivity Service, string Process, Symptom? Symptom)
{
    /// <summary>A service that is starting does not hang yet, and may be waiting for other machines.</summary>
    public Symptom? Obstacle => Service.IsActive || Symptom?.Kind == SymptomKind.CutOff
        ? Symptom
        : new(SymptomKind.Failure, "the service does not keep running");
}
