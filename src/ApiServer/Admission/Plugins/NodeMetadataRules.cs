using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// Which metadata a node may set on itself. With certain labels and taints it could attract pods, and so get their
/// secrets (kubernetes, plugin/pkg/admission/noderestriction/admission.go: admitNode).
/// </summary>
internal static class NodeMetadataRules
{
    private const string Reserved = "node-restriction.kubernetes.io";

    /// <summary>kubernetes, staging/src/k8s.io/kubelet/pkg/apis/well_known_labels.go.</summary>
    private static readonly string[] KubeletLabels =
    [
        WellKnown.HostnameLabel, WellKnown.ZoneLabel, WellKnown.RegionLabel,
        WellKnown.BetaZoneLabel, WellKnown.BetaRegionLabel,
        "beta.kubernetes.io/instance-type", "node.kubernetes.io/instance-type",
        WellKnown.OSLabel, WellKnown.ArchLabel, WellKnown.BetaOSLabel, WellKnown.BetaArchLabel,
    ];

    private static readonly string[] KubeletLabelNamespaces = ["kubelet.kubernetes.io", "node.kubernetes.io"];

    /// <summary>Whether the write gives the node its pod ranges.</summary>
    public static bool ChoosesRanges(Node value, Node? before) => value.Spec.PodCIDR != (before?.Spec.PodCIDR ?? "")
        || !(value.Spec.PodCIDRs ?? []).SequenceEqual(before?.Spec.PodCIDRs ?? []);

    /// <summary>Null if the node may write the object.</summary>
    public static string? Validate(string node, Node value, Node? before)
    {
        if (value.Metadata.Name != node)
        {
            return $"node \"{node}\" is not allowed to modify node \"{value.Metadata.Name}\"";
        }

        string[] labels = [.. FindForbidden(value.Metadata.Labels ?? [], before?.Metadata.Labels ?? [])];
        return before is null
            ? value.Spec.ConfigSource is not null
                ? $"node \"{node}\" is not allowed to create pods with a non-nil configSource"
            : labels.Length > 0
                ? $"node \"{node}\" is not allowed to set the following labels: {string.Join(", ", labels)}"
            : null
            : ValidateChange(node, value, before)
                ?? (labels.Length > 0 ? $"is not allowed to modify labels: {string.Join(", ", labels)}" : null);
    }

    private static string? ValidateChange(string node, Node value, Node before)
    {
        Node source = new() { Spec = { ConfigSource = value.Spec.ConfigSource } };
        Node taints = new() { Spec = { Taints = value.Spec.Taints is { Count: > 0 } some ? some : null } };
        Node owners = new() { Metadata = { OwnerReferences = value.Metadata.OwnerReferences } };
        return value.Spec.ConfigSource is not null
            && !source.DeepEquals(new Node { Spec = { ConfigSource = before.Spec.ConfigSource } })
                ? $"node \"{node}\" is not allowed to update configSource to a new non-nil configSource"
            : !taints.DeepEquals(new Node { Spec = { Taints = before.Spec.Taints is { Count: > 0 } old ? old : null } })
                ? $"node \"{node}\" is not allowed to modify taints"
            : !owners.DeepEquals(new Node { Metadata = { OwnerReferences = before.Metadata.OwnerReferences } })
                ? $"node \"{node}\" is not allowed to modify ownerReferences"
            : null;
    }

    private static IEnumerable<string> FindForbidden(
        Dictionary<string, string> labels, Dictionary<string, string> before) =>
        labels.Keys.Union(before.Keys)
            .Where(name => labels.GetValueOrDefault(name) != before.GetValueOrDefault(name)
                || labels.ContainsKey(name) != before.ContainsKey(name))
            .Where(IsForbidden).Order(StringComparer.Ordinal);

    internal static bool IsForbidden(string label)
    {
        string ns = label.Split('/', 2) is [var prefix, _] ? prefix : "";
        return IsIn(ns, Reserved)
            || ((IsIn(ns, "kubernetes.io") || IsIn(ns, "k8s.io"))
                && !KubeletLabels.Contains(label) && !Array.Exists(KubeletLabelNamespaces, own => IsIn(ns, own)));
    }

    private static bool IsIn(string ns, string parent) =>
        ns == parent || ns.EndsWith("." + parent, StringComparison.Ordinal);
}
