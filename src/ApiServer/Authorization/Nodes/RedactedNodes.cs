using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Authorization.Nodes;

/// <summary>
/// What the network of every release needs to know of nodes. A status report changes none of it, so it need not be sent
/// to all other nodes.
/// </summary>
internal static class RedactedNodes
{
    /// <summary>A node writes its own annotations, and every other node gets these.</summary>
    private const int AnnotationLengthMax = 256;

    private static readonly string[] Shown =
    [
        WellKnown.WireGuardKeysAnnotation, WellKnown.WireGuardRotationAnnotation, WellKnown.ClusterRangesAnnotation,
        WellKnown.NetworkPluginAnnotation, WellKnown.UnusedNetworkPluginAnnotation,
    ];

    /// <summary>Each joining node lists all others, so there is room for those of the largest cluster.</summary>
    private static readonly RedactionCache Recent = new(10_000, static node => (Redact((Node)node), ""));

    public static StoredObject Of(StoredObject node) => node with { Value = Recent.Of(node).Value };

    private static Dictionary<string, string>? AnnotationsOf(Node node) => node.Metadata.Annotations
        ?.Where(static each => Shown.Contains(each.Key) && each.Value.Length <= AnnotationLengthMax)
        .ToDictionary() is { Count: > 0 } kept ? kept : null;

    private static Node Redact(Node node) => new()
    {
        Metadata =
        {
            Name = node.Metadata.Name,
            Uid = node.Metadata.Uid,
            Labels = node.Metadata.Labels,
            Annotations = AnnotationsOf(node),
            CreationTimestamp = node.Metadata.CreationTimestamp,
            DeletionTimestamp = node.Metadata.DeletionTimestamp,
        },
        Spec =
        {
            PodCIDR = node.Spec.PodCIDR,
            PodCIDRs = node.Spec.PodCIDRs,
            Unschedulable = node.Spec.Unschedulable,

            // Taints that follow from conditions change often.
            Taints = node.Spec.Taints?.FindAll(
                static taint => !taint.Key.StartsWith("node.kubernetes.io/", StringComparison.Ordinal)),
        },
        Status =
        {
            Addresses = node.Status.Addresses,
            Conditions = node.Status.Conditions?.FindAll(static condition => condition.Type == "Ready")
                .ConvertAll(static ready => new NodeCondition { Type = ready.Type, Status = ready.Status }),
        },
    };
}
