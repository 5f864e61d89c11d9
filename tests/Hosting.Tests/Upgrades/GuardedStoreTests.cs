using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Plans;
using Keelson.Machines.Upgrades;
using Keelson.StoreServer.Membership;

namespace Keelson.Hosting.Tests.Upgrades;

/// <summary>Goal: a machine's store takes no newer format while the program from before may come back.</summary>
internal sealed class GuardedStoreTests : HostFixture
{
    /// <remarks>
    /// A machine is Checked while a rollback waits for its turn, and Returning while the guard stops the service, whose
    /// store then writes its last checkpoint.
    /// </remarks>
    [TestCase("Checked", false, true, true)]
    [TestCase("Trying", false, true, true)]
    [TestCase("Upgraded", false, true, true)]
    [TestCase("Upgraded", false, false, true, Description = "somebody has deleted the files")]
    [TestCase("Returning", false, true, true)]
    [TestCase("Returning", false, false, true)]
    [TestCase("Upgraded", true, true, false, Description = "the files stay for a machine that is off")]
    [TestCase("Upgraded", true, false, false)]
    [TestCase(null, false, true, true, Description = "the state is damaged")]
    [TestCase(null, false, false, false)]
    public void Machine_MayGoBack_FromItsCheckUntilTheEnd(string? phase, bool isOver, bool hasFiles, bool mayGoBack)
    {
        UpgradeState? state = phase is null
            ? null
            : new(UpgradeSample.Release, Enum.Parse<RolloutPhase>(phase), "k", "data") { IsOver = isOver };
        Assert.That(UpgradeRules.MayGoBack(state, hasFiles), Is.EqualTo(mayGoBack));
    }

    [Test]
    public async Task Master_ThatMayGoBack_KeepsAPlainHistory([Values] bool mayGoBack)
    {
        ControlPlaneOptions options = Options with
        {
            HasControllers = false,
            HasScheduler = false,
            Upgrades = UpgradeTarget.NotInstalled with { MayGoBack = () => mayGoBack },
        };

        await (await StartAsync(options)).DisposeAsync();

        Assert.That(IdentityFile.FindOrigin($"{Root}/store")!.IsCompressing, Is.EqualTo(!mayGoBack));
    }
}
