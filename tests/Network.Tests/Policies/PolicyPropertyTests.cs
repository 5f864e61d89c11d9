using Keelson.Network.Policies;
using Keelson.Network.Tests.Packets;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.NetworkingV1;
using IPAddress = System.Net.IPAddress;

namespace Keelson.Network.Tests.Policies;

/// <summary>
/// Goal: after any history of changes, a node lets through exactly what the policies of its pods allow. What they allow
/// is read here by brute force, from the words of the NetworkPolicy API's reference.
/// </summary>
[Category("Slow")]
internal sealed class PolicyPropertyTests
{
    private static readonly string[] Colours = ["red", "blue"];

    [Test]
    public void EveryPacket_PassesIfThePoliciesSaySo([Values] IPFamily family, [Range(1, 6)] int seed)
    {
        var random = new Random(seed);
        var node = new ModelNode(family);
        HashSet<bool> seen = [];
        for (int step = 0; step < 20; step++)
        {
            var inputs = new PolicyInputs(
                random.UpTo(4, _ => MakePolicy(node, random)),
                [.. Enumerable.Range(0, 6).Select(number => MakePod(number, node, random))],
                [.. Colours.Select(name => new Namespace { Metadata = { Name = name, Labels = MakeLabels(random) } })]);
            node.Rules.SetPolicies(inputs);
            node.Write();
            node.RemoveUnused();
            foreach (Packet packet in PacketsOf(inputs, node))
            {
                bool passes = node.Send(packet).Single() != "drop";
                seen.Add(passes);
                if (passes != (Allows(inputs, packet, "Ingress") && Allows(inputs, packet, "Egress")))
                {
                    Assert.Fail($"{packet} passes: {passes}\n{string.Join('\n', node.Table.Dump())}");
                }
            }
        }

        Assert.That(seen, Has.Count.EqualTo(2));
    }

    private static IEnumerable<Packet> PacketsOf(PolicyInputs inputs, ModelNode node)
    {
        IPAddress[] all =
        [
            .. inputs.Pods.Select(static pod => IPAddress.Parse(pod.Status.PodIP)),
            node.At("203.0.113.1"), node.At("203.0.114.1"),
        ];
        return from source in all
               from address in all.Append(node.At("192.168.0.1"))
               where !address.Equals(source)
               from protocol in (string[])["tcp", "udp"]
               from port in (int[])[80, 81, 82]
               select new Packet(source, address, protocol, port);
    }

    private static bool Allows(PolicyInputs inputs, Packet packet, string type)
    {
        Pod? PodAt(IPAddress address) => inputs.Pods.FirstOrDefault(pod => pod.Status.PodIP == $"{address}");

        (IPAddress own, IPAddress other) =
            type == "Ingress" ? (packet.Address, packet.Source) : (packet.Source, packet.Address);
        if (PodAt(own) is not { Spec.NodeName: ModelNode.Name } pod)
        {
            return true;
        }

        bool Has(string network) => IPNetwork.Parse(network).Contains(other);

        Namespace SpaceOf(Pod member) => inputs.Namespaces.Single(
            ns => ns.Metadata.Name == member.Metadata.Namespace);

        bool IsPeer(NetworkPolicyPeer peer) => peer.IpBlock is { } block
            ? Has(block.Cidr) && !block.Except!.Exists(Has)
            : PodAt(other) is { } found && Selects(peer.PodSelector ?? new(), found) && (peer.NamespaceSelector is null
                ? found.Metadata.Namespace == pod.Metadata.Namespace
                : Selects(peer.NamespaceSelector, SpaceOf(found)));

        bool Is(string? protocol) => packet.Protocol.Equals(protocol, StringComparison.OrdinalIgnoreCase);

        bool IsPort(NetworkPolicyPort port) => Is(port.Protocol) && port.Port switch
        {
            null => true,
            { Text: null, Number: var first } => packet.Port >= first && packet.Port <= (port.EndPort ?? first),
            { Text: var name } => PodAt(packet.Address)?.Spec.Containers![0].Ports!
                .Exists(port => port.Name == name && Is(port.Protocol) && port.ContainerPortValue == packet.Port)
                == true,
        };

        bool Holds(List<NetworkPolicyPeer> peers, List<NetworkPolicyPort> ports) =>
            (peers.Count == 0 || peers.Exists(IsPeer)) && (ports.Count == 0 || ports.Exists(IsPort));

        NetworkPolicySpec[] isolating =
        [
            .. inputs.Policies.Where(policy => policy.Metadata.Namespace == pod.Metadata.Namespace)
                .Select(static policy => policy.Spec)
                .Where(spec => spec.PolicyTypes!.Contains(type) && Selects(spec.PodSelector, pod)),
        ];
        return isolating.Length == 0 || isolating.Any(spec => type == "Ingress"
            ? spec.Ingress!.Exists(rule => Holds(rule.From!, rule.Ports!))
            : spec.Egress!.Exists(rule => Holds(rule.To!, rule.Ports!)));
    }

