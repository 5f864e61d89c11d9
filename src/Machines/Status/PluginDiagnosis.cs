using Keelson.Objects;

namespace Keelson.Machines.Status;

/// <summary>Finds network plugins that only some nodes have.</summary>
internal static class PluginDiagnosis
{
    public static IEnumerable<Finding> Of(IReadOnlyList<NodeFacts> nodes)
    {
        ILookup<string, string> byUnused = nodes.Where(static node => node.NetworkPlugin == WellKnown.OwnNetworkPlugin)
            .ToLookup(static node => node.UnusedNetworkPlugin, static node => node.Name);
        string lacking = byUnused.Contains("") ? $" ({Finding.List(byUnused[""])} must get it, or leave)" : "";
        foreach (IGrouping<string, string> same in byUnused.Where(static same => same.Key.Length > 0))
        {
            yield return Finding.Warn(
                "network",
                $"the network plugin {same.Key} is installed on {Finding.List(same)}, but is not used",
                $"remove its file from /etc/cni/net.d there. Or install it on every node{lacking}; it then takes over");
        }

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
