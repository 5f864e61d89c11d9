using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Cluster;

/// <summary>How many pods of a sort run on each node.</summary>
internal abstract class PodTally
{
    /// <summary>By the node's slot, for the nodes that have any.</summary>
    public Dictionary<int, int> ByNode { get; } = [];

    public int Total { get; private set; }

    /// <summary>Whether the tally counts pods with these needs.</summary>
    /// <param name="labelsOfSpace">The labels of the pod's namespace; null if it is not known.</param>
    public abstract bool Has(PodNeeds needs, IReadOnlyDictionary<string, string>? labelsOfSpace);

    /// <summary>Pods that are being deleted do not count.</summary>
    public virtual bool SkipsTerminating => false;

    /// <inheritdoc cref="PodGroup.SkipsNominated"/>
    public virtual bool SkipsNominated => false;

    public bool Skips(PodRow pod) => (SkipsTerminating && pod.IsTerminating) || (SkipsNominated && pod.IsNominated);

    public void Add(PodRow pod, int sign)
    {
        if (Skips(pod))
        {
            return;
        }

        if ((ByNode[pod.Node] = ByNode.GetValueOrDefault(pod.Node) + sign) == 0)
        {
            ByNode.Remove(pod.Node);
        }

        Total += sign;
    }
}
