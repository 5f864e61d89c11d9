using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.Directories;

/// <summary>Reconciles each node's reports by <see cref="CreationPlan"/>.</summary>
internal sealed class CreationController(Watches watches) : IController
{
    private readonly ILister<Node> _nodes = watches.Follow<Node>();

    private readonly ILister<PersistentVolume> _volumes = watches.Follow<PersistentVolume>(
        static volume => VolumeMatching.NodeOfDirectory(volume) is { } node ? [new ObjectKey("", node)] : []);

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _nodes.Find("", key.Name) is { } node ? CreationPlan.Of(node, name => _volumes.Find("", name)) : Plan.Nothing;
}
