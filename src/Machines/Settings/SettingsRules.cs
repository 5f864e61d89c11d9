using Keelson.Hosting.Flags;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Plans;

namespace Keelson.Machines.Settings;

/// <summary>
/// Decides how a machine takes its cluster's settings (decision 56). It restarts whenever its trial becomes
/// <see cref="RolloutPhase.Trying"/> or <see cref="RolloutPhase.Returning"/>. Pure.
/// </summary>
internal static class SettingsRules
{
    /// <summary>Settings that end the process, or take the machine down, would otherwise be tried for ever.</summary>
    private const int StartsMax = 3;

    /// <summary>For a machine that takes settled settings, which it has missed, without a turn.</summary>
    private static readonly TimeSpan LateTimeout = TimeSpan.FromMinutes(5);

    public static bool IsRestarting(MachineRecord record) =>
        record.Trial?.Phase is RolloutPhase.Trying or RolloutPhase.Returning;

    /// <summary>Whether it runs with settings that its cluster may still take back.</summary>
    public static bool MayGoBack(MachineRecord record) => !record.SettingsInForce.SequenceEqual(record.Settings ?? []);

    /// <summary>Whether its guard may still take its settings back.</summary>
    public static bool IsGuarded(MachineRecord record) =>
        record.Trial?.Phase == RolloutPhase.Trying || MayGoBack(record);

    /// <summary>The next step of a machine that runs, and is not restarting.</summary>
    public static MachineRecord Follow(
        MachineRecord record, SettingsOrder order, Func<IReadOnlyList<string>, SettingsEffect> check)
    {
        if (MayGoBack(record) && (order.Change is null || order.Id != record.Trial!.Id))
        {
            // The rollout that it has taken part in is over.
            if (!record.SettingsInForce.SequenceEqual(order.Settled))
            {
                return TurnBack(record, reason: null);
            }

            record = record with { Settings = order.Settled };
        }

        IReadOnlyList<string> wanted = order.Change?.Release.Settings ?? order.Settled;
        SettingsTrial trial = record.Trial is { } known && known.Id == order.Id && known.Settings.SequenceEqual(wanted)
            && !(known.Phase == RolloutPhase.Refused && order.Change is null)
            ? known
            : Check(new(order.Id, wanted, order.Change?.Release.Timeout ?? LateTimeout), check(wanted));
        record = record with { Trial = trial };
        return (trial.Phase, order.Change) switch
        {
            (RolloutPhase.Current, null) => record with { Settings = wanted },
            (RolloutPhase.Checked, null or { Stage: RolloutStage.Upgrading, HasTurn: true }) =>
                record with { Trial = trial with { Phase = RolloutPhase.Trying, FormerFlags = record.LastFlags } },
            (RolloutPhase.Upgraded, { Stage: RolloutStage.Returning, HasTurn: true } or { IsRecalled: true }) =>
                TurnBack(record, reason: null),
            (RolloutPhase.Upgraded, { Retries: var retries }) when retries > trial.Retries =>
                TurnBack(record with { Trial = trial with { Retries = retries, IsRetrying = true } }, reason: null),
            (RolloutPhase.Checked, { Stage: RolloutStage.Returning, HasTurn: true }) =>
                record with { Trial = trial with { Phase = RolloutPhase.Returned } },
            _ => record,
        };
    }

    /// <summary>Before a start reads its flags.</summary>
    public static MachineRecord Start(MachineRecord record) => record.Trial switch
    {
        { } trial when IsGuarded(record) => trial.Starts < StartsMax
            ? record with { Trial = trial with { Starts = trial.Starts + 1 } }
            : Start(TurnBack(record, $"it has exited soon after each of {StartsMax} starts")),
        { Phase: RolloutPhase.Returning } trial => record with
        {
            Trial = trial.IsRetrying
                ? trial with { Phase = RolloutPhase.Checked, IsRetrying = false, Starts = 0 }
                : trial with { Phase = RolloutPhase.Returned },
            LastFlags = trial.FormerFlags,
            Membership = record.Membership is { IsMaster: true } master && trial.FormerFlags is { } flags
                ? master with { Flags = flags }
                : record.Membership,
        },
        _ => record,
    };

    /// <summary>Judges a machine that runs with new settings.</summary>
    /// <param name="failure">Null if it is healthy.</param>
    public static MachineRecord Judge(MachineRecord record, string? failure) => (record.Trial, failure) switch
    {
        ({ Phase: RolloutPhase.Trying } trial, null) =>
            record with { Trial = trial with { Phase = RolloutPhase.Upgraded, Starts = 0 } },
        (_, not null) when IsGuarded(record) => TurnBack(record, failure),
        _ => record,
    };

    /// <summary>A start that has lasted shows that the earlier ones did not end because of the settings.</summary>
    public static MachineRecord Last(MachineRecord record) => record.Trial is { Phase: RolloutPhase.Upgraded } trial
        ? record with { Trial = trial with { Starts = 0 } }
        : record;

    /// <summary>A start that ends because somebody has stopped the machine says nothing against the settings.</summary>
    public static MachineRecord Stop(MachineRecord record) =>
        record.Trial is { Phase: RolloutPhase.Upgraded, Starts: > 0 } trial
            ? record with { Trial = trial with { Starts = trial.Starts - 1 } }
            : record;

    private static MachineRecord TurnBack(MachineRecord record, string? reason) =>
        record with { Trial = record.Trial! with { Phase = RolloutPhase.Returning, Reason = reason } };

    private static SettingsTrial Check(SettingsTrial trial, SettingsEffect result) => result switch
    {
        { NeedsRestart: false } => trial with { Phase = RolloutPhase.Current },
        { Error: null } => trial with { Phase = RolloutPhase.Checked },
        _ => trial with { Phase = RolloutPhase.Refused, Reason = result.Error },
    };
}
