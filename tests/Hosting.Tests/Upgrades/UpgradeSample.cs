using Keelson.Machines.Upgrades;

namespace Keelson.Hosting.Tests.Upgrades;

internal static class UpgradeSample
{
    /// <summary>Stores a plan whose only machine has its turn for as long as a test takes.</summary>
    public static async Task SetStageAsync(ControlPlaneHost plane, UpgradeStage stage)
    {
        var store = new UpgradeStore(plane.KeyValues);
        UpgradePlan plan = UpgradePlan.Begin(new Release("id", "1.0.0", [], [], TimeSpan.FromDays(1))) with
        {
            Stage = stage,
            Pending = ["master"],
            Turn = ["master"],
        };
        await store.ReplaceAsync(await store.ReadAsync(default), plan, default);
    }
}
