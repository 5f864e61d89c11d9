using Keelson.Hosting.Flags;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Checks;
using Keelson.Machines.Status;
using Keelson.NodeAgent.Checks;

namespace Keelson.Hosting.Tests.Status;

/// <summary>Goal: the status names nodes whose values of pod-network keep their pods apart.</summary>
internal sealed class BackendDiagnosisTests
{
    [TestCase("vxlan", "auto", "vxlan on m1, n2; auto on n1")]
    [TestCase("routes", "vxlan", "routes on m1, n2; vxlan on n1")]
    public void Nodes_WithAndWithoutVxlan_AreNamed(string usual, string own, string text) =>
        Assert.That(BackendDiagnosis.Of(FactsOf(usual, own)).Single().Text, Does.EndWith(text));

    [TestCase("vxlan", "vxlan")]
    [TestCase("auto", "routes")]
    [TestCase("vxlan", null)]
    public void Values_ThatGoTogetherOrAreNotKnown_AreNoProblem(string usual, string? own) =>
        Assert.That(BackendDiagnosis.Of(FactsOf(usual, own)), Is.Empty);

    [Test]
    public void Difference_IsNoProblem_WherePodsHaveTalked()
    {
        CheckedMachine[] nodes =
        [
            new("m1") { Results = [CheckResult.Of(CheckKinds.LargePackets, "echo", null)] },
            new("n1") { Echoes = ["echo"] },
        ];
        Assert.That(BackendDiagnosis.Of(FactsOf("auto", "vxlan") with { Checks = new([], nodes) }), Is.Empty);
    }

    [TestCase("pod-network", "vxlan", "vxlan")]
    [TestCase("pod-network", StoredSettings.Default, "auto")]
    [TestCase("pod-mtu", "1280", "auto")]
    public void Value_IsThatOfTheLastStart(string name, string value, string reported) => Assert.That(
        BackendDiagnosis.FindValue(new MachineRecord { LastValues = [new(name, value, "the cluster")] }),
        Is.EqualTo(reported));

    private static MachineFacts FactsOf(string usual, string? own) => ClusterSample.Of(
        "m1 n1 n2", report => new(report with { PodNetwork = report.Name == "n1" ? own : usual }, null));
}
