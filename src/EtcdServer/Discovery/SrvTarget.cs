using System.Net;

namespace Keelson.EtcdServer.Discovery;

/// <summary>A member that an SRV record names.</summary>
/// <param name="Scheme">https for the records of _etcd-server-ssl.</param>
/// <param name="Host">Without the dot at its end.</param>
/// <param name="Addresses">What the host resolves to.</param>
internal sealed record SrvTarget(string Scheme, string Host, int Port, IReadOnlyList<IPAddress> Addresses)
{
    /// <summary>Targets with a lower number are used first (RFC 2782).</summary>
    public int Priority { get; init; }

    /// <summary>The target's share among the targets of the same priority.</summary>
    public int Weight { get; init; }
}
