using System.Net;
using System.Net.NetworkInformation;
using Keelson.Bench.Load.Servers;

namespace Keelson.Chaos.Servers;

/// <summary>
/// The network of a cluster. As root on Linux each member has a network namespace of its own, joined by a bridge, so
/// that members can be cut off from each other while clients still reach them. Otherwise all use the loopback
/// interface, and nothing can be cut.
/// </summary>
internal sealed class MemberNetwork : IDisposable
{
    private const int ClientPort = 2379;
    private const int PeerPort = 2380;
    private const int Subnets = 250;

    /// <summary>
    /// No interface has this address. Unlike a rejecting route, it drops packets without notifying the sender.
    /// </summary>
    private const string BlackholeMac = "02:00:00:00:00:00";

    private static int _count;

    /// <summary>How many faults cut each direction.</summary>
    private readonly Dictionary<(int From, int To), int> _cuts = [];

    /// <summary>The common prefix of the addresses of the bridge (1) and the members (11, 12, ...).</summary>
    private readonly string _prefix;
    private readonly string _bridge;
    private int _changes;

    private MemberNetwork(int number)
    {
        // In the subnet of another run, the clients would call that run's members.
        string[] taken =
        [
            .. NetworkInterface.GetAllNetworkInterfaces()
                .SelectMany(static each => each.GetIPProperties().UnicastAddresses, static (_, at) => $"{at.Address}"),
        ];
        _prefix = Enumerable.Range(number, Subnets).Select(static each => $"10.213.{each % Subnets}.")
            .First(prefix => !taken.Any(address => address.StartsWith(prefix, StringComparison.Ordinal)));
        _bridge = $"kc{number}";
    }

    public IReadOnlyList<MemberPlan> Members { get; private set; } = [];

    /// <summary>Whether members can be cut off from each other.</summary>
    public bool CanCut { get; private set; }

    public string Bridge => _bridge;

    /// <summary>This host's address on the bridge.</summary>
    public IPAddress Gateway => IPAddress.Parse($"{_prefix}1");

    public static MemberNetwork Create(int members, bool wantsCuts = true, string scheme = "http")
    {
        // The kernel removes an earlier network's namespaces with a delay, so each network needs unique names.
        var network = new MemberNetwork(((Environment.ProcessId * 10) + Interlocked.Increment(ref _count)) % 1_000_000);
        try
        {
            network.Build(members, wantsCuts, scheme);
            return network;
        }
        catch (Exception)
        {
            network.Dispose();
            throw;
        }
    }

    /// <summary>The prefix that makes a member's command run in its namespace.</summary>
    public string[] CommandPrefixOf(int member) => CanCut ? ["ip", "netns", "exec", NamespaceOf(member)] : [];

    /// <summary>The file of a member's namespace, for <c>nsenter</c>.</summary>
    public string PathOf(int member) => $"/run/netns/{NamespaceOf(member)}";

    /// <summary>Gives a member a default route, by which programs find their own address.</summary>
    public void AddGateway(int member) =>
        Tool.Run("ip", "-n", NamespaceOf(member), "route", "add", "default", "via", $"{_prefix}1");

    /// <summary>From now on nothing that <paramref name="from"/> sends arrives at <paramref name="to"/>.</summary>
    public void Cut(int from, int to) => CountCut(from, to, 1);

    /// <summary>Sends what one member has for another through this host's routing, until the first reboots.</summary>
    public void Detour(int from, int to) => Tool.Run(
        "ip", "-n", NamespaceOf(from), "route", "replace", $"{Members[to].Client.Address}", "via", $"{_prefix}1");

    public void Heal(int from, int to) => CountCut(from, to, -1);

    /// <summary>Gives a member an address that none has had for a while, as DHCP may. No link may be cut.</summary>
    public void ChangeAddress(int member)
    {
        const int First = 100;
        IPAddress next;
        do
        {
            next = IPAddress.Parse($"{_prefix}{First + (_changes++ % First)}");
        }
        while (Members.Any(plan => plan.Client.Address.Equals(next)));

        Tool.Run("ip", "-n", NamespaceOf(member), "-4", "address", "flush", "dev", "eth0");
        Tool.Run("ip", "-n", NamespaceOf(member), "address", "add", $"{next}/24", "dev", "eth0");
        AddGateway(member);
        Members[member].Client.Address = Members[member].Peer.Address = next;
    }

