using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Directories;

/// <summary>
/// Makes the default class once, when the first node keeps directories. A ConfigMap records that it was made, and from
/// then on users are free to change or delete the class.
/// </summary>
internal sealed class StandardClassController : IController
{
    private static readonly ObjectKey Record = new("kube-system", "standard-storage-class");

    private readonly ILister<ConfigMap> _records;
    private readonly ILister<StorageClass> _classes;
    private readonly ILister<Node> _nodes;

    public StandardClassController(Watches watches)
    {
        _records = watches.FollowNamed<ConfigMap>(Record.Name, static _ => [Record]);
        _classes = watches.Follow<StorageClass>(static _ => [Record]);
        _nodes = watches.Follow<Node>(node => IsRecorded || !KeepsDirectories(node) ? [] : [Record]);
    }

    private bool IsRecorded => _records.Find(Record.Namespace, Record.Name) is not null;

    public Plan PlanFor(ObjectKey key, Moment now) => IsRecorded ? Plan.Nothing : Of(_classes.List(), _nodes.List());

    /// <summary>While there is no record.</summary>
    public static Plan Of(IReadOnlyList<StorageClass> classes, IEnumerable<Node> nodes)
    {
        if (!nodes.Any(KeepsDirectories))
        {
            return Plan.Nothing;
        }

        var standard = new StorageClass
        {
            Metadata = { Name = NodeDirectories.ClassName },
            Provisioner = NodeDirectories.Provisioner,
            ReclaimPolicy = "Delete",
            VolumeBindingMode = "WaitForFirstConsumer",
            AllowVolumeExpansion = true,
        };
        if (VolumeMatching.DefaultOf(classes) is null)
        {
            standard.Metadata.Annotations = new() { [VolumeMatching.DefaultClassAnnotation] = "true" };
        }

        var record = new Write.Create(new ConfigMap
        {
            Metadata = { Namespace = Record.Namespace, Name = Record.Name },
            Data = new() { ["purpose"] = "While this exists, the storage class standard is not made again." },
        });
        return classes.Any(static storageClass => storageClass.Metadata.Name == NodeDirectories.ClassName)
            ? new Plan { Writes = [record] }
            : new Plan { Writes = [new Write.Create(standard), record] };
    }

    private static bool KeepsDirectories(Node node) => node.Annotation(NodeDirectories.RootAnnotation) is not null;
}
