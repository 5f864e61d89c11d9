using System.Text.Json.Nodes;
using Keelson.Machines.Status;
using Keelson.NodeAgent.Network.WireGuard;

namespace Keelson.Hosting.Tests.Status;

/// <summary>Goal: status names each pair that cannot talk or needs a relay, and names it once.</summary>
internal sealed class WireGuardDiagnosisTests
{
    [Test]
    public void Pairs_AreNamedOnce_InTextAndJson()
    {
        MachineFacts facts = Cluster(static node => node);

        Assert.That(TextOf(facts), Is.EqualTo(
            ["Fault these nodes cannot talk: n1 and n3", "Ok relayed: n1 and n2 through m1"]));
        Assert.That(
            JsonNode.Parse(new StatusPage(facts, []).ToJson())!["machines"]![1]!["wireguard"]!.ToJsonString(),
            Is.EqualTo("""{"directCount":1,"relayedCount":1,"silentCount":1,"relayed":{"n2":"m1"},"silent":["n3"]}"""));
    }

    [Test]
    public void Node_ThatIsDown_IsNoSecondFault() => Assert.That(
        TextOf(Cluster(static node => node.Name == "n3" ? node with { Error = "no longer reporting" } : node)),
        Has.One.Items.And.All.StartsWith("Ok"));

    [Test]
    public void Machine_ThatDoesNotRespond_IsNoSecondFault()
    {
        MachineFacts facts = Cluster(static node => node);
        IEnumerable<ClusterMachine> machines = facts.Machines.Select(
            static each => each.Name == "n3" ? each with { Response = ClusterSample.Silence } : each);

        Assert.That(TextOf(facts with { Machines = [.. machines] }), Has.One.Items.And.All.StartsWith("Ok"));
    }

    [Test]
    public void Node_InAnotherMode_IsAFault() => Assert.That(
        TextOf(Cluster(static node => node with { HasWireGuard = node.Name != "m1" })),
        Has.Member("Fault it is not used by m1, whose pods cannot talk to those of n1, n2, n3"));

    [Test]
    public void Cluster_WithoutWireGuard_GetsNoLine() => Assert.That(TextOf(ClusterSample.Of("m1 n1")), Is.Empty);

    private static string[] TextOf(MachineFacts facts) =>
    [
        .. from finding in MachineDiagnosis.Of(facts)
           where finding.Topic == "wireguard"
           select $"{finding.Severity} {finding.Text}",
    ];

    private static MachineFacts Cluster(Func<NodeFacts, NodeFacts> change)
    {
        Dictionary<string, PeerReport> reports = new()
        {
            ["n1"] = new(1, 1, 1, new Dictionary<string, string> { ["n2"] = "m1" }, ["n3"]),
            ["n2"] = new(2, 1, 0, new Dictionary<string, string> { ["n1"] = "m1" }, []),
        };
        byte[] PageOf(MachineReport report) =>
            (report with { WireGuard = reports.GetValueOrDefault(report.Name) }).ToPage();
        MachineFacts facts = ClusterSample.Of("m1 n1 n2 n3", report => new(MachineReport.Parse(PageOf(report)), null));
        return facts with { Nodes = [.. facts.Nodes.Select(node => change(node with { HasWireGuard = true }))] };
    }
}