    public void Unplug(int member) => Tool.Run("ip", "link", "set", NamespaceOf(member), "down");

    /// <summary>
    /// Resets a member's network as after a reboot: no bridges, rules or connections. Cut links stay cut.
    /// </summary>
    public void Renew(int member)
    {
        lock (_cuts)
        {
            Tool.Run("ip", "link", "delete", NamespaceOf(member));
            Tool.Run("ip", "netns", "delete", NamespaceOf(member));
            CreateNamespace(member);
            AddGateway(member);
            foreach ((int from, int to) in _cuts.Keys.Where(link => link.From == member && _cuts[link] > 0).ToArray())
            {
                CountCut(from, to, 0);
            }
        }
    }

    public void Dispose()
    {
        for (int member = 0; CanCut && member < Members.Count; member++)
        {
            Tool.TryRun("ip", "link", "delete", NamespaceOf(member));
            Tool.TryRun("ip", "netns", "delete", NamespaceOf(member));
        }

        if (CanCut)
        {
            Tool.TryRun("ip", "link", "delete", _bridge);
        }
    }

    private static string NameOf(int member) => $"m{member + 1}";

    /// <summary>Also the name of the link to that namespace.</summary>
    private string NamespaceOf(int member) => $"{_bridge}-{member + 1}";

    private void Build(int count, bool wantsCuts, string scheme)
    {
        CanCut = wantsCuts && OperatingSystem.IsLinux() && Environment.UserName == "root"
            && Tool.TryRun("ip", "link", "add", _bridge, "type", "bridge");
        int[] all = [.. Enumerable.Range(0, count)];
        IPEndPoint[] ports = CanCut ? [.. all.SelectMany(PortsOf)] : MemberPlan.FreePorts(2 * count);
        string cluster =
            string.Join(',', all.Select(member => $"{NameOf(member)}={scheme}://{ports[(2 * member) + 1]}"));
        Members =
        [
            .. all.Select(member => new MemberPlan(NameOf(member), ports[2 * member], ports[(2 * member) + 1], cluster)
            {
                PeerScheme = scheme,
            }),
        ];
        if (CanCut)
        {
            Tool.Run("ip", "address", "add", $"{_prefix}1/24", "dev", _bridge);
            Tool.Run("ip", "link", "set", _bridge, "up");
            Array.ForEach(all, CreateNamespace);
        }
    }

    private IPEndPoint[] PortsOf(int member)
    {
        var address = IPAddress.Parse($"{_prefix}{member + 11}");
        return [new(address, ClientPort), new(address, PeerPort)];
    }

    private void CountCut(int from, int to, int change)
    {
        lock (_cuts)
        {
            int count = _cuts[(from, to)] = _cuts.GetValueOrDefault((from, to)) + change;
            string[] entry = [$"{Members[to].Client.Address}", "dev", "eth0"];
            string[] words =
                count > 0 ? ["replace", .. entry, "lladdr", BlackholeMac, "nud", "permanent"] : ["delete", .. entry];
            Tool.Run("ip", ["-n", NamespaceOf(from), "neighbour", .. words]);
        }
    }

    private void CreateNamespace(int member)
    {
        string ns = NamespaceOf(member);
        Tool.Run("ip", "netns", "add", ns);
        Tool.Run("ip", "link", "add", ns, "type", "veth", "peer", "name", "eth0", "netns", ns);
        Tool.Run("ip", "link", "set", ns, "master", _bridge, "up");
        Tool.Run("ip", "-n", ns, "address", "add", $"{Members[member].Client.Address}/24", "dev", "eth0");
        // Keep the MAC address, as a real network card does, so that peers reach it again at once.
        Tool.Run("ip", "-n", ns, "link", "set", "eth0", "address", $"02:00:00:00:01:{member:x2}", "up");
        Tool.Run("ip", "-n", ns, "link", "set", "lo", "up");
    }
}
