using Keelson.Hosting.Status;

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
}
