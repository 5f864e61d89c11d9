namespace Keelson.Support;

/// <summary>
/// A switch that joins network namespaces. It is their router too, and forwards between all networks in which it has an
/// address: members with addresses of different networks reach each other only through it.
/// </summary>
public sealed class TestLan : IDisposable
{
    private readonly string[] _gateways;
    private int _ports;

    /// <param name="gateways">The router's addresses, such as <c>192.168.77.254/24</c> and <c>fd77::fe/64</c>.</param>
    public TestLan(params string[] gateways)
    {
        _gateways = gateways;
        Router.Set("ipv4/ip_forward", "1");
        Router.Set("ipv4/conf/all/send_redirects", "0");
        Router.Set("ipv4/conf/default/send_redirects", "0");
        Router.Set("ipv6/conf/all/forwarding", "1");
        Router.Set("ipv6/conf/default/accept_dad", "0");
        Router.Ip([
            "link add br0 address 02:00:00:00:00:fe type bridge mcast_snooping 0",
            "link set br0 up",
            .. gateways.Select(static address => Addition(address, "br0")),
        ]);
    }

    /// <summary>Also stands for a machine outside the cluster.</summary>
    public NetworkNamespace Router { get; } = new();

    /// <summary>Gives the member <c>eth0</c> with the addresses, and default routes through the router.</summary>
    /// <param name="member">The caller disposes it.</param>
    /// <param name="addresses">Such as <c>192.168.77.1/24</c>; at most one of each family.</param>
    public void Join(NetworkNamespace member, params string[] addresses)
    {
        // With the same index at both ends, the kernel takes up to a second to notice that the link is up.
        int index = 100 + Interlocked.Increment(ref _ports);
        Router.Ip(
            $"link add port{index} index {index} type veth peer name eth0 netns {member.Path}",
            $"link set port{index} master br0 up");
        member.Set("ipv6/conf/eth0/accept_dad", "0");
        member.Ip([
            "link set eth0 up",
            .. addresses.Select(static address => Addition(address, "eth0")),
            .. addresses.SelectMany(GatewaysOf).Select(static gateway => $"route add default via {gateway}"),
        ]);
    }

    public void Dispose() => Router.Dispose();

    private static string Addition(string address, string link) =>
        $"addr add {address} dev {link}{(address.Contains(':', StringComparison.Ordinal) ? " nodad" : "")}";

    private IEnumerable<string> GatewaysOf(string address) => _gateways
        .Select(static gateway => gateway.Split('/')[0])
        .Where(gateway => System.Net.IPNetwork.Parse(address).Contains(System.Net.IPAddress.Parse(gateway)))
        .Take(1);
}
