using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Tests.Status;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;

namespace Keelson.Hosting.Tests.Upgrades;

/// <summary>Goal: the end of an upgrade names each machine that does not run its version, and no other.</summary>
internal sealed class RolloutOutcomeTests
{
    private static readonly Release Release = UpgradeSample.Release;

    [Test]
    public void Machines_ThatWentBackOrWereLeftOut_AreNamed_ThoughThePlanHasNoFailure()
    {
        MachineFacts facts = ClusterSample.Of("m1 n1 n2 n3 n4 n5 n6", static report => report.Name switch
        {
            "n1" => new(report with { Upgrade = new(Release.Id, RolloutPhase.Returned, "it fails") }, null),
            "n2" => MachineResponse.WithoutReport,
            "n3" => new(report with { UpgradeExclusion = "it is no service" }, null),
            "n4" => new(report with { UpgradeExclusion = "it is no service", Version = Release.Version }, null),
            "n6" => new(report with { Upgrade = new(Release.Id, RolloutPhase.Checked, "") }, null),
            "n5" => ClusterSample.Silence,
            _ => new(report with { Upgrade = new(Release.Id, RolloutPhase.Upgraded, "") }, null),
        });

        var outcome = new RolloutOutcome(RolloutPlan.Begin(Release) with { Stage = RolloutStage.Done }, facts);

        Assert.That(outcome.Failures, Is.EqualTo(["n1: it fails"]));
        Assert.That(outcome.Stragglers, Is.EqualTo(["n6"]));
        Assert.That(
            outcome.Omissions,
            Is.EqualTo([
                "n2: left out, because it is no master, arbiter or node of release 0.6.0 or later",
                "n3: left out, because it is no service",
            ]));
    }
}
