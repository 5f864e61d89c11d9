using Keelson.Objects;

namespace Keelson.Hosting.Status;

/// <summary>Finds nodes that have left the cluster's pod network, because they have another plugin's file.</summary>
internal static class PluginDiagnosis
{
    public static IEnumerable<Finding> Of(IEnumerable<NodeFacts> nodes)
    {
        ILookup<bool, NodeFacts> byOwn = nodes.Where(static node => node is { Error: null, NetworkPlugin: not "" })
            .ToLookup(static node => node.NetworkPlugin == WellKnown.OwnNetworkPlugin);
        if (byOwn.Count > 1)
        {
            yield return Finding.Error(
                "network",
                $"pods on {Finding.List(byOwn[false].Select(static node => $"{node.Name} ({node.NetworkPlugin})"))} "
                    + "get another network plugin than those on "
                    + $"{Finding.List(byOwn[true].Select(static node => node.Name))}, and may not be reachable",
                "install that plugin on every node, or remove its file from /etc/cni/net.d and delete those pods");
        }
    }
}
