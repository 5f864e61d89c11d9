using Keelson.Network.Balancers;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Network.Tests.Balancers;

/// <summary>Goal: each address of the pool has one node on its link that can serve it, and no other has any.</summary>
public sealed class AnnouncementPlanTests
{
    private static readonly string[] Pool = [.. Enumerable.Range(100, 60).Select(static item => $"10.0.0.{item}")];

    [Test]
    public void Nodes_ShareTheAddresses_AndOneThatFailsGivesUpOnlyItsOwn()
    {
        Node[] nodes = Nodes();
        string[] before = [.. Pool.Select(address => WhoAnswers(nodes, Balancer(address)))];
        nodes[0].Status.Conditions![0].Status = "Unknown";
        string[] after = [.. Pool.Select(address => WhoAnswers(nodes, Balancer(address)))];

        Assert.That(before.Distinct(), Is.EquivalentTo(["1", "2", "3"]));
        Assert.That(
            before.Zip(after, static (one, other) => one + other).Distinct(),
            Is.EquivalentTo(["12", "13", "22", "33"]));
    }

    [TestCase("node.kubernetes.io/exclude-from-external-load-balancers", "10.0.0.1")]
    [TestCase("simulated.keelson/node", "10.0.0.1")]
    [TestCase("elsewhere", "10.0.1.1")]
    public void NodeThatCannotAnswer_IsPassedOver(string label, string address)
    {
        Node[] nodes = Nodes();
        nodes[0].Metadata.Labels = new() { [label] = "" };
        nodes[0].Status.Addresses![0].Address = address;
        Assert.That(Pool.Select(item => WhoAnswers(nodes, Balancer(item))).Distinct(), Is.EquivalentTo(["2", "3"]));
    }

    [Test]
    public void LinkThatNoNodeNames_HasAllNodes()
    {
        Node[] nodes = Nodes();
        Array.ForEach(nodes, static node => node.Status.Addresses![0].Address = $"10.0.1.{node.Metadata.Name}");
        Assert.That(
            Pool.Select(item => WhoAnswers(nodes, Balancer(item))).Distinct(), Is.EquivalentTo(["1", "2", "3"]));
    }

    [TestCase("IPv4", "2")]
    [TestCase("IPv6", "")]
    public void ThePolicyLocal_NeedsAReadyEndpoint(string family, string expected)
    {
        var slice = new EndpointSlice
        {
            AddressType = family,
            Endpoints = [new() { NodeName = "1", Conditions = { Ready = false } }, new() { NodeName = "2" }],
        };
        Assert.That(
            Pool.Select(item => WhoAnswers(Nodes(), Balancer(item, "Local"), slice)), Is.All.EqualTo(expected));
    }

    [Test]
    public void AddressesOfOthers_AreNotAnswered()
    {
        Service[] services = [Balancer("10.0.1.9"), Balancer("10.0.0.2"), .. Pool[..4].Select(item => Balancer(item))];
        services[2].Status.LoadBalancer.Ingress![0].IpMode = "Proxy";
        services[3].Status.Conditions = null;
        services[4].Status.LoadBalancer.Ingress![0].Ip = "10.0.0.254";
        services[5].Spec.Type = "NodePort";
        Assert.That(services.Select(static service => WhoAnswers(Nodes(), service)), Is.All.Empty);
    }

    [TestCase(2, "3")]
    [TestCase(3, "123")]
    public void CordonedNodes_AreTheLastResort(int cordoned, string expected)
    {
        Node[] nodes = Nodes();
        Array.ForEach(nodes[..cordoned], static node => node.Spec.Unschedulable = true);
        Assert.That(Pool.SelectMany(item => WhoAnswers(nodes, Balancer(item))).Distinct(), Is.EquivalentTo(expected));
    }

    private static Node[] Nodes() =>
    [
        .. Enumerable.Range(1, 3).Select(static number => new Node
        {
            Metadata = { Name = $"{number}" },
            Status =
            {
                Addresses = [new() { Type = "InternalIP", Address = $"10.0.0.{number}" }],
                Conditions = [new() { Type = "Ready", Status = "True" }],
            },
        }),
    ];

    private static Service Balancer(string address, string policy = "Cluster") => new()
    {
        Spec = { Type = "LoadBalancer", ExternalTrafficPolicy = policy },
        Status =
        {
            LoadBalancer = { Ingress = [new() { Ip = address }] },
            Conditions = [new() { Type = AnnouncementPlan.PoolCondition, Message = address }],
        },
    };

    /// <summary>The names of all nodes whose own plan has the address.</summary>
    private static string WhoAnswers(Node[] nodes, Service service, params EndpointSlice[] slices) => string.Concat(
        from name in nodes.Select(static node => node.Metadata.Name)
        let machine = new LinkNetwork(2, IPAddress.Parse($"10.0.0.{name}"), 24)
        where AnnouncementPlan.Of(name, [machine], nodes, [(service, slices)]).Any(static pair => pair.Value.Rank == 0)
        select name);
}
