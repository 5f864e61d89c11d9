using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Cluster;

/// <summary>Counts the pods that belong to all of some groups.</summary>
internal sealed class GroupTally(IReadOnlyList<PodGroup> groups) : PodTally
{
    public override bool SkipsTerminating => groups[0].SkipsTerminating;

    public override bool SkipsNominated => groups[0].SkipsNominated;

    public override bool Has(PodNeeds needs, IReadOnlyDictionary<string, string>? labelsOfSpace) =>
        groups.All(group => group.Has(needs, labelsOfSpace));
}
