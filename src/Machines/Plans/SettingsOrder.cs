using Keelson.Hosting.Flags;

namespace Keelson.Machines.Plans;

/// <summary>The cluster's <see cref="StoredSettings"/>, and a machine's part in their latest change.</summary>
/// <param name="Id">That of the latest plan; empty if there is none.</param>
/// <param name="Change">Null unless that plan may still be undone. The JSON then leaves it out.</param>
internal sealed record SettingsOrder(string Id, IReadOnlyList<string> Settled, RolloutOrder? Change = null)
{
    public static SettingsOrder None { get; } = new("", []);

    public static SettingsOrder Of(StoredPlan read, string machine) => new(
        read.Plan?.Release.Id ?? "",
        read.Settled,
        read.Plan is { Stage: RolloutStage.Checking } or { MayGoBack: true } ? read.Plan.OrderFor(machine) : null);

    /// <summary>Nodes do not learn how the masters authenticate or audit.</summary>
    public SettingsOrder ForNodes(SharedFlags shared) => new(
        Id,
        shared.ForNodes(Settled),
        Change is { Release: var all }
            ? Change with { Release = all with { Settings = shared.ForNodes(all.Settings!) } }
            : null);
}
