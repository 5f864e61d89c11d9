using Keelson.Network.Rules;
using Keelson.Network.Services;
using Keelson.Network.Tests.Packets;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Network.Tests.Services;

/// <summary>Goal: what clusters made by chance do not reach is right too.</summary>
internal sealed class ServiceRuleTests
{
    private const string Pod = "10.244.1.9";
    private const string Stranger = "203.0.113.1";
    private const string Node = "192.168.0.1";

    private ModelNode _node = null!;

    [SetUp]
    public void Start() => _node = new ModelNode();

    [Test]
    public void AChangedEndpoint_AmongManyServices_IsOneElement()
    {
        for (int number = 0; number < 200; number++)
        {
            _node.Set(Make.Service($"s{number}", $"10.96.1.{number}"), Make.Slice("10.244.2.1", "10.244.2.2"));
        }

        _node.Write();
        _node.Set(Make.Service("s7", "10.96.1.7"), Make.Slice("10.244.2.1", "10.244.2.3"));
        _node.Set(Make.Service("s8", "10.96.1.8"), Make.Slice("10.244.2.2"), Make.Slice("10.244.2.2", "10.244.2.1"));

        Assert.That(_node.Write(), Is.EqualTo("""
            delete element ip keelson addresses-backends { 10.96.1.7 . tcp . 80 . 1 }
            add element ip keelson addresses-backends { 10.96.1.7 . tcp . 80 . 1 : 10.244.2.3 . 8080 }

            """));
        Assert.That(_node.Table.Chains, Has.Count.LessThan(10));
    }

    [Test]
    public void Endpoint_OfAnotherNode_AtThisNodesAddress_IsNotTakenForALocalOne()
    {
        var node = new ProxyNode("here", IPFamily.IPv4) { SharedAddress = IPAddress.Parse(Node) };
        PortEndpoints On(params string[] nodes) =>
            new(nodes.Select(name => (IPEndPoint.Parse($"{Node}:80"), new Endpoint { NodeName = name })), node);

        Assert.That(On("there").InCluster(), Is.Empty);
        Assert.That(On("there", "here").OnNode(), Has.One.Items);
    }

    [TestCase("far", 0)]
    [TestCase("beside", 1)]
    public void Endpoint_AtTheAddressOfANodeAtAnotherSite_IsLeftOut(string owner, int backends)
    {
        var address = IPEndPoint.Parse("192.168.1.11:80");
        var node = new ProxyNode("here", IPFamily.IPv4) { Misleading = [("far", address.Address)] };

        Assert.That(
            new PortEndpoints([(address, new Endpoint { NodeName = owner })], node).InCluster(),
            Has.Exactly(backends).Items);
    }

    [Test]
    public void AClientWithAffinity_KeepsItsBackend_WhileOthersComeAndTheTableIsWrittenAgain()
    {
        Service service = Make.Service("web", "10.96.1.1");
        service.Spec.SessionAffinity = "ClientIP";
        var packet = new Packet(_node.At(Pod), _node.At("10.96.1.1"), "tcp", 80);
        _node.Set(service, Make.Slice("10.244.2.5"));
        _node.Write();
        _node.Send(packet, remembers: true);

        _node.Set(service, Make.Slice("10.244.2.1", "10.244.2.5", "10.244.2.9"));
        _node.Write();
        _node.RemoveUnused();
        _node.Table.Apply(_node.Rules.Table.TakeAll(startsOver: false));
        Assert.That(_node.Send(packet, remembers: true), Is.EqualTo(["10.244.2.5:8080"]));

        _node.Set(service, Make.Slice("10.244.2.1", "10.244.2.9"));
        _node.Write();
        Assert.That(_node.Send(packet, remembers: true), Has.Count.EqualTo(1).And.No.Member("10.244.2.5:8080"));
    }

