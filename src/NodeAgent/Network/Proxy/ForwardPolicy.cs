using Keelson.Network;
using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>
/// Docker and ufw make iptables drop all forwarded packets, and no other table can override a drop. In that case, pod
/// traffic is accepted in iptables; network policies have their own table and still apply.
/// </summary>
internal sealed class ForwardPolicy(IPFamily family, TimeProvider time)
{
    private readonly Tool _iptables = new(family == IPFamily.IPv4 ? "iptables" : "ip6tables", time);

    /// <param name="isOpen">False removes the rules.</param>
    /// <param name="cancellation">Cancels it.</param>
    /// <exception cref="IOException">iptables failed.</exception>
    public async Task SetAsync(bool isOpen, CancellationToken cancellation)
    {
        if (_iptables.Find() is null)
        {
            return;
        }

        string[] rules = (await _iptables.RunAsync(["--wait", "-S", "FORWARD"], cancellation)).Split('\n');
        foreach (string side in (string[])["-i", "-o"])
        {
            string rule = $"FORWARD {side} {PodAddresses.LinkPrefix}+ -j ACCEPT";
            bool isThere = rules.Contains($"-A {rule}");
            if (isOpen ? !isThere && rules.Contains("-P FORWARD DROP") : isThere)
            {
                await _iptables.RunAsync(["--wait", isOpen ? "-A" : "-D", .. rule.Split(' ')], cancellation);
            }
        }
    }
}
