using Keelson.Machines.Status;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Machines.Installation;

/// <summary>The data that a cluster can no longer reach once a node has left.</summary>
/// <param name="Bound">A line for each claim that is bound to a volume which no other node can use.</param>
/// <param name="Released">A line for each deleted claim whose data the node still keeps.</param>
internal sealed record StrandedVolumes(string Node, IReadOnlyList<string> Bound, IReadOnlyList<string> Released)
{
    public const string Flag = "--abandon-volumes";

    /// <summary>Why the node should not leave; null if no claim needs it.</summary>
    public string? Refusal => Bound.Count == 0 ? null
        : $"only {Node} can reach the data of {Finding.Count(Bound.Count, "claim")}, whose pods cannot run on "
            + $"another node:{Lines(Bound)}{DescribeReleased()}\n"
            + "Nothing was changed. Copy the data that you need, delete the claims, and repeat this command. If "
            + $"{Node} is lost or will join again, add {Flag}, which deletes no data";

    /// <summary>What the node takes with it; empty if there is nothing.</summary>
    public string Notice => Bound.Count == 0 ? DescribeReleased().TrimStart()
        : $"The data of these claims stays on {Node}:{Lines(Bound)}\n"
            + $"Their pods stay Pending until that machine joins again as {Node}. To start a pod with an empty volume "
            + $"instead, delete its claim and the pod, and create them again.{DescribeReleased()}";

    /// <param name="nodes">All nodes of the cluster.</param>
    public static StrandedVolumes Of(
        Node node,
        IReadOnlyList<Node> nodes,
        IReadOnlyList<PersistentVolume> volumes,
        IEnumerable<PersistentVolumeClaim> claims)
    {
        ILookup<string, PersistentVolumeClaim> byUid = claims.ToLookup(static claim => claim.Metadata.Uid);
        ILookup<bool, string> byBinding = volumes
            .Where(volume => volume.Spec.ClaimRef is { Uid.Length: > 0 } named
                && !byUid[named.Uid].Any(IsEphemeral) && IsOnlyOn(volume, node, nodes))
            .ToLookup(volume => byUid.Contains(volume.Spec.ClaimRef!.Uid), Describe);
        string folder = node.Metadata.Annotations?.GetValueOrDefault(NodeDirectories.RootAnnotation) ?? "node/volumes";
        // A node still lists a directory for some seconds after it has become a volume again.
        IEnumerable<string> kept = ReleasedVolume.ListedBy(node)
            .ExceptBy(volumes.Select(static volume => volume.Metadata.Name), static each => each.Name)
            .Select(each => $"{each.Namespace}/{each.Claim} in {folder}/.released/{each.Name}/data");
        return new StrandedVolumes(
            node.Metadata.Name,
            [.. byBinding[true].Order(StringComparer.Ordinal)],
            [.. byBinding[false].Concat(kept).Order(StringComparer.Ordinal)]);
    }

    /// <summary>The claim of an ephemeral volume goes with its pod, and the next pod gets a new one.</summary>
    private static bool IsEphemeral(PersistentVolumeClaim claim) =>
        claim.Metadata.OwnerReferences?.Exists(static owner => owner is { Kind: "Pod", Controller: true }) == true;

    private static bool IsOnlyOn(PersistentVolume volume, Node node, IReadOnlyList<Node> nodes)
    {
        NodeTerm[] terms =
            [.. volume.Spec.NodeAffinity?.Required?.NodeSelectorTerms?.Select(static term => new NodeTerm(term)) ?? []];
        bool Reaches(Node each) => Array.Exists(terms, term => term.Matches(each));
        return Reaches(node) && !nodes.Any(other => other.Metadata.Name != node.Metadata.Name && Reaches(other));
    }

    private static string Describe(PersistentVolume volume) =>
        $"{volume.Spec.ClaimRef!.Namespace}/{volume.Spec.ClaimRef.Name} in "
        + (volume.Spec.Local?.Path ?? volume.Spec.HostPath?.Path ?? $"the volume {volume.Metadata.Name}");

    private static string Lines(IEnumerable<string> lines) =>
        string.Concat(lines.Select(static line => $"\n  {Finding.Printable(line)}"));

    private string DescribeReleased() => Released.Count == 0 ? ""
        : $"\n{Node} keeps the data of these deleted claims, which cannot come back without it:{Lines(Released)}";
}