    [Test]
    public void AnExternalAddress_NeverTakesAnothersClusterIP_AndGetsItWhenItIsFree()
    {
        Service thief = Make.Service("a-thief", "10.96.1.2");
        thief.Spec.ExternalIPs = ["10.96.1.1", "10.96.0.10", "127.0.0.1"];
        _node.Set(thief, Make.Slice("10.244.2.2"));
        _node.Set(Make.Service("bank", "10.96.1.1"), Make.Slice("10.244.2.1"));
        Assert.That(_node.Send(Pod, "10.96.1.1", 80), Is.EqualTo(["10.244.2.1:8080"]));
        Assert.That(_node.Send(Pod, "10.96.0.10", 80), Is.EqualTo(["reject"]));
        Assert.That(_node.Send(Node, "127.0.0.1", 80), Is.EqualTo(["127.0.0.1:80"]));

        _node.Rules.SetService("default", "bank", null, []);
        Assert.That(_node.Send(Pod, "10.96.1.1", 80), Is.EqualTo(["10.244.2.2:8080"]));
    }

    [Test]
    public void AServiceAtTheNameServersAddress_TakesOver_OnceItHasEndpoints()
    {
        Service names = Make.Service("kube-dns", "10.96.0.10");
        _node.Set(names);
        Assert.That(_node.Send(Pod, "10.96.0.10", 80), Is.EqualTo(["reject"]));

        _node.Set(names, Make.Slice("10.244.2.1"));
        Assert.That(_node.Send(Pod, "10.96.0.10", 80), Is.EqualTo(["10.244.2.1:8080"]));
        Assert.That(_node.Send(Pod, "10.96.0.10", 53, "udp"), Is.EqualTo(["10.96.0.10:53"]));
    }

    [Test]
    public void AHostPort_ForDns_DoesNotTakeTheNameServersQueries()
    {
        var port = new ContainerPort { ContainerPortValue = 5353, HostPort = 53, Protocol = "UDP" };
        _node.Rules.SetHostPorts("default", "filter", Make.Pod("filter", "10.244.1.9", port));

        Assert.That(_node.Send(Stranger, Node, 53, "udp"), Is.EqualTo(["10.244.1.9:5353"]));
        foreach (string client in (string[])[Pod, Node, Stranger])
        {
            Assert.That(_node.Send(client, "10.96.0.10", 53, "udp"), Is.EqualTo(["10.96.0.10:53"]), client);
        }
    }

    [Test]
    public void OnlyTheApiServer_IsReachedOnLoopback_AndByARelay()
    {
        _node.Set(Make.Service("kubernetes", "10.96.0.1"), Make.Slice("127.0.0.1"));
        _node.Set(Make.Service("curious", "10.96.1.1"), Make.Slice("127.0.0.1"));

        Assert.That(_node.Rules.Services.Relays, Is.EqualTo([RelayOf("10.96.0.1:8080", "127.0.0.1:8080")]));
        Assert.That(_node.Send(Pod, "10.96.0.1", 80).Single(), Does.StartWith("10.96.0.1:8080"));
        Assert.That(_node.Send(Pod, "10.96.1.1", 80), Is.EqualTo(["reject"]));
    }

    [Test]
    public void AHostPort_ShowsItsClients_AndOneOnLoopbackIsClosedToNeighbours()
    {
        _node.Rules.SetHostPorts("default", "web", Make.Pod(
            "web",
            "10.244.1.2",
            new ContainerPort { ContainerPortValue = 80, HostPort = 8000 },
            new ContainerPort { ContainerPortValue = 81, HostPort = 8001, HostIP = "127.0.0.1" },
            new ContainerPort { ContainerPortValue = 82, HostPort = 8002, HostIP = Node, Protocol = "UDP" }));

        Assert.That(_node.Send(Stranger, Node, 8000), Is.EqualTo(["10.244.1.2:80"]));
        Assert.That(_node.Send("10.244.1.2", Node, 8000), Is.EqualTo(["10.244.1.2:80 masqueraded"]));
        Assert.That(_node.Send(Stranger, Node, 8002, "udp"), Is.EqualTo(["10.244.1.2:82"]));
        Assert.That(_node.Send(Stranger, Node, 8001), Is.EqualTo(["192.168.0.1:8001"]));
        Assert.That(_node.Send(Stranger, "127.0.0.1", 8001), Is.EqualTo(["127.0.0.1:8001"]));
        Assert.That(_node.Send(Node, "127.0.0.1", 8001), Is.EqualTo(["10.244.1.2:81 masqueraded"]));
        Assert.That(_node.Rules.Services.Relays, Is.EqualTo(
            [RelayOf("127.0.0.1:8000", "10.244.1.2:80"), RelayOf("127.0.0.1:8001", "10.244.1.2:81")]));
    }

