using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.PodGarbage;

/// <summary>Checks all pods periodically, by <see cref="PodGarbagePlan"/>.</summary>
internal sealed class PodGarbageCollector : IController
{
    private readonly ILister<Pod> _pods;
    private readonly ILister<Node> _nodes;
    private Dictionary<string, TimeSpan> _missingSince = [];

    public PodGarbageCollector(Watches watches)
    {
        _pods = watches.Read<Pod>().Lister;
        _nodes = watches.Read<Node>().Lister;
        // The only key: its plans requeue it.
        watches.Add(new ObjectKey("", "pods"));
    }

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        IReadOnlyList<Pod> pods = _pods.List();
        var nodes = _nodes.List().ToDictionary(static node => node.Metadata.Name, StringComparer.Ordinal);
        _missingSince = pods.Select(static pod => pod.Spec.NodeName)
            .Where(name => name.Length > 0 && !nodes.ContainsKey(name)).Distinct()
            .ToDictionary(static name => name, name => _missingSince.GetValueOrDefault(name, now.Elapsed));
        return PodGarbagePlan.Of(pods, nodes, _missingSince, now);
    }
}
