using Keelson.Objects.NetworkingV1;

namespace Keelson.Network.Policies;

/// <summary>Connections to a pod, or from it.</summary>
/// <param name="Type">The direction as policies name it.</param>
/// <param name="Name">The name of its map and chains.</param>
/// <param name="Own">The field of a packet that has the pod's address.</param>
/// <param name="Other">The field that has the peer's address.</param>
internal sealed record Direction(string Type, string Name, string Own, string Other)
{
    public static Direction Ingress { get; } = new("Ingress", "ingress", "daddr", "saddr");

    public static Direction Egress { get; } = new("Egress", "egress", "saddr", "daddr");

    /// <summary>What the policy allows in this direction. An empty list of peers or ports means all.</summary>
    public IEnumerable<(IReadOnlyList<NetworkPolicyPeer> Peers, IReadOnlyList<NetworkPolicyPort> Ports)> RulesOf(
        NetworkPolicy policy) => this == Ingress
        ? (policy.Spec.Ingress ?? []).Select(static rule => Rule(rule.From, rule.Ports))
        : (policy.Spec.Egress ?? []).Select(static rule => Rule(rule.To, rule.Ports));

    private static (IReadOnlyList<NetworkPolicyPeer>, IReadOnlyList<NetworkPolicyPort>) Rule(
        IReadOnlyList<NetworkPolicyPeer>? peers, IReadOnlyList<NetworkPolicyPort>? ports) => (peers ?? [], ports ?? []);
}
