using System.Net;
using System.Net.NetworkInformation;
using Keelson.Network;
using Keelson.Network.Firewalls;
using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>Applies a <see cref="FirewalldPlan"/> to firewalld's runtime configuration.</summary>
internal sealed class Firewalld(Func<Node?> ownNode, TimeProvider time)
{
    private readonly Tool _command = new("firewall-cmd", time);

    /// <summary>Kept for the cleanup of a machine that leaves, whose object is deleted first.</summary>
    private Node _node = new();

    /// <exception cref="IOException">firewalld refused, or still blocks pods.</exception>
    public async Task SetAsync(FirewalldPlan plan, bool isOpen, CancellationToken cancellation)
    {
        _node = ownNode() ?? _node;
        IEnumerable<IPNetwork> ranges = Addresses.ParseNetworks(_node.Spec.PodCIDRs);
        foreach (string[] arguments in isOpen ? plan.Open(ranges, FindUplink) : plan.Close(ranges))
        {
            await _command.RunAsync(arguments, cancellation);
        }

        if (isOpen && plan.ClosedZone is { } zone)
        {
            throw new IOException($"the zone {zone} does not forward from other nodes to pods: run "
                + $"`firewall-cmd --zone={zone} --add-forward`, and again with --permanent");
        }
    }

    private string FindUplink() =>
        (from address in Addresses.OfNode(_node)
         from link in NetworkInterface.GetAllNetworkInterfaces()
         where link.GetIPProperties().UnicastAddresses.Any(own => own.Address.Equals(address))
         select link.Name).FirstOrDefault("");
}