    [Test]
    public void HostPort_AtAForeignAddress_GetsNothing(
        [Values("192.168.0.254", "10.244.2.7", "10.96.0.10")] string address,
        [Values(Stranger, Node, "10.244.1.3")] string client)
    {
        _node.Rules.SetHostPorts("default", "web", Make.Pod(
            "web", "10.244.1.2", new ContainerPort { ContainerPortValue = 80, HostPort = 53, HostIP = address }));

        Assert.That(_node.Send(client, address, 53), Has.All.StartWith($"{address}:53"));
    }

    [Test]
    public void HintsForNodes_ComeBeforeThoseForZones()
    {
        EndpointSlice slice = Make.Slice("10.244.1.1", "10.244.2.1");
        slice.Endpoints!.ForEach(static endpoint => endpoint.Hints = new()
        {
            ForZones = [new() { Name = "east" }],
            ForNodes = [new() { Name = endpoint.NodeName! }],
        });
        _node.Set(Make.Service("web", "10.96.1.1"), slice);

        Assert.That(_node.Send(Pod, "10.96.1.1", 80), Is.EqualTo(["10.244.1.1:8080"]));
    }

    [Test]
    public void AHealthCheck_CountsReadyPodsOfTheNode()
    {
        Service service = Make.Service("web", "10.96.1.1");
        service.Spec.HealthCheckNodePort = 31000;
        service.Spec.Ports!.Add(new() { Port = 53, Protocol = "UDP" });
        EndpointSlice slice = Make.Slice("10.244.1.1", "10.244.1.2", "10.244.1.3", "10.244.2.1");
        slice.Endpoints![0].Conditions = new() { Ready = false, Serving = true, Terminating = true };
        _node.Set(service, slice);

        Assert.That(_node.Rules.Services.HealthChecks, Is.EqualTo([new HealthCheckPort(31000, "default", "web", 2)]));
    }

    [Test]
    public void FlowsOfUdp_AreLookedAt_OnlyWhereBackendsChanged()
    {
        Service service = Make.Service("web", "10.96.1.1");
        service.Spec.Ports!.Add(new() { Port = 53, Protocol = "UDP" });
        _node.Set(service, Make.Slice("10.244.2.1"));
        _node.Rules.Services.TakeChangedUdp();

        _node.Set(service, Make.Slice("10.244.2.1"));
        Assert.That(_node.Rules.Services.TakeChangedUdp(), Is.Empty);
        _node.Set(service, Make.Slice("10.244.2.2"));
        Assert.That(
            _node.Rules.Services.TakeChangedUdp().Select(static pair => $"{pair.Key} {pair.Value.Single()}"),
            Is.EqualTo(["10.96.1.1 . udp . 53 10.244.2.2:8080"]));
    }

    [Test]
    public void FlowsOfUdp_StayWithATerminatingPod_UntilItIsGone()
    {
        Service service = Make.Service("web", "10.96.1.1");
        service.Spec.Ports = [new() { Port = 53, Protocol = "UDP" }];
        string Kept() => string.Join(' ', _node.Rules.Services.TakeChangedUdp().Values.Single()
            .Select(static endpoint => $"{endpoint.Address}").Order());

        EndpointSlice slice = Make.Slice("10.244.2.1", "10.244.2.2");
        slice.Endpoints![0].Conditions = new() { Ready = false, Serving = true, Terminating = true };
        _node.Set(service, slice);
        Assert.That(_node.Send(Pod, "10.96.1.1", 53, "udp"), Is.EqualTo(["10.244.2.2:8080"]));
        Assert.That(Kept(), Is.EqualTo("10.244.2.1 10.244.2.2"));
        _node.Set(service, Make.Slice("10.244.2.2"));
        Assert.That(Kept(), Is.EqualTo("10.244.2.2"));
    }

