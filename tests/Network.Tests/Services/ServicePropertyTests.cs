using Keelson.Network.Tests.Packets;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Network.Tests.Services;

/// <summary>
/// Goal: after any history of changes, written as differences, a packet goes where the objects say. What they say is
/// read here by brute force, from the words of the Service API's reference.
/// </summary>
[Category("Long")]
internal sealed class ServicePropertyTests
{
    private const string OwnPod = "10.244.1.1";
    private const string NodeAddress = "192.168.0.1";

    private static readonly string[] Sources = [OwnPod, "10.244.2.1", NodeAddress, "203.0.113.1", "203.0.114.1"];

    [Test]
    public void EveryPacket_GoesWhereTheObjectsSay([Values] IPFamily family, [Range(1, 6)] int seed)
    {
        var random = new Random(seed);
        var node = new ModelNode(family);
        Dictionary<int, (Service Service, EndpointSlice[] Slices)> all = [];
        HashSet<string> seen = [];
        for (int step = 0; step < 25; step++)
        {
            foreach (int number in random.UpTo(3, _ => random.Next(3)))
            {
                all[number] =
                    (MakeService(number, node, random), [.. random.UpTo(2, at => MakeSlice(at, node, random))]);
                node.Set(all[number].Service, all[number].Slices);
                if (random.OneIn(5))
                {
                    all.Remove(number);
                    node.Rules.SetService("default", $"s{number}", null, []);
                }
            }

            node.Write();
            if (random.OneIn(3))
            {
                node.RemoveUnused();
            }

            seen.UnionWith(Compare(node, all));
        }

        var fresh = new ModelNode(family);
        all.Values.ToList().ForEach(entry => fresh.Set(entry.Service, entry.Slices));
        fresh.Write();
        node.RemoveUnused();
        Assert.That(node.Table.Dump(), Is.EqualTo(fresh.Table.Dump()), "nothing is left over");
        Assert.That(seen, Has.Member("drop").And.Member("reject").And.Some.EndsWith("masqueraded"));
    }

    private static IEnumerable<string> Compare(ModelNode node, Dictionary<int, (Service, EndpointSlice[])> all)
    {
        foreach ((string source, string address, string protocol, int port) in
            from number in Enumerable.Range(0, 3)
            from source in Sources
            from target in ((string Address, int Port)[])
            [
                ($"10.96.1.{number}", 80), ($"10.96.1.{number}", 81), (NodeAddress, 30000 + number),
                ($"198.51.100.{number}", 80), ($"198.51.101.{number}", 80),
            ]
            from protocol in (string[])["tcp", "udp"]
            select (source, target.Address, protocol, target.Port))
        {
            var packet = new Packet(node.At(source), node.At(address), protocol, port);
            SortedSet<string> outcomes = node.Send(packet);
            if (!outcomes.SetEquals(Expect(packet, node, all.Values)))
            {
                Assert.That(outcomes, Is.EquivalentTo(Expect(packet, node, all.Values)), $"{packet}");
            }

            yield return outcomes.First();
        }
    }

    private static IEnumerable<string> Expect(
        Packet packet, ModelNode node, IEnumerable<(Service, EndpointSlice[])> all)
    {
        string address = $"{packet.Address}";
        foreach ((Service service, EndpointSlice[] slices) in all)
        {
            ServiceSpec spec = service.Spec;
            ServicePort port = spec.Ports![0];
            bool isInner = spec.ClusterIPs![0] == address;
            bool isBalancer = spec.Type == "LoadBalancer" && service.Status.LoadBalancer.Ingress![0].Ip == address;
            bool isAsked = port.Protocol.Equals(packet.Protocol, StringComparison.OrdinalIgnoreCase)
                && (node.Own.Contains(packet.Address) ? port.NodePort == packet.Port
                    : port.Port == packet.Port && (isInner || isBalancer || spec.ExternalIPs!.Contains(address)));
            if (isAsked && isBalancer && spec.LoadBalancerSourceRanges is [var range]
                && !IPNetwork.Parse(range).Contains(packet.Source))
            {
                return ["drop"];
            }

            if (isAsked || isInner)
            {
                return isAsked ? ExpectOf(packet, node, spec, slices, isInner) : ["reject"];
            }
        }

        bool leavesCluster = packet.Source.Equals(node.At(OwnPod)) && !node.Own.Contains(packet.Address);
        return [new IPEndPoint(packet.Address, packet.Port) + (leavesCluster ? " masqueraded" : "")];
    }

