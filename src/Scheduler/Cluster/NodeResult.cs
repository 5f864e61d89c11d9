namespace Keelson.Scheduler.Cluster;

/// <summary>A node's filter and score results that do not depend on other pods.</summary>
/// <param name="Owner">Whose rules the results are for; null if the node has changed since.</param>
/// <param name="Exclusions">Why the node is ruled out.</param>
/// <param name="Preference">The total weight of the preferred node affinity terms that the node matches.</param>
/// <param name="UntoleratedTaints">The number of PreferNoSchedule taints that the pod does not tolerate.</param>
internal readonly record struct NodeResult(
    NodeResults? Owner, NodeExclusion Exclusions, int Preference, int UntoleratedTaints);
