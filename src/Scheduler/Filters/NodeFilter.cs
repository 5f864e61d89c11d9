using Keelson.Scheduler.Cluster;

namespace Keelson.Scheduler.Filters;

/// <summary>A rule that a node must satisfy to run a pod, prepared for one pod.</summary>
internal abstract class NodeFilter
{
    /// <summary>Whether the filter reads only the node and its pods. Such filters come first.</summary>
    public virtual bool IsLocal => false;

    /// <summary>Whether the filter is so costly that it comes after all others.</summary>
    public virtual bool IsLate => false;

    public abstract bool Admits(int node);

    /// <summary>At least the nodes that it admits; null if only a pass over all nodes would tell.</summary>
    public virtual NodeSubset? FindNodes(ClusterState cluster) => null;

    /// <summary>
    /// The nodes about which it may say something else than the filter of an earlier pod that needs the same room,
    /// besides those in <see cref="NodeTable.Changes"/>. Null if that may be any.
    /// </summary>
    public virtual IEnumerable<int>? FindDifferences(NodeFilter earlier, ClusterState cluster) =>
        IsLocal && earlier.GetType() == GetType() ? [] : null;

    /// <summary>
    /// Why the node does not satisfy the rule, in Kubernetes' wording, which users and programs match on.
    /// </summary>
    public abstract IEnumerable<string> Explain(int node);

    /// <summary>Whether the node could satisfy the rule if pods were removed from it.</summary>
    public virtual bool IsResolvable(int node) => true;
}