    private static IEnumerable<string> ExpectOf(
        Packet packet, ModelNode node, ServiceSpec spec, EndpointSlice[] slices, bool isInner)
    {
        bool isOwnPod = packet.Source.Equals(node.At(OwnPod));
        bool keepsSource =
            !isInner && spec.ExternalTrafficPolicy == "Local" && !isOwnPod && !node.Own.Contains(packet.Source);
        Endpoint[] serving =
        [
            .. slices.SelectMany(static slice => slice.Endpoints!)
            .Where(static endpoint => endpoint.Conditions.Serving == true),
        ];
        bool isLocal = keepsSource || (isInner && spec.InternalTrafficPolicy == "Local");
        Endpoint[] allowed = [.. serving.Where(endpoint => !isLocal || endpoint.NodeName == ModelNode.Name)];
        Endpoint[] chosen = [.. allowed.Where(static endpoint => endpoint.Conditions.Ready == true)];
        if (!isLocal && chosen.All(static endpoint => endpoint.Hints is not null)
            && chosen.Where(static endpoint => endpoint.Hints!.ForZones![0].Name == "east").ToArray() is [_, ..] near)
        {
            chosen = near;
        }

        if (chosen.Length == 0)
        {
            chosen = allowed;
        }

        bool isPod = isOwnPod || (isInner && packet.Source.Equals(node.At("10.244.2.1")));
        return chosen.Length == 0 ? [serving.Length > 0 ? "drop" : "reject"] : chosen
            .Select(static endpoint => IPAddress.Parse(endpoint.Addresses![0]))
            .Select(address => new IPEndPoint(address, 8080)
                + (address.Equals(packet.Source) && isOwnPod || !(isPod || keepsSource) ? " masqueraded" : ""));
    }

    private static Service MakeService(int number, ModelNode node, Random random)
    {
        string type = random.OneOf("ClusterIP", "NodePort", "LoadBalancer");
        Service service = Make.Service($"s{number}", $"{node.At($"10.96.1.{number}")}");
        service.Spec.Type = type;
        service.Spec.Ports![0].Protocol = random.OneOf("TCP", "UDP");
        service.Spec.Ports[0].NodePort = type == "ClusterIP" ? 0 : 30000 + number;
        service.Spec.ExternalIPs = random.UpTo(1, _ => $"{node.At($"198.51.100.{number}")}");
        service.Spec.LoadBalancerSourceRanges = random.UpTo(1, _ => $"{node.Network("203.0.113.0/24")}");
        service.Spec.ExternalTrafficPolicy = random.OneOf("Cluster", "Local");
        service.Spec.InternalTrafficPolicy = random.OneOf("Cluster", "Local");
        service.Spec.SessionAffinity = random.OneOf("None", "None", "ClientIP");
        service.Status.LoadBalancer.Ingress = [new() { Ip = $"{node.At($"198.51.101.{number}")}" }];
        return service;
    }

    private static EndpointSlice MakeSlice(int number, ModelNode node, Random random) => new()
    {
        AddressType = $"{node.Family}",
        Ports = [new() { Protocol = "TCP", Port = 8080 }, new() { Protocol = "UDP", Port = 8080 }],
        Endpoints = random.UpTo(2, index =>
        {
            (bool isHere, bool isServing, bool isEnding) = (random.OneIn(2), !random.OneIn(4), random.OneIn(3));
            return new Endpoint
            {
                Addresses = [$"{node.At($"10.244.{(isHere ? 1 : 2)}.{1 + (2 * number) + index}")}"],
                NodeName = isHere ? ModelNode.Name : "there",
                Conditions = { Ready = isServing && !isEnding, Serving = isServing, Terminating = isEnding },
                Hints = random.OneIn(4) ? null : new() { ForZones = [new() { Name = random.OneOf("east", "west") }] },
            };
        }),
    };
}
