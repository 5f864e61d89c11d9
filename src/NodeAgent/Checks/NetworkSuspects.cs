using System.Net;
using System.Net.Sockets;
using Keelson.Network.Firewalls;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Checks;

/// <summary>After a check of the network has failed, lists what on this machine is in the way of pods.</summary>
internal sealed class NetworkSuspects(AgentContext agent, CancellationToken cancellation)
{
    /// <summary>A firewall with more has them for other reasons, and is only named.</summary>
    private const int QuotedRulesMax = 3;

    private const string TrackedMax = "netfilter/nf_conntrack_max";

    private readonly Tool _nft = new("nft", agent.Time) { Timeout = CheckPages.Patience / 3 };

    /// <param name="pods">The addresses in the pod network that the check has used, here and on other nodes.</param>
    public async Task<CheckResult[]> FindAsync(IReadOnlyList<IPAddress> pods)
    {
        List<CheckResult> found = [.. FindDnsService()];
        try
        {
            found.AddRange(FindInKernel(pods));
            found.AddRange(await FindInFirewallAsync());
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The failed check is reported anyway, with general advice.
        }

        return [.. found];
    }

    private static CheckResult Suspect(string kind, string target) => new(kind, CheckOutcome.Failed, target, "");

    /// <summary>The kernel drops new connections then. The count is seldom exactly at its limit.</summary>
    private static bool IsTrackingFull() =>
        long.TryParse(NetworkSysctls.Read("netfilter/nf_conntrack_count"), out long count)
        && long.TryParse(NetworkSysctls.Read(TrackedMax), out long limit) && limit > 0 && count >= limit * 0.95;

    private static CheckResult[] FindInKernel(IReadOnlyList<IPAddress> pods)
    {
        using var kernel = new KernelNetwork();
        (List<LinkAddress> addresses, List<Link> links) = (kernel.Addresses.List(), kernel.Links.List());
        HashSet<int> addressed =
        [
            .. from each in addresses
               where each.Address.AddressFamily == AddressFamily.InterNetwork && !IPAddress.IsLoopback(each.Address)
               select each.Link,
        ];
        bool hasIPv4 = pods.Any(static address => address.AddressFamily == AddressFamily.InterNetwork);
        return
        [
            .. from link in links
               where hasIPv4 && link.IsUp && addressed.Contains(link.Index)
               let setting = $"ipv4/conf/{link.Name}/forwarding"
               where NetworkSysctls.Read(setting) == "0"
               select Suspect(CheckKinds.Forwarding, $"net/{setting}"),
            .. from table in pods.Select(kernel.Routes.FindOtherTable).OfType<int>().Distinct()
               select Suspect(CheckKinds.RoutingTable, $"{table}"),
            .. from each in OthersRoutes.Taking(pods, kernel.Routes.List(), links)
               select Suspect(CheckKinds.Overlap, each.Link) with { Detail = $"{each.Route.Destination}" },
            .. IsTrackingFull() ? [Suspect(CheckKinds.Tracking, TrackedMax)] : (CheckResult[])[],
        ];
    }

    /// <summary>Its rules take the queries before the node's own name server can.</summary>
    private IEnumerable<CheckResult> FindDnsService() =>
        from service in agent.Services?.List() ?? []
        where agent.Settings.ClusterDns.Contains(service.Spec.ClusterIP)
        select Suspect(CheckKinds.DnsService, $"{service.Metadata.Namespace}/{service.Metadata.Name}");

    private async Task<CheckResult[]> FindInFirewallAsync()
    {
        List<(string Table, string Rule)> drops = [];
        foreach (string table in NftDrops.ListOthersTables(await _nft.RunAsync(["list", "tables"], cancellation)))
        {
            string listing = await _nft.RunAsync(["--terse", "--stateless", $"list {table}"], cancellation);
            drops.AddRange(NftDrops.ListRules(listing).Select(rule => (table, rule)));
        }

        return drops.Count <= QuotedRulesMax
            ? [.. drops.Select(static each => Suspect(CheckKinds.Firewall, each.Table) with { Detail = each.Rule })]
            : [.. drops.Select(static each => Suspect(CheckKinds.Firewall, each.Table)).Distinct()];
    }
}
