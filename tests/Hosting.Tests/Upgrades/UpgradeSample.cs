using Keelson.Machines.Plans;

namespace Keelson.Hosting.Tests.Upgrades;

internal static class UpgradeSample
{
    public static Release Release { get; } =
        new("id", "2.0.0", [new("amd64", IsPackage: false, "hash", 1)], [], TimeSpan.FromMinutes(5));

    /// <summary>Stores a plan whose only machine has its turn for as long as a test takes.</summary>
    public static async Task SetStageAsync(ControlPlaneHost plane, RolloutStage stage)
    {
        var store = new RolloutStore(plane.KeyValues, PlanKind.Upgrade);
        RolloutPlan plan = RolloutPlan.Begin(Release with { Timeout = TimeSpan.FromDays(1) }) with
        {
            Stage = stage,
            Pending = ["master"],
            Turn = ["master"],
        };
        await store.ReplaceAsync(await store.ReadAsync(default), plan, default);
    }
}