    private static bool Selects(LabelSelector selector, KubernetesObject value) =>
        selector.MatchLabels is null || selector.MatchLabels["colour"] == value.Metadata.Labels!["colour"];

    private static Dictionary<string, string> MakeLabels(Random random) => new() { ["colour"] = random.OneOf(Colours) };

    private static LabelSelector MakeSelector(Random random) =>
        new() { MatchLabels = random.OneIn(3) ? null : MakeLabels(random) };

    private static Pod MakePod(int number, ModelNode node, Random random)
    {
        string protocol = random.OneOf("TCP", "UDP");
        Pod pod = Make.Pod(
            $"p{number}",
            $"{node.At($"10.244.{1 + (number % 2)}.{number + 1}")}",
            new ContainerPort { Name = "web", Protocol = protocol, ContainerPortValue = random.OneOf(80, 81) });
        pod.Spec.NodeName = number % 2 == 0 ? ModelNode.Name : "there";
        pod.Metadata.Namespace = random.OneOf(Colours);
        pod.Metadata.Labels = MakeLabels(random);
        return pod;
    }

    private static NetworkPolicy MakePolicy(ModelNode node, Random random)
    {
        List<NetworkPolicyPeer> Peers() => random.UpTo(2, _ => random.Next(4) switch
        {
            0 => new NetworkPolicyPeer { PodSelector = MakeSelector(random) },
            1 => new NetworkPolicyPeer { NamespaceSelector = MakeSelector(random) },
            2 => new NetworkPolicyPeer { NamespaceSelector = MakeSelector(random), PodSelector = MakeSelector(random) },
            _ => new NetworkPolicyPeer
            {
                IpBlock = new()
                {
                    Cidr = $"{node.Network(random.OneOf("203.0.0.0/16", "0.0.0.0/0"))}",
                    Except = random.UpTo(1, _ => $"{node.Network("203.0.113.0/24")}"),
                },
            },
        });

        List<NetworkPolicyPort> Ports() => random.UpTo(2, _ =>
        {
            NetworkPolicyPort port = random.OneOf<NetworkPolicyPort>(
                new(), new() { Port = 80 }, new() { Port = 81, EndPort = 82 }, new() { Port = "web" });
            port.Protocol = random.OneOf("TCP", "UDP");
            return port;
        });

        return new NetworkPolicy
        {
            Metadata = { Namespace = random.OneOf(Colours) },
            Spec =
            {
                PodSelector = MakeSelector(random),
                PolicyTypes = random.OneOf<List<string>>(["Ingress"], ["Egress"], ["Ingress", "Egress"]),
                Ingress = random.UpTo(2, _ => new NetworkPolicyIngressRule { From = Peers(), Ports = Ports() }),
                Egress = random.UpTo(2, _ => new NetworkPolicyEgressRule { To = Peers(), Ports = Ports() }),
            },
        };
    }
}
