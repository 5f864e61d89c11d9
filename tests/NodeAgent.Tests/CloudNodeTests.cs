using Keelson.Client;
using Keelson.NodeAgent.Nodes;

namespace Keelson.NodeAgent.Tests;

/// <summary>Goal: a node in a cloud waits for it, and leaves its addresses to it.</summary>
public sealed class CloudNodeTests
{
    [TestCase(true, "test://pier 10.0.0.9 1 192.0.2.9")]
    [TestCase(false, "  0 10.0.0.9")]
    public void Node_RegistersWithATaint_AndKeepsTheCloudsAddresses(bool isInCloud, string expected)
    {
        var description = new NodeDescription
        {
            Capacity = new Dictionary<string, Quantity>(),
            Addresses = ["10.0.0.9"],
            System = new NodeSystemInfo(),
            Cloud = isInCloud ? new CloudMembership("test://pier", "10.0.0.9") : null,
        };
        Node node = NodeObjects.New("pier", description);
        NodeStatus Report() => NodeObjects.StatusOf(node, description, "", [], DateTimeOffset.UnixEpoch);
        Assert.That(Report().Addresses![0].Address, Is.EqualTo("10.0.0.9"));

        node.Status.Addresses = [new() { Type = "ExternalIP", Address = "192.0.2.9" }];

        Assert.That(
            $"{node.Spec.ProviderID} {node.Metadata.Annotations!.GetValueOrDefault(CloudNames.ProvidedAddress)} "
            + $"{node.Spec.Taints?.Count ?? 0} {Report().Addresses![0].Address}",
            Is.EqualTo(expected));
    }
}
