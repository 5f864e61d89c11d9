using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Network.Routes;

/// <summary>The types of a node's CNI plugins, as its annotations record them. Each is empty for none.</summary>
/// <param name="Used">The plugin that connects its new pods.</param>
/// <param name="Unused">Another plugin that is installed on it, while the cluster still uses Keelson's.</param>
internal sealed record NodePlugins(string Used, string Unused = "")
{
    private bool UsesOwn => Used == WellKnown.OwnNetworkPlugin;

    public static NodePlugins Of(Node node) => new(
        node.Metadata.Annotations?.GetValueOrDefault(WellKnown.NetworkPluginAnnotation) ?? "",
        node.Metadata.Annotations?.GetValueOrDefault(WellKnown.UnusedNetworkPluginAnnotation) ?? "");

    /// <summary>False for all changes that cannot affect <see cref="KeepsOwn"/>.</summary>
    public static bool Differ(Node before, Node after) =>
        Of(before) != Of(after) || IsMaster(before) != IsMaster(after) || MayLackOther(before) != MayLackOther(after);

    /// <summary>Whether a node that has another plugin's configuration must go on using Keelson's plugin.</summary>
    /// <remarks>
    /// The masters' plugin is the cluster's, because their API servers judge pods' addresses by it. A master changes it
    /// only when every node has another plugin, so a file on a single machine changes nothing. If no master names a
    /// plugin, no API server relies on one, and all nodes decide as masters would.
    /// </remarks>
    public static bool KeepsOwn(string nodeName, IReadOnlyList<Node> nodes)
    {
        Node[] naming = [.. nodes.Where(static node => Of(node).Used.Length > 0)];
        Node[] deciding = naming.Any(IsMaster) ? Array.FindAll(naming, IsMaster) : naming;
        if (deciding.Length == 0 || !deciding.All(static node => Of(node).UsesOwn))
        {
            return false;
        }

        return !deciding.Any(node => node.Metadata.Name == nodeName)
            || nodes.Any(node => node.Metadata.Name != nodeName && MayLackOther(node));
    }

    /// <summary>Whether a master that lacks the other plugin's configuration must wait for it.</summary>
    /// <remarks>
    /// All nodes would follow it back to Keelson's plugin, so a file that is missing on one machine changes nothing.
    /// </remarks>
    public static bool AwaitsOther(string nodeName, IReadOnlyList<Node> nodes)
    {
        ILookup<bool, Node> isOwn = nodes.ToLookup(node => node.Metadata.Name == nodeName);
        return isOwn[true].Any(IsMaster)
            && !isOwn[false].Any(static node => IsMaster(node) && Of(node).UsesOwn)
            && isOwn[false].Any(static node => Of(node) is { Used: not "", UsesOwn: false });
    }

    /// <summary>A node of an earlier release names no plugin until it is upgraded. A kubelet never does.</summary>
    private static bool MayLackOther(Node node) => Of(node) switch
    {
        { Used: "" } => node.Status.NodeInfo.KubeletVersion.Contains("+keelson", StringComparison.Ordinal)
            && !RoutedNode.IsSimulated(node),
        var plugins => plugins is { UsesOwn: true, Unused: "" },
    };

    private static bool IsMaster(Node node) => node.Metadata.Labels?.ContainsKey(WellKnown.MasterLabel) == true;
}
