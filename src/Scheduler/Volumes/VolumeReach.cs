using Keelson.Objects.Selection;

namespace Keelson.Scheduler.Volumes;

/// <summary>A volume, and the nodes from which it can be used.</summary>
internal sealed class VolumeReach(PersistentVolume volume)
{
    private readonly NodeTerm[]? _terms =
        volume.Spec.NodeAffinity?.Required?.NodeSelectorTerms?.Select(static term => new NodeTerm(term)).ToArray();

    public PersistentVolume Volume => volume;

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
