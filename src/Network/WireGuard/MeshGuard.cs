using Keelson.Network.Routes;
using Keelson.Network.Rules;

namespace Keelson.Network.WireGuard;

/// <summary>
/// The rules that keep plain packets out of the pod network, and those with which a node relays. They have a table of
/// their own, because they hold with any service proxy.
/// </summary>
/// <remarks>
/// A relay gets a datagram at its link address and at the port that stands for the receiver. It sends it on from that
/// address and from the port that stands for the sender. So each end sees only addresses of the relay's own range, and
/// replies through whichever relay the other has chosen. The relay keeps no state, and cannot read the datagram.
/// </remarks>
internal static class MeshGuard
{
    public const string Table = "keelson-wireguard";

    /// <summary>Adds the table first, so that deleting it succeeds even if it did not exist.</summary>
    public const string Removal = $"add table inet {Table}\ndelete table inet {Table}\n";

    private const string Any = $"\"{MeshDevices.Prefix}*\"";
    private const string Direct = $"\"{MeshDevices.DirectPrefix}*\"";

    /// <summary>Replaces the table in one transaction.</summary>
    /// <param name="isOurs">Otherwise another plugin connects the pods, through links whose names are unknown.</param>
    public static string ScriptOf(MeshPlan plan, bool isOurs)
    {
        IPFamily[] families = [.. plan.Own.Ranges.Select(static range => range.BaseAddress.Family)];
        IPFamily first = families[0];
        string ip = first.Keyword;
        string asRelay = $"udp sport set {ip} saddr map @senders {ip} saddr set {plan.Own.LinkAddress}";
        MeshNode[] relayed = [.. plan.Peers.DistinctBy(static peer => peer.RelayPort)];
        const int Port = MeshDevices.RelayedPort;
        return $$"""
            {{Removal}}table inet {{Table}} {
            {{string.Join('\n', families.Select(family => PodSetOf(plan, family, isOurs)))}}
            map receivers { type inet_service : {{first.AddressType}};
            {{Elements(relayed.Select(static peer => $"{peer.RelayPort} : {peer.LinkAddress}"))}} }
            map senders { type {{first.AddressType}} : inet_service;
            {{Elements(relayed.Select(static peer => $"{peer.LinkAddress} : {peer.RelayPort}"))}} }
            chain arrive { type filter hook prerouting priority -310;
            iifname {{Any}} goto from-peers
            iifname "lo" return
            iifname "{{PodAddresses.LinkPrefix}}*" return
            {{string.Join('\n', families.Select(static each => $"{each.Keyword} saddr @pods-{each.Keyword} drop"))}}
            }
            chain from-peers {
            iifname {{Direct}} {{ip}} daddr {{plan.Own.LinkAddress}} udp sport {{Port}} goto relay
            {{string.Join('\n', plan.Own.Ranges.Select(AcceptOwnDestination))}}
            drop
            }
            chain pass-on { type filter hook forward priority -10;
            {{string.Join('\n', plan.Own.Ranges.Select(KeepAmongPods))}}
            }
            chain relay {
            notrack {{ip}} daddr set udp dport map @receivers udp dport set {{Port}} accept
            }
            chain relayed { type filter hook postrouting priority 110;
            iifname {{Direct}} oifname {{Direct}} ct state untracked {{asRelay}}
            }
            chain receive { type filter hook input priority -10;
            iifname {{Any}} udp dport {{MeshDevices.DirectPort}} drop
            iifname != {{Direct}} udp dport {{Port}} drop
            }
            chain send { type filter hook output priority -10;
            oifname {{Any}} udp sport {{MeshDevices.DirectPort}} drop
            oifname != {{Direct}} udp sport {{Port}} drop
            }
            chain own-source { type nat hook postrouting priority 101;
            {{string.Join('\n', plan.Own.Ranges.Select(TranslateOwnSource))}}
            }
            }

            """;
    }

    private static string PodSetOf(MeshPlan plan, IPFamily family, bool isOurs)
    {
        IEnumerable<string> ranges = plan.PodNetworks.Except(isOurs ? [] : plan.Own.Ranges)
            .Where(range => range.BaseAddress.Family == family).Select(static range => $"{range}");
        return $"set pods-{family.Keyword} {{ type {family.AddressType}; flags interval; {Elements(ranges)} }}";
    }

    /// <summary>A peer reaches this node's pods, and nothing else that the node has a route to.</summary>
    private static string AcceptOwnDestination(IPNetwork own) => $"{own.BaseAddress.Family.Keyword} daddr {own} return";

    /// <summary>
    /// A node port may lead to any address, such as one that a peer has named as its own. A peer's packet must not
    /// follow it into this node's network.
    /// </summary>
    private static string KeepAmongPods(IPNetwork own)
    {
        string ip = own.BaseAddress.Family.Keyword;
        return $"iifname {Any} ct direction original {ip} daddr != {own} {ip} daddr != @pods-{ip} drop";
    }

    /// <summary>A program may bind to the node's own address, which peers would refuse.</summary>
    private static string TranslateOwnSource(IPNetwork own)
    {
        string ip = own.BaseAddress.Family.Keyword;
        return $"oifname {Any} {ip} saddr != {own} fib saddr type local snat {ip} to {own.BaseAddress}";
    }

    private static string Elements(IEnumerable<string> all) =>
        string.Join(", ", all) is { Length: > 0 } text ? $"elements = {{ {text} }};" : "";
}
