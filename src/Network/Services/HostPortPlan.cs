using Keelson.Network.Rules;
using Keelson.Objects.CoreV1;

namespace Keelson.Network.Services;

/// <summary>The ports of a node that lead to one of its pods.</summary>
internal static class HostPortPlan
{
    /// <param name="pod">Null if there is none.</param>
    public static ProxyPlan Of(Pod? pod, ProxyNode node)
    {
        if (pod is null || pod.Spec.NodeName != node.Name || PodAddresses.Of(pod, node.Family) is not { } address)
        {
            return ProxyPlan.Nothing;
        }

        Forwarding[] forwardings =
        [
            .. from port in PodAddresses.PortsOf(pod)
               let protocol = NftKeywords.ProtocolOf(port.Protocol)
               let host = Addresses.Parse(port.HostIP)
               where protocol is not null && NftKeywords.IsPort(port.HostPort)
                   && NftKeywords.IsPort(port.ContainerPortValue)
                   && (host is null || (host.Family == node.Family && !host.Equals(node.NameServer)))
               let isAny = IPAddress.Any.Equals(host) || IPAddress.IPv6Any.Equals(host)
               select Forward(
                   pod, new(isAny ? null : host, protocol, port.HostPort), new(address, port.ContainerPortValue)),
        ];
        return new ProxyPlan(forwardings, [.. forwardings.SelectMany(forwarding => RelaysOf(forwarding, node))]);
    }

    private static Forwarding Forward(Pod pod, Destination destination, IPEndPoint target)
    {
        ServiceBackend[] only = [new ServiceBackend(target, MayBeLocal: true)];
        // A pod may name any hostIP, and must not get the traffic to another machine.
        destination = destination with { IsLocalOnly = destination.Address is not null };
        return new Forwarding(destination, DestinationKind.HostPort, $"{pod.Metadata.Namespace}/{pod.Metadata.Name}")
        {
            Backends = only,
            ForOutside = only,
        };
    }

    private static Relay[] RelaysOf(Forwarding forwarding, ProxyNode node)
    {
        (IPAddress? address, string protocol, int port) = forwarding.Destination;
        return protocol == "tcp" && IPAddress.IsLoopback(address ??= node.Loopback)
            ? [new Relay(new IPEndPoint(address, port), forwarding.Backends[0].Address)]
            : [];
    }
}
