using Keelson.Client.Caches;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.DaemonSets;

/// <summary>
/// Reports when a node is added, is deleted, or changes its labels or taints. Its status concerns no DaemonSet.
/// </summary>
/// <param name="changed">Gets the node before and after; null where it does not exist.</param>
internal sealed class NodeChanges(Action<Node?, Node?> changed) : IObjectHandler<Node>
{
    public void Added(Node value) => changed(null, value);

    public void Updated(Node before, Node after)
    {
        Dictionary<string, string> labels = before.Metadata.Labels ?? [];
        Dictionary<string, string> others = after.Metadata.Labels ?? [];
        if (!before.Spec.DeepEquals(after.Spec) || labels.Count != others.Count || labels.Except(others).Any())
        {
            changed(before, after);
        }
    }

    public void Deleted(Node last) => changed(last, null);
}
