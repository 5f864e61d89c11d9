using Keelson.Client.Caches;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.DaemonSets;

/// <summary>Tells when a node comes, goes, or changes its labels or taints. Its status concerns no DaemonSet.</summary>
internal sealed class NodeChanges(Action changed) : IObjectHandler<Node>
{
    public void Added(Node value) => changed();

    public void Updated(Node before, Node after)
    {
        Dictionary<string, string> labels = before.Metadata.Labels ?? [];
        Dictionary<string, string> others = after.Metadata.Labels ?? [];
        if (!before.Spec.DeepEquals(after.Spec) || labels.Count != others.Count || labels.Except(others).Any())
        {
            changed();
        }
    }

    public void Deleted(Node last) => changed();
}
