using Keelson.Objects.Selection;

namespace Keelson.Scheduler.Volumes;

/// <summary>A volume, and the nodes from which it can be used.</summary>
internal sealed class VolumeReach(PersistentVolume volume)
{
    private readonly NodeTerm[]? _terms =
        volume.Spec.NodeAffinity?.Required?.NodeSelectorTerms?.Select(static term => new NodeTerm(term)).ToArray();

    /// <summary>The smallest first, and equals by name.</summary>
    public static Comparer<VolumeReach> BySize { get; } =
        Comparer<VolumeReach>.Create(static (left, right) => VolumePool.BySize.Compare(left.Volume, right.Volume));

    public PersistentVolume Volume => volume;

    /// <summary>The hostname label of the one node that can use a local volume; null for other volumes.</summary>
    public string? Host { get; } = volume.Spec.NodeAffinity?.Required?.NodeSelectorTerms
        is [{ MatchExpressions: [{ Key: WellKnown.HostnameLabel, Operator: "In", Values: [var host] }, ..] }]
        ? host
        : null;

    public bool HasSameNodes(VolumeReach other) => volume.Spec.NodeAffinity is { } affinity
        ? affinity.DeepEquals(other.Volume.Spec.NodeAffinity)
        : other.Volume.Spec.NodeAffinity is null;

    public bool Has(Node node)
    {
        foreach (NodeTerm term in _terms ?? [])
        {
            if (term.Matches(node))
            {
                return true;
            }
        }

        return _terms is null;
    }
}
