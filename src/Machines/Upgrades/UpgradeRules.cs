using Keelson.Hosting.Local.Life;
using Keelson.Machines.Plans;

namespace Keelson.Machines.Upgrades;

/// <summary>Decides what a running machine does with its order. Pure.</summary>
internal static class UpgradeRules
{
    private const string HasProblem = "the masters have found a new problem on it";

    /// <summary>If the previous program reaches the cluster this soon, going back is what has helped.</summary>
    private static readonly TimeSpan CureMax = TimeSpan.FromMinutes(1);

    /// <summary>The changes that need nothing but a new state. The guard acts on one that is changing.</summary>
    /// <param name="at">When the order was read, which shows that the machine takes part in its cluster.</param>
    public static UpgradeState Follow(RolloutOrder order, UpgradeState state, DateTimeOffset at) =>
        (order, state) switch
        {
            (_, { IsChanging: true } or { IsOver: true }) => state,
            ({ Stage: RolloutStage.Upgrading }, { IsUnproven: true }) =>
                Review(state with { Retries = order.Retries }, at),
            ({ Stage: RolloutStage.Returning }, { IsUnproven: true })
                or ({ Stage: RolloutStage.Returning, HasTurn: true }, { Phase: RolloutPhase.Checked }) =>
                state with { Phase = RolloutPhase.Returned, IsUnproven = false },
            ({ Stage: RolloutStage.Returning, HasTurn: true } or { Stage: RolloutStage.Undone }
                or { Stage: RolloutStage.Returning, IsRecalled: true }, _) => state.TurnBack(reason: null),
            ({ IsRecalled: true }, _) => state.TurnBack(HasProblem),
            (_, { Phase: RolloutPhase.Upgraded }) when order.Retries > state.Retries =>
                state.TurnBack(HasProblem, Evidence.None) with { IsRetrying = true },
            _ => state,
        };

    /// <param name="order">Null if the cluster has no plan.</param>
    /// <param name="state">Null unless it is about the order's release.</param>
    public static UpgradeStep Choose(RolloutOrder? order, UpgradeState? state) => (order, state) switch
    {
        ({ Stage: RolloutStage.Checking or RolloutStage.Upgrading }, null) => UpgradeStep.Prepare,
        ({ Stage: RolloutStage.Upgrading, HasTurn: true }, { Phase: RolloutPhase.Checked }) => UpgradeStep.Begin,
        (null or { Stage: RolloutStage.Done or RolloutStage.Undone }, _) => UpgradeStep.Finish,
        ({ IsSettled: true }, { Phase: RolloutPhase.Upgraded }) => UpgradeStep.EndGuard,
        _ => UpgradeStep.Wait,
    };

    /// <summary>
    /// Whether another program may still have to read this machine's data: from its check before an upgrade or a
    /// rollback until the end of the watch, and while the guard stops the service to bring it back.
    /// </summary>
    /// <param name="state">Null if there is none, or it is unreadable.</param>
    /// <param name="hasFiles">Whether the folder has the files of an upgrade.</param>
    public static bool MayGoBack(UpgradeState? state, bool hasFiles) =>
        state is { IsGuarded: true } or { IsChanging: true } || (hasFiles && state is not { IsOver: true });

    /// <summary>The machine had the release, and now runs a program that the guard has not installed.</summary>
    public static UpgradeState Replace(UpgradeState state) =>
        state with { Phase = RolloutPhase.Returned, Reason = "its program was replaced by hand" };

    /// <summary>Unless the evidence is enough by now, the machine takes the release again.</summary>
    private static UpgradeState Review(UpgradeState state, DateTimeOffset now)
    {
        bool isCured = !state.IsRetrying && (now - state.ReturnedAt)?.Duration() < CureMax;
        int suspicion = state.Suspicion + (isCured ? (int)Evidence.Hint : 0);
        state = state with { IsUnproven = false, IsRetrying = false, Suspicion = suspicion };
        return state.Suspicion >= (int)Evidence.Proof
            ? state
            : state with { Phase = RolloutPhase.Checked, Reason = null, Tries = 0 };
    }
}

internal enum UpgradeStep
{
    Wait,

    /// <summary>Fetch the new program, and let it check the machine.</summary>
    Prepare,

    /// <summary>Save the way back, and start the guard.</summary>
    Begin,

    /// <summary>Remove the guard. The files stay, as absent machines need them.</summary>
    EndGuard,

    /// <summary>Remove the guard and the files.</summary>
    Finish,
}
