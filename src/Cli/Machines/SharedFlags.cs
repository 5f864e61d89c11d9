using System.CommandLine;
using System.CommandLine.Parsing;
using Keelson.Cli.Tools;

namespace Keelson.Cli.Machines;

/// <summary>The first master's flags that apply to the whole cluster. Joining machines inherit them.</summary>
internal static class SharedFlags
{
    private const string AuditLog = "--audit-log-path";

    /// <summary>Their values are paths, and the files go with them.</summary>
    public static readonly string[] OfFiles = ["--etcd-cafile", "--etcd-certfile", "--etcd-keyfile"];

    /// <summary>The flags that say how an API server treats requests.</summary>
    public static readonly string[] OfRequests =
    [
        .. RuleFlags.All, AuditLog, "--audit-log-maxsize", "--audit-log-maxage", "--audit-log-maxbackup",
        "--audit-log-compress", "--audit-webhook-batch-max-wait",
        "--max-requests-inflight", "--max-mutating-requests-inflight", "--enable-priority-and-fairness",
    ];

    private static readonly string[] OfNodes =
        ["--cluster-domain", "--cluster-dns", "--dns", "--pod-network", "--network-policy", "--service-proxy"];

    private static readonly string[] OfMasters =
    [
        .. OfNodes, .. OfFiles, RemoteStoreFlags.EndpointsOfUp, "--api-port", "--peer-port",
        "--service-cluster-ip-range", "--service-node-port-range", "--cluster-cidr", "--load-balancer-range",
        "--disable-controllers", "--disable-scheduler", "--disable-provisioner",
        "--horizontal-pod-autoscaler-sync-period", "--horizontal-pod-autoscaler-downscale-stabilization",
        "--horizontal-pod-autoscaler-tolerance", "--tls-san", "--kubelet-insecure-tls",
        "--quota-backend-bytes", "--event-ttl", "--etcd-compaction-interval",
        .. OfRequests,
    ];

    /// <summary>The shared flags that were given, as NAME=VALUE; a repeated flag appears once for each value.</summary>
    public static IReadOnlyList<string> Read(ParseResult flags) =>
    [
        .. from given in flags.CommandResult.Children.OfType<OptionResult>()
           let name = given.Option.Name
           where !given.Implicit && OfMasters.Contains(name)
           from value in given.Tokens.Select(static one => one.Value).DefaultIfEmpty("true")
               .TakeLast(given.Option is Option<string[]> ? int.MaxValue : 1)
           where value.Length > 0
           let isPath = OfFiles.Contains(name) || RuleFlags.OfFiles.Contains(name) || (name == AuditLog && value != "-")
           select $"{name}={(isPath ? Path.GetFullPath(value) : value)}",
    ];

    /// <summary>Nodes take no other flags from their cluster, whatever it sends.</summary>
    public static IReadOnlyList<string> ForNodes(IEnumerable<string> flags) =>
        [.. flags.Where(static flag => OfNodes.Contains(NameOf(flag)))];

    /// <summary>The user's arguments, plus the defaults that the user did not override.</summary>
    public static string[] Merge(IEnumerable<string> defaults, IReadOnlyList<string> given) =>
        [.. defaults.Where(flag => !given.Any(word => NameOf(word) == NameOf(flag))), .. given];

    /// <summary>The value of a flag among the words of a command line; null if it is not there.</summary>
    public static string? Find(IReadOnlyList<string> words, string name) =>
        FindAll(words, name) is [.., var last] ? last : null;

    public static IReadOnlyList<string> FindAll(IReadOnlyList<string> words, string name) =>
    [
        .. words.Select((word, index) => word == name ? words.ElementAtOrDefault(index + 1)
            : NameOf(word) == name ? word[(name.Length + 1)..]
            : null).OfType<string>(),
    ];

    public static string NameOf(string flag) => flag.Split('=', 2)[0];
}
