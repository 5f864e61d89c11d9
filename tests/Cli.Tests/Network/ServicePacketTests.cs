using System.Net;
using System.Net.Sockets;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.NetworkingV1;
using IPAddress = System.Net.IPAddress;

namespace Keelson.Cli.Tests.Network;

/// <summary>
/// Goal: with the real program, nft and kernel, packets go where the plans say. Two nodes share a link, and the third
/// is behind a router.
/// </summary>
[NonParallelizable]
[Category("Native")]
internal sealed class ServicePacketTests
{
    private const string Stranger = PacketCluster.RouterAddress;

    private PacketCluster _cluster = null!;
    private PacketNode[] _nodes = null!;
    private PacketPod[] _pods = null!;

    private NetworkNamespace FirstPod => _pods[0].Network;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        PacketCluster.IgnoreIfImpossible();
        _cluster = new PacketCluster();
        await _cluster.WaitAsync();
        _nodes = [await _cluster.AddNodeAsync(77), await _cluster.AddNodeAsync(77), await _cluster.AddNodeAsync(78)];
        _pods = [await _nodes[0].AddPodAsync("a"), await _nodes[1].AddPodAsync("b"), await _nodes[2].AddPodAsync("c")];
    }

    [OneTimeTearDown]
    public void Stop() => _cluster?.Dispose();

    [Test]
    public async Task AClusterIP_LeadsToPodsOfAllNodes_WhichSeeTheirClient([Values(0, 1)] int family)
    {
        string address = (await _cluster.AddServiceAsync($"all{family}", null, _pods)).Spec.ClusterIPs![family];
        string client = _pods[0].Addresses[family];

        await _cluster.UntilAsync(
            () => FirstPod.CallOftenAsync(address, 80),
            () => Has.Length.EqualTo(3).And.Member($"b {client}").And.Member($"c {client}").And.Some.StartsWith("a "));
        await _cluster.UntilAsync(
            () => _nodes[2].Machine.CallOftenAsync(address, 80), static () => Has.Length.EqualTo(3).And.All.Match(
                "^[abc] "));
        Assert.That(await FirstPod.CallAsync(address, 81, timeout: Calls.AnswerTimeout), Is.EqualTo(Calls.Refused));
    }

    [Test]
    public async Task Vxlan_IsTakenOnlyFromNodes()
    {
        using Socket server =
            FirstPod.Run(static () => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
        server.Bind(new IPEndPoint(IPAddress.Any, 0));
        var inner = new IPEndPoint(IPAddress.Parse(_pods[0].Addresses[0]), ((IPEndPoint)server.LocalEndPoint!).Port);
        await UntilAnsweredAsync(_pods[2].Network, _pods[0].Addresses[0], PacketPod.Port, "a ");
        void Send(NetworkNamespace from, string to, char mark)
        {
            using Socket client =
                from.Run(static () => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
            client.SendTo(VxlanOf(_pods[2].Addresses[0], inner, mark), new IPEndPoint(IPAddress.Parse(to), 8472));
        }

        Send(_cluster.Outside, _nodes[0].Addresses[0], 's');
        Send(FirstPod, _nodes[0].Addresses[0], 'o');
        Send(_pods[1].Network, _nodes[0].Addresses[0], 'm');
        Send(_pods[1].Network, "10.244.1.0", 'r');
        // A node's own datagrams pass, even if its machine would give them another source.
        _nodes[2].Machine.Execute("nft", ["--file", "-"], """
            add table ip gateway
            add chain ip gateway out { type nat hook postrouting priority 100; }
            add rule ip gateway out udp dport 8472 snat to 192.168.77.99
            """);
        Send(_nodes[2].Machine, _nodes[0].Addresses[0], 'n');
        _nodes[2].Machine.Execute("nft", ["delete table ip gateway"]);

        byte[] first = new byte[1];
        server.ReceiveTimeout = (int)Calls.AnswerTimeout.TotalMilliseconds;
        server.Receive(first);
        Assert.That(((char)first[0], server.Available), Is.EqualTo(('n', 0)));
    }

    [Test]
    public async Task AConnection_BegunBeforeItsService_IsMadeWhenTheRulesCome([Values(0, 1)] int family)
    {
        string[] addresses = [$"10.96.0.10{family}", $"fd96::10{family}"];
        string witness = (await _cluster.AddServiceAsync($"earlier{family}", null)).Spec.ClusterIP;
        await UntilAnsweredAsync(FirstPod, witness, 80, Calls.Refused);

        Task<string> early = FirstPod.CallAsync(addresses[family], 80, timeout: TimeSpan.FromSeconds(45));
        await _cluster.AddServiceAsync(
            $"late{family}", spec => (spec.ClusterIP, spec.ClusterIPs) = (addresses[0], [.. addresses]), _pods[1]);

        Assert.That(await early, Does.StartWith("b "));
    }

    [Test]
    public async Task WhatLeavesTheCluster_HasTheNodesAddress()
    {
        using var server = new PacketPod("outside", "", new NetworkNamespace(), []);
        _cluster.Join(server.Network, "192.168.78.99/24");

        await UntilAnsweredAsync(FirstPod, "192.168.78.99", PacketPod.Port, $"^outside {_nodes[0].Addresses[0]}$");
    }

    [Test]
    public async Task ANodePort_IsOpenOnEveryNode_AndOnItsLoopback()
    {
        Service service = await _cluster.AddServiceAsync("open", static spec => spec.Type = "NodePort", _pods[2]);
        int port = service.Spec.Ports![0].NodePort;

        foreach (string address in _nodes.SelectMany(static node => node.Addresses))
        {
            await UntilAnsweredAsync(_cluster.Outside, address, port, "^c ");
        }

        await UntilAnsweredAsync(_nodes[0].Machine, "127.0.0.1", port, "^c ");
        await UntilAnsweredAsync(FirstPod, _nodes[1].Addresses[0], port, "^c ");
    }

    [Test]
    public async Task ThePolicyLocal_KeepsTheClientsAddress_AndTellsBalancersWhichNodeServes()
    {
        Service service = await _cluster.AddServiceAsync(
            "local", static spec => (spec.Type, spec.ExternalTrafficPolicy) = ("LoadBalancer", "Local"), _pods[0]);
        (int port, int check) = (service.Spec.Ports![0].NodePort, service.Spec.HealthCheckNodePort);
        (string with, string without) = (_nodes[0].Addresses[0], _nodes[1].Addresses[0]);

        await _cluster.UntilAsync(
            () => _cluster.Outside.GetAsync(with, check, "/"), static () => Does.Contain(" 200 "));
        await _cluster.UntilAsync(
            () => _cluster.Outside.GetAsync(without, check, "/"),
            static () => Does.Contain(" 503 ").And.Contain("\"localEndpoints\": 0"));
        await UntilAnsweredAsync(_cluster.Outside, with, port, $"^a {Stranger}$");
        Assert.That(await _cluster.Outside.CallAsync(without, port), Is.EqualTo(Calls.Silence));
        Assert.That(
            await _cluster.Outside.GetAsync(without, 10256, "/healthz", Calls.AnswerTimeout), Does.Contain(" 200 "));
    }

    [Test]
    public async Task ABalancersAddress_LetsInOnlyItsSourceRanges()
    {
        Service service = await _cluster.AddServiceAsync(
            "guarded", static spec => (spec.Type, spec.LoadBalancerSourceRanges) =
                ("LoadBalancer", [$"{Stranger}/32"]), _pods[1]);
        service.Status.LoadBalancer.Ingress = [new() { Ip = "198.51.100.7" }];
        await _cluster.Client.UpdateStatusAsync(service);
        _cluster.Outside.Ip($"route add 198.51.100.7 via {_nodes[0].Addresses[0]}");

        await UntilAnsweredAsync(_cluster.Outside, "198.51.100.7", 80, "^b ");
        Assert.That(await FirstPod.CallAsync("198.51.100.7", 80), Is.EqualTo(Calls.Silence));
    }

    [Test]
    public async Task AFlowOfUdp_FollowsTheEndpoints([Values(0, 1)] int family)
    {
        string name = $"flow{family}";
        string address = (await _cluster.AddServiceAsync(name, null)).Spec.ClusterIPs![family];
        await UntilAnsweredAsync(FirstPod, address, 80, Calls.Refused);
        using Socket flow = await FirstPod.ConnectAsync(new(IPAddress.Parse(address), 80), default, SocketType.Dgram);

        foreach (PacketPod pod in _pods[1..])
        {
            await _cluster.SetEndpointsAsync(name, pod);
            await _cluster.UntilAsync(flow.ExchangeAsync, () => Does.StartWith($"{pod.Name} "));
        }
    }

    [Test]
    public async Task AClientWithAffinity_KeepsItsPod_AlsoWhenTheProgramIsKilled()
    {
        Service service =
            await _cluster.AddServiceAsync("sticky", static spec => spec.SessionAffinity = "ClientIP", _pods[1]);
        string address = service.Spec.ClusterIP;
        await UntilAnsweredAsync(FirstPod, address, 80, "^b ");

        await _cluster.SetEndpointsAsync("sticky", _pods);
        await RestartFirstNodeAsync("after-sticky");

        Assert.That(
            await FirstPod.CallOftenAsync(address, 80, Calls.AnswerTimeout),
            Is.EqualTo([$"b {_pods[0].Addresses[0]}"]));
        Assert.That(_nodes[0].Proxy.Text, Does.Not.Contain("nft refused"));
    }

    [Test]
    public async Task UnderLoad_NoConnectionFails_WhileEndpointsChangeAndTheTableIsReplaced()
    {
        string address = (await _cluster.AddServiceAsync("busy", null, _pods)).Spec.ClusterIP;
        await UntilAnsweredAsync(FirstPod, address, 80, "^[abc] ");
        using var stop = new CancellationTokenSource();
        List<string> responses = [];
        int calls = 0;
        var load = Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                responses.Add(await FirstPod.CallAsync(address, 80, timeout: Calls.AnswerTimeout));
                Interlocked.Increment(ref calls);
            }
        });

        // A busy machine needs more rounds for enough calls.
        for (int round = 0; round < 40 || (Volatile.Read(ref calls) < 100 && !load.IsCompleted); round++)
        {
            await _cluster.SetEndpointsAsync("busy", _pods[(round % 3)..]);
            await (round is 10 or 30 ? RestartFirstNodeAsync($"after-{round}") : Task.Delay(20));
        }

        await stop.CancelAsync();
        await load;
        Assert.That(responses.Distinct(), Is.All.Match("^[abc] "));
    }

    [Test]
    public async Task ATableThatSomebodyRemoved_ComesBack()
    {
        string address = (await _cluster.AddServiceAsync("kept", null, _pods[1])).Spec.ClusterIP;
        await UntilAnsweredAsync(FirstPod, address, 80, "^b ");

        _nodes[0].Machine.Execute("nft", ["flush", "ruleset"]);
        await _cluster.AddServiceAsync("next", null);

        await UntilAnsweredAsync(FirstPod, address, 80, "^b ");
    }

    [Test]
    public async Task AHostPort_LeadsToItsPod()
    {
        await _nodes[1].AddPodAsync("host", new ContainerPort { ContainerPortValue = PacketPod.Port, HostPort = 8000 });

        await UntilAnsweredAsync(_cluster.Outside, _nodes[1].Addresses[0], 8000, $"^host {Stranger}$");
        await UntilAnsweredAsync(_nodes[1].Machine, "127.0.0.1", 8000, "^host ");
    }

    [Test]
    public async Task APolicy_LetsInItsPeers_AndTheNode([Values(0, 1)] int family)
    {
        PacketPod guarded = await _nodes[2].AddPodAsync(
            $"guarded{family}", new ContainerPort { Name = "web", ContainerPortValue = PacketPod.Port });
        string address = (await _cluster.AddServiceAsync(guarded.Name, null, guarded)).Spec.ClusterIPs![family];
        static LabelSelector App(string name) => new() { MatchLabels = new() { ["app"] = name } };
        static NetworkPolicyPeer Block(string all, string but) =>
            new() { IpBlock = new() { Cidr = all, Except = [but] } };

        await _cluster.Client.CreateAsync(new NetworkPolicy
        {
            Metadata = { Namespace = "default", Name = guarded.Name },
            Spec =
            {
                PodSelector = App(guarded.Name),
                Ingress =
                [
                    new()
                    {
                        From = [new() { PodSelector = App("a") }],
                        Ports = [new() { Port = 8000, EndPort = 9000 }],
                    },
                ],
                Egress =
                [
                    new() { To = [Block("0.0.0.0/0", "10.244.2.0/24"), Block("::/0", "fd44:0:0:2::/64")] },
                    new() { Ports = [new() { Port = "web" }] },
                ],
            },
        });

        await UntilAnsweredAsync(_pods[2].Network, guarded.Addresses[family], PacketPod.Port, Calls.Silence);
        await UntilAnsweredAsync(FirstPod, address, 80, "^guarded");
        await UntilAnsweredAsync(guarded.Network, _pods[0].Addresses[family], PacketPod.Port, "^a ");
        await UntilAnsweredAsync(_nodes[2].Machine, guarded.Addresses[family], PacketPod.Port, "^guarded");
        Assert.That(
            await Task.WhenAll(
                _pods[1].Network.CallAsync(address, 80),
                guarded.Network.CallAsync(_pods[1].Addresses[family], PacketPod.Port)),
            Is.All.EqualTo(Calls.Silence));
        Assert.That(_nodes[2].Proxy.Text, Does.Not.Contain("nft refused").And.Not.Contain("another program"));
    }

    [Test]
    public async Task APod_CannotSendWithAnothersAddress([Values(0, 1)] int family)
    {
        PacketPod liar = await _nodes[0].AddPodAsync($"liar{family}");
        var stolen = IPAddress.Parse(_pods[0].Addresses[family]);
        liar.Network.Ip($"addr add {stolen} dev lo");
        var target = new IPEndPoint(IPAddress.Parse(_pods[1].Addresses[family]), 9000 + family);
        Socket Open(NetworkNamespace network, IPAddress address, int port)
        {
            Socket socket = network.Run(() => new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp));
            socket.Bind(new IPEndPoint(address, port));
            return socket;
        }

        using Socket receiver = Open(_pods[1].Network, target.Address, target.Port);
        using Socket forged = Open(liar.Network, stolen, 0);
        using Socket honest = Open(liar.Network, IPAddress.Parse(liar.Addresses[family]), 0);
        await UntilAnsweredAsync(liar.Network, $"{target.Address}", PacketPod.Port, "^b ");
        await forged.SendToAsync(new byte[1], target);
        await honest.SendToAsync(new byte[2], target);

        Assert.That(await receiver.ReceiveAsync(new byte[2]).WaitAsync(TimeSpan.FromSeconds(30)), Is.EqualTo(2));
    }

    /// <summary>A frame for the first node's VXLAN link, with a UDP datagram of one byte.</summary>
    private static byte[] VxlanOf(string source, IPEndPoint target, char mark)
    {
        byte[] ip =
        [
            0x45, 0, 0, 29, 0, 0, 0, 0, 64, 17, 0, 0,
            .. IPAddress.Parse(source).GetAddressBytes(), .. target.Address.GetAddressBytes(),
        ];
        int checksum = 0xFFFF - (ip.Chunk(2).Sum(static word => (word[0] << 8) + word[1]) % 0xFFFF);
        (ip[10], ip[11]) = ((byte)(checksum >> 8), (byte)(checksum & 0xFF));
        return
        [
            .. Convert.FromHexString("0800000000000100" + "026B0AF40100" + "020000000009" + "0800"), .. ip,
            .. Convert.FromHexString($"0FA0{target.Port:X4}00090000"), (byte)mark,
        ];
    }

    private Task UntilAnsweredAsync(NetworkNamespace client, string address, int port, string pattern) =>
        _cluster.UntilAsync(() => client.CallAsync(address, port), () => Does.Match(pattern));

    /// <summary>Returns when the new process has written its table.</summary>
    private async Task RestartFirstNodeAsync(string witness)
    {
        await _nodes[0].RestartAsync();
        string address = (await _cluster.AddServiceAsync(witness, null)).Spec.ClusterIP;
        await UntilAnsweredAsync(_nodes[0].Machine, address, 80, Calls.Refused);
    }
}
