using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Cluster;

/// <summary>State shared by pods with the same needs, so that it is computed only once.</summary>
internal sealed class PodProfile(PodNeeds needs)
{
    public PodNeeds Needs { get; } = needs;

    /// <summary>The counts that include such pods, while there are any in the cluster.</summary>
    public List<PodTally> Tallies { get; } = [];

    /// <summary>The pods on nodes that have this profile.</summary>
    public HashSet<PodRow> Pods { get; } = new(ReferenceEqualityComparer.Instance);
}
