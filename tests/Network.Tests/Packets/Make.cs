using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Network.Tests.Packets;

/// <summary>Objects with what the plans read.</summary>
internal static class Make
{
    /// <summary>It has the port 80.</summary>
    public static Service Service(string name, string address) => new()
    {
        Metadata = { Namespace = "default", Name = name },
        Spec = { ClusterIP = address, ClusterIPs = [address], Ports = [new() { Port = 80, Protocol = "TCP" }] },
    };

    /// <summary>Ready endpoints at the port 8080; those in 10.244.1.0/24 are on the node.</summary>
    public static EndpointSlice Slice(params string[] addresses) => new()
    {
        AddressType = "IPv4",
        Ports = [new() { Protocol = "TCP", Port = 8080 }, new() { Protocol = "UDP", Port = 8080 }],
        Endpoints =
            [.. addresses.Select(static address => new Endpoint { Addresses = [address], NodeName = NodeOf(address) })],
    };

    /// <summary>In the namespace default.</summary>
    public static Pod Pod(string name, string address, params ContainerPort[] ports) => new()
    {
        Metadata = { Namespace = "default", Name = name },
        Spec = { NodeName = NodeOf(address), Containers = [new() { Ports = [.. ports] }] },
        Status = { PodIP = address, PodIPs = [new() { Ip = address }] },
    };

    private static string NodeOf(string address) =>
        address.StartsWith("10.244.1.", StringComparison.Ordinal) ? ModelNode.Name : "there";
}