    [TestCase("headless")]
    [TestCase("of another proxy")]
    [TestCase("of the other family")]
    [TestCase("with commands for a protocol")]
    public void AServiceThatIsNotForUs_HasNoRules(string kind)
    {
        Service service = Make.Service("web", kind switch
        {
            "headless" => "None",
            "of the other family" => "fd00::1",
            _ => "10.96.1.1",
        });
        service.Metadata.Labels =
            kind == "of another proxy" ? new() { ["service.kubernetes.io/service-proxy-name"] = "x" } : null;
        service.Spec.Ports![0].Protocol = kind == "with commands for a protocol" ? "tcp }; flush ruleset" : "TCP";
        _node.Write();
        _node.Set(service, Make.Slice("10.244.2.1"));

        Assert.That(_node.Write(), Is.Empty);
    }

    [Test]
    public void WithAnotherPluginsNetwork_NothingOfPodsIsMasqueraded()
    {
        _node.Rules.SetPodRanges(new PodNetworks([_node.Network("10.244.1.0/24")], null));
        _node.Set(Make.Service("web", "10.96.1.1"), Make.Slice("172.16.0.2"));

        Assert.That(_node.Send("172.16.0.1", "10.96.1.1", 80), Is.EqualTo(["172.16.0.2:8080"]));
        Assert.That(_node.Send(Pod, Stranger, 80), Is.EqualTo(["203.0.113.1:80"]));
        Assert.That(_node.Send(Node, "10.96.1.1", 80), Is.EqualTo(["172.16.0.2:8080 masqueraded"]));
    }

    [Test]
    public void AClusterIPWithoutRules_IsDropped_UnlessItsRangeContainsANode()
    {
        _node.Rules.SetServiceRanges(
            [_node.Network("10.96.0.0/16"), _node.Network("192.168.0.0/20")], [_node.At(Node)]);
        _node.Set(Make.Service("web", "10.96.1.1"), Make.Slice("10.244.2.1"));

        Assert.That(_node.Send(Pod, "10.96.1.2", 80), Is.EqualTo(["drop"]));
        Assert.That(_node.Send(Node, "10.96.1.2", 80), Is.EqualTo(["drop"]));
        Assert.That(_node.Send(Pod, "10.96.1.1", 80), Is.EqualTo(["10.244.2.1:8080"]));
        Assert.That(_node.Send(Node, "10.96.0.10", 53, "udp"), Is.EqualTo(["10.96.0.10:53"]));
        Assert.That(_node.Send(Node, "192.168.0.2", 80), Is.EqualTo(["192.168.0.2:80"]));
    }

    [Test]
    public void RangesThatOverlap_AreWrittenOnce() => Assert.That(
        NamedSet.OfNetworks("all", IPFamily.IPv4, Addresses.ParseNetworks(
            ["10.1.1.0/24", "10.2.0.0/24", "10.1.0.0/24", "10.1.0.0/16", "fd00::/64", "10.2.0.0/24"])).Ranges,
        Is.EqualTo("10.1.0.0/16, 10.2.0.0/24"));

    [Test]
    public void ATableThatLostARuleOrASet_IsNoticed([Values] bool losesSet)
    {
        bool IsWhole() => new TableListing(IPFamily.IPv4, _node.Table.List("ip")).HasAll(_node.Rules.Table.Items);

        _node.Write();
        Assert.That(IsWhole());
        if (losesSet)
        {
            _node.Table.Sets.Remove("hairpins");
        }
        else
        {
            _node.Table.Chains["refuse"].Remove("reject");
        }

        Assert.That(IsWhole(), Is.False);
    }

    private static Relay RelayOf(string listen, string target) =>
        new(IPEndPoint.Parse(listen), IPEndPoint.Parse(target));
}
