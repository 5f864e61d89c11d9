using Keelson.NodeAgent.Network.Routes;
using Keelson.NodeAgent.Network.WireGuard;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.NodeAgent.Tests.Network;

/// <summary>Networks that drop large packets without a word, and the nodes' search for what they carry.</summary>
internal static class NarrowPaths
{
    /// <summary>The machine drops every larger packet that comes in, also if it came in fragments.</summary>
    public static void Limit(NetworkNamespace machine, int bytes) => machine.Execute("nft", [
        "add table inet narrow; flush table inet narrow; "
        + "add chain inet narrow in { type filter hook prerouting priority -450; }; "
        + $"add rule inet narrow in iifname eth0 meta length > {bytes} drop; "
        + "add rule inet narrow in iifname eth0 ip frag-off & 0x3fff != 0 drop; "
        + "add rule inet narrow in iifname eth0 exthdr frag exists drop"]);

    /// <summary>Lets the nodes probe, with a clock that runs as fast as their rounds.</summary>
    public static async Task ProbeUntilAsync(IEnumerable<PodNetworkOptions> nodes, Func<bool> holds)
    {
        var time = new FakeTimeProvider();
        List<PathMtus> all =
        [
            .. nodes.Select(
                node => new PathMtus(node with { Time = time }, RouteWriter.Protocol, DeviceWriter.Protocol)),
        ];
        try
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            while (!holds())
            {
                all.ForEach(static node => node.Step());
                await Task.Delay(10, timeout.Token);
                time.Advance(TimeSpan.FromSeconds(1));
            }
        }
        finally
        {
            all.ForEach(static node => node.Dispose());
        }
    }

    /// <summary>The MTUs of the machine's routes to pods, IPv4 first.</summary>
    public static string MtusOf(RoutedMachine machine) => string.Join(' ',
        (machine.Network.Ip("route") + machine.Network.Execute("ip", ["-6", "route"])).Split("mtu lock ").Skip(1)
            .Select(static rest => rest[..rest.IndexOfAny([' ', '\n'])]));
}
