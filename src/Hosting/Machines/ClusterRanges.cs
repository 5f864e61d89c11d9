using System.Net;
using Keelson.Base.Codec;
using Keelson.Hosting.Flags;

namespace Keelson.Hosting.Machines;

/// <summary>The addresses that a cluster takes for its pods and Services on every machine.</summary>
internal static class ClusterRanges
{
    /// <summary>What the manifests of most network plugins expect.</summary>
    public const string DefaultPods = "10.244.0.0/16";

    public const string DefaultServices = "10.96.0.0/16";

    /// <param name="flags">Those of a master.</param>
    public static IPNetwork[] Of(IReadOnlyList<string> flags) => Parse(
        $"{FlagLine.Find(flags, "--cluster-cidr") ?? DefaultPods},"
        + (FlagLine.Find(flags, "--service-cluster-ip-range") ?? DefaultServices));

    /// <summary>Skips what is no network.</summary>
    public static IPNetwork[] Parse(string list) =>
    [
        .. list.Split(',', StringSplitOptions.TrimEntries).SelectMany(static text =>
            IPText.TryParseNetwork(IPText.Expand(text), out IPNetwork range) ? [range] : (IPNetwork[])[]),
    ];
}
