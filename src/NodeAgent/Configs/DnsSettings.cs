using System.Net;
using Keelson.Base.Codec;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Configs;

/// <summary>A pod's DNS configuration (kubernetes, pkg/kubelet/network/dns/dns.go: GetPodDNS).</summary>
internal static class DnsSettings
{
    // The C library reads at most this many servers from resolv.conf.
    private const int ServersMax = 3;
    private const int SearchesMax = 32;
    private const int SearchLineMax = 2048;

    /// <param name="settings">With the cluster's DNS service.</param>
    /// <param name="node">How the node itself looks names up.</param>
    public static DnsConfig Of(Pod pod, NodeSettings settings, DnsConfig node)
    {
        // The runtime writes these words into resolv.conf as they are, and the API checks no options.
        static string[] Checked(IEnumerable<string> words) => [.. words.Select(static word => LineText.Of(word).Text)];
        DnsConfig given = Limit(Wanted(pod, settings, node));
        return new DnsConfig(Checked(given.Servers), Checked(given.Searches), Checked(given.Options));
    }

    /// <summary>Null if the node gives its pods no name server of the cluster.</summary>
    public static ClusterNames? NamesOf(NodeSettings settings) =>
        settings.ClusterDns is [var first, ..] && IPText.TryParse(first, out IPAddress? server)
            ? new(settings.ClusterDomain, server)
            : null;

    /// <summary>Reasons and messages of events about what the pod does not get.</summary>
    public static IEnumerable<(string Reason, string Message)> WarningsOf(
        Pod pod, NodeSettings settings, DnsConfig node)
    {
        if (UsesClusterDns(pod.Spec) && settings.ClusterDns.Count == 0)
        {
            yield return ("MissingClusterDNS", $"pod: \"{PodIdentity.Of(pod)}\". kubelet does not have ClusterDNS IP "
                + "configured and cannot create Pod using \"ClusterFirst\" policy. "
                + "Falling back to \"Default\" policy.");
        }

        DnsConfig wanted = Wanted(pod, settings, node);
        DnsConfig given = Limit(wanted);
        if (given.Servers.Count < wanted.Servers.Count)
        {
            yield return ("DNSConfigForming", "Nameserver limits were exceeded, some nameservers have been omitted, "
                + $"the applied nameserver line is: {string.Join(' ', given.Servers)}");
        }

        if (given.Searches.Count < wanted.Searches.Count)
        {
            yield return ("DNSConfigForming", "Search Line limits were exceeded, some search paths have been omitted, "
                + $"the applied search line is: {string.Join(' ', given.Searches)}");
        }
    }

    /// <summary>Reads the lines of a resolv.conf. Of several search lines the last one counts.</summary>
    public static DnsConfig Parse(IEnumerable<string> lines)
    {
        ILookup<string, string[]> all = lines
            .Select(static line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
            .Where(static words => words.Length > 1)
            .ToLookup(static words => words[0], static words => words[1..]);
        return new DnsConfig(
            [.. all["nameserver"].Select(static words => words[0])],
            [.. all["search"].LastOrDefault([]).Select(static domain => domain.TrimEnd('.')).Except([""])],
            [.. all["options"].SelectMany(static words => words)]);
    }

    public static bool UsesClusterDns(PodSpec spec) =>
        spec.DnsPolicy == "ClusterFirstWithHostNet" || (spec.DnsPolicy == "ClusterFirst" && !spec.HostNetwork);

    private static DnsConfig Wanted(Pod pod, NodeSettings settings, DnsConfig node)
    {
        string domain = settings.ClusterDomain;
        DnsConfig common = pod.Spec.DnsPolicy == "None" ? new DnsConfig([], [], [])
            : !UsesClusterDns(pod.Spec) || settings.ClusterDns.Count == 0 ? node
            : new DnsConfig(
                settings.ClusterDns,
                [$"{pod.Metadata.Namespace}.svc.{domain}", $"svc.{domain}", domain, .. node.Searches],
                ["ndots:5"]);
        return Merge(common, pod.Spec.DnsConfig ?? new());
    }

    private static DnsConfig Limit(DnsConfig wanted)
    {
        List<string> searches = [.. wanted.Searches.Take(SearchesMax)];
        while (string.Join(' ', searches).Length > SearchLineMax)
        {
            searches.RemoveAt(searches.Count - 1);
        }

        return wanted with { Servers = [.. wanted.Servers.Take(ServersMax)], Searches = searches };
    }

    private static DnsConfig Merge(DnsConfig common, PodDNSConfig own)
    {
        string[] options =
        [
            .. (own.Options ?? []).Select(static option =>
                option.Value is { Length: > 0 } value ? $"{option.Name}:{value}" : option.Name),
        ];
        IEnumerable<string> kept = common.Options
            .Where(option => !options.Any(other => other.Split(':')[0] == option.Split(':')[0]));
        return new DnsConfig(
            [.. common.Servers.Concat(own.Nameservers ?? []).Distinct()],
            [.. common.Searches.Concat(own.Searches ?? []).Distinct()],
            [.. kept, .. options]);
    }
}
