using Keelson.Network;
using Keelson.Network.Firewalls;
using Keelson.Network.Rules;
using Keelson.Network.Services;
using Keelson.NodeAgent.Files;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>Keeps the <see cref="FirewallOpening"/>s in each firewall of the machine that would deny them.</summary>
internal sealed class HostFirewall(Func<Node?> ownNode, TimeProvider time, ILogger logger)
{
    /// <summary>Seconds to wait for iptables' lock; the next check tries again.</summary>
    private const string LockTimeout = "2";

    private readonly Tool _nft = new("nft", time);
    private readonly Firewalld _firewalld = new(ownNode, time);
    private HashSet<string> _failing = [];

    /// <summary>The chains of all tables without their rules, which is cheap however many services there are.</summary>
    /// <exception cref="IOException">nft failed.</exception>
    public Task<string> ListChainsAsync(CancellationToken cancellation) =>
        _nft.RunAsync(["list", "chains"], cancellation);

    /// <summary>A firewall that refuses is logged, and the others are still written.</summary>
    /// <param name="chains">From <see cref="ListChainsAsync"/>.</param>
    /// <param name="open">The node in each family that is to be open; the rules of others are removed.</param>
    public async Task SetAsync(string chains, IReadOnlyList<ProxyNode> open, CancellationToken cancellation)
    {
        HashSet<string> failing = [];
        foreach ((string name, Func<Task> write) in FindAll(chains, open, cancellation))
        {
            try
            {
                await write();
            }
            catch (IOException exception)
            {
                if (failing.Add(name) && !_failing.Contains(name))
                {
                    logger.FirewallNotOpened(name, exception.Message);
                }
            }
        }

        foreach (string name in _failing.Except(failing))
        {
            logger.Recovered(nameof(ServiceLogMessages.FirewallNotOpened), name);
        }

        _failing = failing;
    }

    /// <summary>Asking iptables-legacy itself would load its modules and create the table.</summary>
    private static bool HasLegacyTable(IPFamily family) => $"/proc/net/{family.Keyword}_tables_names" is var path
        && File.Exists(path) && File.ReadLines(path).Contains("filter");

    private static async Task WriteAsync(Tool iptables, FirewallOpening[] openings, CancellationToken cancellation)
    {
        string listing = await iptables.RunAsync(["--wait", LockTimeout, "-S"], cancellation);
        foreach (string command in IptablesFirewall.CommandsFor(listing, openings))
        {
            await iptables.RunAsync(["--wait", LockTimeout, .. command.Split(' ')], cancellation);
        }
    }

    private async Task WriteAsync(NftFirewall table, FirewallOpening[] openings, CancellationToken cancellation)
    {
        string listing =
            await _nft.RunAsync(["--terse", "--handle", "list", "table", table.Family, table.Name], cancellation);
        if (FirewalldPlan.AppliesTo(listing))
        {
            var plan = new FirewalldPlan(listing) { HasWireGuard = openings.Any(static each => each.IsForWireGuard) };
            await _firewalld.SetAsync(plan, isOpen: openings.Length > 0, cancellation);
        }
        else if (string.Join(';', table.CommandsFor(listing, openings)) is { Length: > 0 } transaction)
        {
            await _nft.RunAsync([transaction], cancellation);
        }
    }

    private IEnumerable<(string Name, Func<Task> Write)> FindAll(
        string chains, IReadOnlyList<ProxyNode> open, CancellationToken cancellation)
    {
        FirewallOpening[] OpeningsOf(Func<IPFamily, bool> filters) =>
            [.. open.Where(node => filters(node.Family)).SelectMany(FirewallOpening.Of)];
        foreach (NftFirewall table in NftFirewall.FindAll(chains))
        {
            yield return ($"table {table.Family} {table.Name}", () =>
                table.IsOfIptables && Iptables(table.Family, "nft") is var tool && tool.Find() is not null
                    ? WriteAsync(tool, OpeningsOf(table.Filters), cancellation)
                    : WriteAsync(table, OpeningsOf(table.Filters), cancellation));
        }

        foreach (IPFamily family in Enum.GetValues<IPFamily>().Where(HasLegacyTable))
        {
            yield return ($"{family.Keyword}tables-legacy", () =>
                WriteAsync(
                    Iptables(family.Keyword, "legacy"), OpeningsOf(candidate => candidate == family), cancellation));
        }
    }

    /// <summary>A machine with one backend may have it only under the plain name.</summary>
    private Tool Iptables(string family, string backend) =>
        new Tool($"{family}tables-{backend}", time) is var exact && exact.Find() is not null
            ? exact
            : new Tool($"{family}tables", time);
}
