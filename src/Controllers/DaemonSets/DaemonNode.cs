using Keelson.Controllers.Pods;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.DaemonSets;

/// <summary>A node as a DaemonSet sees it (kubernetes, pkg/controller/daemon: NodeShouldRunDaemonPod).</summary>
/// <param name="IsWanted">The node should have a pod.</param>
/// <param name="MayKeep">
/// A pod that the node has may stay: a taint that only forbids scheduling drives none away.
/// </param>
/// <param name="Pods">The set's pods for it: bound ones first, then the oldest.</param>
internal sealed record DaemonNode(string Name, bool IsWanted, bool MayKeep, IReadOnlyList<Pod> Pods)
{
    /// <summary>The node's pods that are not being deleted.</summary>
    public IEnumerable<Pod> Staying => Pods.Where(static pod => pod.Metadata.DeletionTimestamp is null);

    /// <summary>
    /// The nodes that want or have a pod, by name. Pods on nodes that are gone are left to the garbage collector of
    /// pods, unless they were never bound.
    /// </summary>
    public static List<DaemonNode> AllOf(DaemonSet set, IEnumerable<Node> nodes, IEnumerable<Pod> pods)
    {
        PodSpec spec = set.Spec.Template.Spec;
        var required = new RequiredNodes(spec);
        List<Toleration> tolerations = DaemonPods.TolerationsOf(spec);
        Dictionary<string, Pod[]> byNode = pods
            .Where(static pod => !PodStates.HasEnded(pod) || pod.Metadata.DeletionTimestamp is null)
            .OrderBy(static pod => pod.Spec.NodeName.Length == 0).ThenBy(static pod => pod.Metadata.CreationTimestamp)
            // Timestamps have whole seconds, so pods of two generations may tie.
            .ThenBy(DaemonPods.GenerationOf).ThenBy(static pod => pod.Metadata.Name, StringComparer.Ordinal)
            .GroupBy(DaemonPods.NodeOf).Where(static group => group.Key.Length > 0)
            .ToDictionary(static group => group.Key, static group => group.ToArray());
        List<DaemonNode> all = [];
        foreach (Node node in nodes)
        {
            string name = node.Metadata.Name;
            bool mayKeep = (spec.NodeName.Length == 0 || spec.NodeName == name) && required.Has(node)
                && !HasUntolerated(node, "NoExecute", tolerations);
            byNode.Remove(name, out Pod[]? own);
            all.Add(
                new DaemonNode(name, mayKeep && !HasUntolerated(node, "NoSchedule", tolerations), mayKeep, own ?? []));
        }

        all.AddRange(byNode.Select(static gone => new DaemonNode(
            gone.Key, false, false, Array.FindAll(gone.Value, static pod => pod.Spec.NodeName.Length == 0))));
        all.RemoveAll(static node => !node.IsWanted && node.Pods.Count == 0);
        all.Sort(static (one, other) => string.CompareOrdinal(one.Name, other.Name));
        return all;
    }

    /// <summary>
    /// Whether a node change requires a new plan. As upstream, a new NoSchedule taint does not: it creates and deletes
    /// no pod, and the status catches up on the next sync.
    /// </summary>
    public static bool IsAffected(DaemonSet set, Node? before, Node? after)
    {
        if (before is null || after is null)
        {
            return true;
        }

        // A dummy pod makes AllOf list the node whether or not it is wanted.
        Pod[] own = [new() { Spec = { NodeName = after.Metadata.Name } }];
        (DaemonNode was, DaemonNode now) = (AllOf(set, [before], own)[0], AllOf(set, [after], own)[0]);
        return was.MayKeep != now.MayKeep || (now.IsWanted && !was.IsWanted);
    }

    private static bool HasUntolerated(Node node, string effect, List<Toleration> tolerations) =>
        node.Spec.Taints?.Exists(taint =>
            taint.Effect == effect && !tolerations.Exists(toleration => Tolerations.Tolerates(toleration, taint)))
            == true;
}
