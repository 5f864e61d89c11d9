using Keelson.Machines.Status;

namespace Keelson.Hosting.Tests.Status;

internal sealed class PluginDiagnosisTests
{
    [TestCase("keelson", "keelson", ExpectedResult = null)]
    [TestCase("calico", "calico", ExpectedResult = null)]
    [TestCase("keelson", "", ExpectedResult = null)]
    [TestCase(
        "keelson",
        "bridge",
        ExpectedResult = "pods on n2 (bridge) get another network plugin than those on n1, and may not be reachable")]
    public string? Node_WithAnotherPlugin_IsAFault(string first, string second) => PluginDiagnosis
        .Of([new NodeFacts("n1", "") { NetworkPlugin = first }, new NodeFacts("n2", "") { NetworkPlugin = second }])
        .SingleOrDefault()?.Text;

    [Test]
    public void Plugin_ThatIsNotUsed_IsAWarning_WhichNamesTheNodesThatLackIt()
    {
        var plain = new NodeFacts("m1", "") { NetworkPlugin = "keelson" };

        Finding finding =
            PluginDiagnosis.Of([plain, plain with { Name = "n1", UnusedNetworkPlugin = "bridge" }]).Single();

        Assert.That(finding.Severity, Is.EqualTo(FindingSeverity.Warning));
        Assert.That(finding.Text, Does.Contain("bridge is installed on n1"));
        Assert.That(finding.Advice, Does.Contain("m1 must get it"));
    }
}
