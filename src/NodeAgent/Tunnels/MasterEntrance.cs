using System.Net;
using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Client.Connections;

namespace Keelson.NodeAgent.Tunnels;

/// <summary>
/// An address that may lead to a master: its own, a public one, a virtual IP or a load balancer's. It remembers what
/// dialling it has brought, and says when that is worth doing again.
/// </summary>
internal sealed class MasterEntrance(ServerAccess access)
{
    /// <summary>No master can reach the node meanwhile.</summary>
    private static readonly ExponentialBackoff WithoutTunnel = new(TimeSpan.FromSeconds(0.25), TimeSpan.FromSeconds(1));

    /// <summary>The missing master goes through the others meanwhile.</summary>
    private static readonly ExponentialBackoff ForMissing = new(TimeSpan.FromSeconds(0.25), TimeSpan.FromSeconds(30));

    /// <summary>For attempts that are unlikely to bring a tunnel, and cost a master a handshake.</summary>
    private static readonly ExponentialBackoff Rarely = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(5));

    public ServerAccess Access => access;

    /// <summary>Null if a proxy resolves its name.</summary>
    public IPEndPoint? Address { get; } =
        IPText.TryParse(access.Server.IdnHost, out IPAddress? address) ? new(address, access.Server.Port) : null;

    /// <summary>Null before the first attempt.</summary>
    public TunnelAttempt? Last { get; private set; }

    /// <summary>The attempts since the last that brought a tunnel.</summary>
    public int Fruitless { get; private set; }

    public void Record(TunnelAttempt attempt)
    {
        Last = attempt with { Tunnel = null, Connection = null };
        Fruitless = attempt.Tunnel is null ? Fruitless + 1 : 0;
    }

    /// <summary>A master that has just come is tried at once, whatever its address did before.</summary>
    public void ForgetFailures()
    {
        if (Last is { Master: null })
        {
            Fruitless = 0;
        }
    }

    /// <summary>How long to wait between the last attempt and the next; null while none is needed.</summary>
    /// <param name="working">The node's tunnels that are not suspect.</param>
    /// <param name="running">The own addresses of the cluster's masters.</param>
    public TimeSpan? FindPause(IReadOnlyCollection<MasterTunnel> working, IReadOnlyCollection<IPEndPoint> running)
    {
        bool IsMet(IPEndPoint? master) => working.Any(tunnel => tunnel.Master.Equals(master));

        if (IsMet(Address))
        {
            // Pods need to know whether a master that was met elsewhere can be reached at its own address too.
            MasterTunnel[] same = [.. working.Where(tunnel => tunnel.Master.Equals(Address))];
            return same.Any(static tunnel => tunnel.IsNear is null) ? TimeSpan.Zero
                : same.All(static tunnel => tunnel.IsNear == true) ? null
                : After(Rarely);
        }

        if (working.Count > 0 && running.All(IsMet))
        {
            return null;
        }

        // A load balancer soon leads elsewhere if the master that it gave last has dropped out of the cluster.
        bool leadsToKnown = Last?.Master is { } last && IsMet(last) && (running.Count == 0 || running.Contains(last));
        return Last is { IsRefused: true } || leadsToKnown ? After(Rarely)
            : After(working.Count == 0 ? WithoutTunnel : ForMissing);
    }

    private TimeSpan After(ExponentialBackoff backoff) =>
        Fruitless == 0 ? TimeSpan.Zero : backoff.AfterFailures(Fruitless);
}
