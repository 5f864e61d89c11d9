using System.CommandLine;
using System.CommandLine.Parsing;
using Keelson.Cli.Tools;

namespace Keelson.Cli.Machines;

/// <summary>The flags of the first master that count for the whole cluster. Who joins gets them.</summary>
internal static class SharedFlags
{
    /// <summary>Their values are paths, and the files go with them.</summary>
    public static readonly string[] OfFiles = ["--etcd-cafile", "--etcd-certfile", "--etcd-keyfile"];

    private static readonly string[] OfNodes =
        ["--cluster-domain", "--cluster-dns", "--dns", "--pod-network", "--network-policy", "--service-proxy"];

    private static readonly string[] OfMasters =
    [
        .. OfNodes, .. OfFiles, RemoteStoreFlags.EndpointsOfUp, "--api-port", "--peer-port",
        "--service-cluster-ip-range", "--service-node-port-range", "--cluster-cidr", "--load-balancer-range",
        "--disable-controllers", "--disable-scheduler", "--disable-provisioner",
        "--horizontal-pod-autoscaler-sync-period", "--horizontal-pod-autoscaler-downscale-stabilization",
        "--horizontal-pod-autoscaler-tolerance", "--tls-san", "--kubelet-insecure-tls",
        // The keys do not go with the path, into the store or a backup. A master that lacks them does not start,
        // instead of writing in clear.
        EncryptionFlags.FileFlag, EncryptionFlags.ReloadFlag,
    ];

    /// <summary>Those that were given, as NAME=VALUE.</summary>
    public static IReadOnlyList<string> Read(ParseResult flags) =>
    [
        .. from given in flags.CommandResult.Children.OfType<OptionResult>()
           let name = given.Option.Name
           where !given.Implicit && OfMasters.Contains(name)
           let value = given.Tokens.Count == 0 ? "true"
               : given.Option is Option<string[]> ? string.Join(',', given.Tokens.Select(static one => one.Value))
               : given.Tokens[^1].Value
           where value.Length > 0
           let isPath = OfFiles.Contains(name) || name == EncryptionFlags.FileFlag
           select $"{name}={(isPath ? Path.GetFullPath(value) : value)}",
    ];

    /// <summary>Nodes take no other flags from their cluster, whatever it sends.</summary>
    public static IReadOnlyList<string> ForNodes(IEnumerable<string> flags) =>
        [.. flags.Where(static flag => OfNodes.Contains(NameOf(flag)))];

    /// <summary>The user's words, and those of the defaults that the user did not give.</summary>
    public static string[] Merge(IEnumerable<string> defaults, IReadOnlyList<string> given) =>
        [.. defaults.Where(flag => !given.Any(word => NameOf(word) == NameOf(flag))), .. given];

    /// <summary>The value of a flag among the words of a command line; null if it is not there.</summary>
    public static string? Find(IReadOnlyList<string> words, string name) =>
        words.Select((word, index) => word == name ? words.ElementAtOrDefault(index + 1)
            : NameOf(word) == name ? word[(name.Length + 1)..]
            : null).LastOrDefault(static value => value is not null);

    public static string NameOf(string flag) => flag.Split('=', 2)[0];
}
