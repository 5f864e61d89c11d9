using System.Net;
using Keelson.Base.Codec;

namespace Keelson.Hosting.Flags;

/// <summary>The addresses that a cluster takes for its pods and Services on every machine.</summary>
internal static class ClusterRanges
{
    /// <summary>What the manifests of most network plugins expect.</summary>
    public const string DefaultPods = "10.244.0.0/16";

    public const string DefaultServices = "10.96.0.0/16";

    /// <summary>Skips what is no network.</summary>
    public static IPNetwork[] Parse(string list) =>
    [
        .. list.Split(',', StringSplitOptions.TrimEntries).SelectMany(static text =>
            IPText.TryParseNetwork(IPText.Expand(text), out IPNetwork range) ? [range] : (IPNetwork[])[]),
    ];

    /// <summary>Null unless each item is a network, and no two have the same IP family.</summary>
    public static IPNetwork[]? ParseOnePerFamily(string list)
    {
        IPNetwork[] networks = [.. Parse(list).DistinctBy(static network => network.BaseAddress.AddressFamily)];
        return networks.Length == list.Split(',').Length ? networks : null;
    }
}
