using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Keelson.Hosting.Local;
using Keelson.Hosting.Nodes;
using Keelson.Machines.Status;
using Keelson.NodeAgent.Network.WireGuard;

namespace Keelson.Machines.Installation;

/// <summary>Whether a machine can be a node or a master, and what to do if not.</summary>
internal static partial class PreflightRules
{
    private const int VxlanPort = 8472;

    private static readonly Version KernelMin = new(5, 13);
    private static readonly string[] Controllers = ["cpu", "memory", "pids"];

    public static Finding OfKernel(string release) =>
        Version.TryParse(MajorAndMinor().Match(release).Value, out Version? version) && version < KernelMin
            ? Finding.Error("kernel", $"Linux {release}; the network needs {KernelMin}", "install a newer kernel")
            : Finding.Ok("kernel", $"Linux {release}");

    public static Finding OfCgroups(bool isUnified, IEnumerable<string> controllers) =>
        Controllers.Except(controllers).ToArray() is [var first, ..] missing
            ? Finding.Error(
                "cgroups",
                $"the limits of pods need {string.Join(", ", missing)}",
                $"add cgroup_enable={first} to the kernel's command line and reboot; in a container, delegate it")
            : Finding.Ok("cgroups", isUnified ? "version 2" : "version 1");

    public static Finding OfPrograms(string[] needed, Predicate<string> isInstalled) =>
        Array.FindAll(needed, name => !isInstalled(name)) is [_, ..] missing
            ? Finding.Error(
                "programs", $"not installed: {string.Join(", ", missing)}", "install containerd, runc and nftables")
            : Finding.Ok("programs", string.Join(", ", needed));

    /// <param name="hasModule">False also in a container, which does not see what its kernel could load.</param>
    public static Finding OfWireGuard(bool hasModule, Predicate<string> isInstalled)
    {
        const string Topic = "wireguard";
        if (!isInstalled("wg"))
        {
            return Finding.Error(Topic, "not installed: wg", "install wireguard-tools");
        }

        return hasModule || isInstalled("wireguard-go")
            ? Finding.Ok(Topic, hasModule ? "the kernel has it" : "wireguard-go, unless the kernel has it")
            : Finding.Warn(Topic, "the kernel's module was not found", "load it, or install wireguard-go");
    }

    /// <summary>containerd copies the machine's file into each sandbox, and fails without it.</summary>
    public static IEnumerable<Finding> OfHostsFile(bool exists) => exists
        ? []
        : [Finding.Error("hosts", "no pod starts without /etc/hosts", "echo '127.0.0.1 localhost' >/etc/hosts")];

    public static IEnumerable<Finding> OfClock(DateTimeOffset now) =>
        UnsetClock.FindError(now) is { } error ? [Finding.Error("clock", error, UnsetClock.Advice)] : [];

    public static Finding OfPorts(IReadOnlyList<int> needed, IEnumerable<int> used) =>
        needed.Intersect(used).ToArray() is [var first, ..] taken
            ? Finding.Error(
                "ports",
                $"in use: {string.Join(", ", taken)}",
                $"stop the program that `ss -ltnp sport = {first}` shows, or set --api-port and --peer-port")
            : Finding.Ok("ports", string.Join(", ", needed));

    /// <summary>A wider route through a gateway, such as a VPN's, may have no machine in the range.</summary>
    public static Finding OfRanges(
        IReadOnlyList<IPNetwork> ranges, IEnumerable<(IPNetwork Network, string Link, bool IsLocal)> routes)
    {
        const string Advice = "give the first master another --cluster-cidr or --service-cluster-ip-range";
        return (from route in routes
                from range in ranges
                where route.Network.PrefixLength > 1
                    && (range.Contains(route.Network.BaseAddress) || route.Network.Contains(range.BaseAddress))
                let isFault = route.IsLocal || route.Network.PrefixLength >= range.PrefixLength
                let text = $"{range} overlaps {route.Network} on {route.Link}, whose machines would be cut off"
                orderby !isFault
                select isFault ? Finding.Error("addresses", text, Advice) : Finding.Warn("addresses", text, Advice))
            .FirstOrDefault() ?? Finding.Ok(
                "addresses", ranges.Count == 0 ? "no new ones" : $"free for the cluster: {string.Join(", ", ranges)}");
    }

    /// <summary>The node opens a firewall for its pods, but which machines may connect is the owner's choice.</summary>
    /// <param name="ruleset">The output of <c>nft list ruleset</c>.</param>
    public static Finding OfFirewall(
        string ruleset, IReadOnlyList<int> ports, bool runsPods = true, bool hasWireGuard = false)
    {
        int tunnel = hasWireGuard ? PeerReport.Port : VxlanPort;
        HashSet<string> named = [.. Number().Matches(ruleset).Select(static match => match.Value)];
        string[] closed =
        [
            .. from port in runsPods ? ports.Append(tunnel) : ports
               // Masters reach a node's port through its tunnel.
               where port != KubeletEndpoint.DefaultPort
               where !named.Contains(port.ToString(CultureInfo.InvariantCulture))
               select $"{port}/{(port == tunnel ? "udp" : "tcp")}",
        ];
        string advice = ruleset.Contains("chain ufw", StringComparison.Ordinal)
                ? string.Join("; ", closed.Select(static port => $"ufw allow {port}"))
            : ruleset.Contains("table inet firewalld", StringComparison.Ordinal)
                ? $"firewall-cmd --permanent {string.Join(' ', closed.Select(static port => $"--add-port={port}"))}; "
                    + "firewall-cmd --reload"
            : "accept them from the other machines";
        return closed.Length == 0 || !Denial().IsMatch(ruleset)
            ? Finding.Ok("firewall", "nothing was found that blocks other machines")
            : Finding.Warn(
                "firewall", $"it denies by default, and has no rule for {string.Join(", ", closed)}", advice);
    }

    [GeneratedRegex(@"^\d+\.\d+")]
    private static partial Regex MajorAndMinor();

    [GeneratedRegex(@"\b\d+\b")]
    private static partial Regex Number();

    /// <summary>An input chain with the policy drop, or with a rule that denies everything.</summary>
    [GeneratedRegex(@"hook input .*(policy drop|\n(\t\t.*\n)*\t\t(counter packets \d+ bytes \d+ )?(drop|reject)\b)")]
    private static partial Regex Denial();
}
