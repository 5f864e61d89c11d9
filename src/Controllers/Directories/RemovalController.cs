using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.Directories;

/// <summary>Reconciles the directories of each node by <see cref="RemovalPlan"/>.</summary>
internal sealed class RemovalController : IController
{
    private const string Index = "directory-node";

    private readonly ILister<PersistentVolumeClaim> _claims;
    private readonly ILister<PersistentVolume> _volumes;
    private readonly ILister<Node> _nodes;
    private readonly TimeSpan _retention;

    public RemovalController(Watches watches, TimeSpan retention)
    {
        _retention = retention;
        _volumes = watches.ReadBy<PersistentVolume>(Index, NodesOf);
        _nodes = watches.Follow<Node>();
        _claims = watches.Read<PersistentVolumeClaim>().Lister;
        watches.Follow<PersistentVolume>(
            static volume => NodesOf(volume).Select(static nodeName => new ObjectKey("", nodeName)));
    }

    public string EventSource => NodeDirectories.Provisioner;

    public Plan PlanFor(ObjectKey key, Moment now) => RemovalPlan.Of(
        key.Name,
        _nodes.Find("", key.Name),
        _volumes.ByIndex(Index, key.Name),
        named => _claims.Find(named.Namespace, named.Name),
        _retention);

    /// <summary>Volumes that go on being used do not concern the plan.</summary>
    private static IEnumerable<string> NodesOf(PersistentVolume volume) =>
        VolumeMatching.NodeOfDirectory(volume) is { } node
        && (volume.Status.Phase == "Released" || volume.Metadata.DeletionTimestamp is not null) ? [node] : [];
}
