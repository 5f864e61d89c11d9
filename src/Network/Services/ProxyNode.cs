namespace Keelson.Network.Services;

/// <summary>What the plan of a service depends on, beside the service and its endpoints.</summary>
/// <param name="Family">Each family has its own table, and its own plans.</param>
internal sealed record ProxyNode(string Name, IPFamily Family)
{
    public string Zone { get; init; } = "";

    /// <summary>Where the node itself serves DNS; null if it does not.</summary>
    public IPAddress? NameServer { get; init; }

    /// <summary>Its pod network is WireGuard.</summary>
    public bool HasWireGuard { get; init; }

    /// <summary>Its own address, if nodes behind other NATs may have the same.</summary>
    public IPAddress? SharedAddress { get; init; }

    /// <summary>The addresses of nodes at other sites that lie in this node's own network.</summary>
    public IReadOnlyCollection<(string Node, IPAddress Address)> Misleading { get; init; } = [];

    public IPAddress Loopback => Family == IPFamily.IPv4 ? IPAddress.Loopback : IPAddress.IPv6Loopback;
}
