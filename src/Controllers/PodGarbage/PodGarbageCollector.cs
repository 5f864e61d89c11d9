using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.PodGarbage;

/// <summary>Periodically checks the pods that may be garbage, by <see cref="PodGarbagePlan"/>.</summary>
internal sealed class PodGarbageCollector : IController
{
    private const string StateIndex = "garbage";
    private const string Terminating = "terminating";
    private const string Ended = "ended";

    private readonly Indexer<Pod> _pods;
    private readonly ILister<Node> _nodes;
    private Dictionary<string, TimeSpan> _missingSince = [];

    public PodGarbageCollector(Watches watches)
    {
        _pods = watches.Read<Pod>().Indexer;
        watches.ReadBy<Pod>(PodsByNode.Name, PodsByNode.ValuesOf);
        watches.ReadBy<Pod>(StateIndex, StatesOf);
        _nodes = watches.Read<Node>().Lister;
        // The only key: its plans requeue it.
        watches.Add(new ObjectKey("", "pods"));
    }

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        _missingSince = _pods.ListValues(PodsByNode.Name).Where(name => _nodes.Find("", name) is null)
            .ToDictionary(static name => name, name => _missingSince.GetValueOrDefault(name, now.Elapsed));
        bool hasSurplus = _pods.Count(StateIndex, Ended) > PodGarbagePlan.EndedMax;
        Pod[] pods =
        [
            .. _pods.ByIndex(StateIndex, Terminating).Concat(hasSurplus ? _pods.ByIndex(StateIndex, Ended) : [])
                .Concat(_missingSince.Keys.SelectMany(name => _pods.ByIndex(PodsByNode.Name, name)))
                .DistinctBy(static pod => pod.Metadata.Uid),
        ];
        var nodes = pods.Select(static pod => pod.Spec.NodeName).Distinct().Select(name => _nodes.Find("", name))
            .OfType<Node>().ToDictionary(static node => node.Metadata.Name, StringComparer.Ordinal);
        return PodGarbagePlan.Of(pods, nodes, _missingSince, now);
    }

    private static IEnumerable<string> StatesOf(Pod pod) =>
        pod.Metadata.DeletionTimestamp is not null ? [Terminating] : PodStates.HasEnded(pod) ? [Ended] : [];
}
