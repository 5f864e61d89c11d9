using Keelson.Machines.Plans;
using Keelson.Machines.Status;
using Keelson.Tools.Rollouts;

namespace Keelson.Cli.Tests.Upgrades;

internal sealed class RolloutPreviewTests
{
    private const string Retired = "v1.36.0+keelson.0.5.0";
    private const string Supported = "v1.36.0+keelson.0.6.0";

    [TestCase(Retired, Supported, "10.0.0.1:6443")]
    [TestCase(Supported, Retired, "n1")]
    public void Upgrade_WithAMachineOfARetiredRelease_DoesNotBegin(string master, string node, string named)
    {
        var facts = new MachineFacts
        {
            Directory = "/data",
            Machine = null,
            Now = DateTimeOffset.UnixEpoch,
            Servers = [new("10.0.0.1:6443") { Version = master }],
            Nodes = [new("n1", node), new("kubelet", "v1.30.0")],
        };

        Assert.That(
            new RolloutPreview(facts, new Release("id", "0.7.0", [], [], default)).FindObstacle(),
            Does.StartWith($"{named}: runs a release older than 0.6.0").And.Contain("or stop all machines"));
    }
}
