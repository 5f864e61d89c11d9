using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Cluster;

/// <summary>State shared by pods with the same needs, so that it is computed only once.</summary>
internal sealed class PodProfile(PodNeeds needs)
{
    public PodNeeds Needs { get; } = needs;

    /// <summary>The per-node results for such a pod.</summary>
    public NodeResults Results { get; } = new(needs);

    /// <summary>The counts that include such pods, while there are any in the cluster.</summary>
    public List<PodTally> Tallies { get; } = [];

    /// <summary>How many such pods are on nodes.</summary>
    public int Count { get; set; }
}
