using Keelson.Base;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Directories;

/// <summary>
/// Gives a claim a directory of a node as its volume, and lets it grow. To the binder this is a provisioner like any
/// other. The node makes the directory for the first pod.
/// </summary>
internal static class ProvisionPlan
{
    /// <summary>Manifests written for minikube have storage classes that name its equivalent provisioner.</summary>
    public static bool Serves(string? provisioner) =>
        provisioner is NodeDirectories.Provisioner or "k8s.io/minikube-hostpath";

    public static bool AppliesTo(PersistentVolumeClaim claim) => Serves(claim.Annotation(Provisioners.Annotation));

    public static string VolumeNameOf(PersistentVolumeClaim claim) =>
        claim.Spec.VolumeName.Length > 0 ? claim.Spec.VolumeName : NodeDirectories.VolumePrefix + claim.Metadata.Uid;

    /// <summary>Whether the claim names a volume that it does not have, as one from a backup does.</summary>
    public static bool MissesVolume(PersistentVolumeClaim claim) =>
        claim is { Spec.VolumeName.Length: > 0, Status.Phase: not "Bound", Metadata.DeletionTimestamp: null };

    /// <param name="claim">The one to plan for.</param>
    /// <param name="volume">The volume that <see cref="VolumeNameOf"/> names; null if there is none.</param>
    /// <param name="storageClass">The claim's; null if there is none.</param>
    /// <param name="nodes">At least the selected one; all if none is, or if the claim misses its volume.</param>
    public static Plan Of(
        PersistentVolumeClaim claim, PersistentVolume? volume, StorageClass? storageClass, IEnumerable<Node> nodes)
    {
        if (volume is not null)
        {
            return Grow(claim, volume);
        }

        if (MissesVolume(claim))
        {
            return Recover(claim, storageClass, nodes);
        }

        string? selected = claim.Annotation(VolumeMatching.SelectedNodeAnnotation);
        if (claim is not { Spec.VolumeName: "", Metadata.DeletionTimestamp: null } || !AppliesTo(claim)
            || storageClass is null || !Serves(storageClass.Provisioner)
            || (selected is null && VolumeMatching.AwaitsPod(storageClass)))
        {
            return Plan.Nothing;
        }

        if (Validate(claim, storageClass) is { } error)
        {
            return new Plan { Events = [Failure(claim, error)], RequeueAfter = StorageWrites.EventInterval };
        }

        IEnumerable<Node> capable = nodes
            .Where(static node => DirectoryRoot.Of(node) is not null)
            .Where(node => selected is null ? IsEligible(node, storageClass) : node.Metadata.Name == selected);
        return ClaimChoice.Among(capable, claim) is { } node ? Create(claim, storageClass, node)
            : selected is not null ? Reschedule(claim, selected)
            : new Plan
            {
                Events = [Failure(claim, "no node that keeps directories is open to pods")],
                RequeueAfter = RetryDelays.WithoutEvent,
            };
    }

    private static string? Validate(PersistentVolumeClaim claim, StorageClass storageClass) =>
        claim.Spec.VolumeMode == "Block" ? "a directory is not a block device: ask for the volumeMode Filesystem"
        : claim.Spec.Selector is not null ? "a new directory has no labels: remove the selector, or add a volume"
        : claim.Spec is not { DataSource: null, DataSourceRef: null } ? "a new directory is empty: remove dataSource"
        : claim.Spec.VolumeAttributesClassName is { Length: > 0 }
            ? "a directory has no attributes: remove volumeAttributesClassName"
        : storageClass.MountOptions is { Count: > 0 } ? "a directory is not mounted: remove the class's mountOptions"
        : null;

    private static bool IsEligible(Node node, StorageClass storageClass) =>
        !node.Spec.Unschedulable && VolumeMatching.Allows(storageClass, node)
        && node.Spec.Taints?.Exists(static taint => taint.Effect != "PreferNoSchedule") != true;

    private static PlannedEvent Failure(PersistentVolumeClaim claim, string why) => PlannedEvent.Warning(
        claim,
        "ProvisioningFailed",
        $"failed to provision volume with StorageClass \"{VolumeMatching.ClassOf(claim)}\": {why}");

    /// <summary>Clears the selected node, so that the scheduler chooses again.</summary>
    private static Plan Reschedule(PersistentVolumeClaim claim, string node)
    {
        Write change = StorageWrites.Change(
            claim, static copy => copy.Metadata.Annotations!.Remove(VolumeMatching.SelectedNodeAnnotation));
        string why = $"node {node} is gone, or its agent keeps no directories";
        return new Plan { Writes = [change with { Done = Failure(claim, why) }] };
    }

    private static Plan Create(PersistentVolumeClaim claim, StorageClass storageClass, Node node) =>
        Create(claim, VolumeOf(claim, storageClass, node), "Successfully provisioned volume");

    /// <summary>The claim needs a permission, because the data may be that of the namespace's former tenant.</summary>
    private static Plan Recover(PersistentVolumeClaim claim, StorageClass? storageClass, IEnumerable<Node> nodes)
    {
        (string volume, string space, string name) =
            (claim.Spec.VolumeName, claim.Metadata.Namespace, claim.Metadata.Name);
        Node? keeper = new ReleasedVolume(volume, space, name).FindKeeper(nodes);
        if (keeper is not null && claim.Annotation(NodeDirectories.RecoveryAnnotation) == "true")
        {
            return Recreate(claim, storageClass, keeper);
        }

        bool wasOurs = Serves(storageClass?.Provisioner)
            && volume.StartsWith(NodeDirectories.VolumePrefix, StringComparison.Ordinal);
        if (keeper is null && !wasOurs)
        {
            return Plan.Nothing;
        }

        string why = keeper is null
            ? $"no node of the cluster offers the data of {volume}: to start with an empty volume, delete this claim "
                + "and create it without spec.volumeName"
            : $"a node still has the data of {volume}, which only a user who may create persistentvolumes can give "
                + $"to this claim: kubectl annotate pvc -n {space} {name} {NodeDirectories.RecoveryAnnotation}=true";
        return new Plan { Events = [Failure(claim, why)], RequeueAfter = StorageWrites.EventInterval };
    }

    /// <summary>The volume counts as created, so that no pod starts on an empty one if its data expires now.</summary>
    private static Plan Recreate(PersistentVolumeClaim claim, StorageClass? storageClass, Node node)
    {
        if (DirectoryRoot.Of(node) is null)
        {
            return Plan.Nothing;
        }

        PersistentVolume volume = VolumeOf(claim, storageClass, node);
        volume.Metadata.Annotations![NodeDirectories.CreatedAnnotation] = "true";
        return Create(claim, volume, $"Node {node.Metadata.Name} still had the data of volume");
    }

    private static Plan Create(PersistentVolumeClaim claim, PersistentVolume volume, string outcome)
    {
        var create = new Write.Create(VolumeMatching.Reserve(volume, claim))
        {
            Done = PlannedEvent.Normal(claim, "ProvisioningSucceeded", $"{outcome} {volume.Metadata.Name}"),
            Refused = Failure(claim, PlannedEvent.Detail),
        };
        return new Plan { Writes = [create] };
    }

    private static PersistentVolume VolumeOf(PersistentVolumeClaim claim, StorageClass? storageClass, Node node)
    {
        string name = VolumeNameOf(claim);
        string path = DirectoryRoot.Of(node)!.PathOf(name);
        return new PersistentVolume
        {
            Metadata =
            {
                Name = name,
                Finalizers = [RemovalPlan.Finalizer],
                Annotations = new()
                {
                    [VolumeMatching.ProvisionedByAnnotation] = NodeDirectories.Provisioner,
                    [VolumeMatching.SelectedNodeAnnotation] = node.Metadata.Name,
                },
            },
            Spec =
            {
                AccessModes = [.. claim.Spec.AccessModes ?? []],
                Capacity = new() { ["storage"] = VolumeMatching.RequestOf(claim) },
                // Backup tools skip hostPath volumes (velero, pkg/podvolume/backupper.go: isHostPathVolume).
                Local = new() { Path = path },
                NodeAffinity = new() { Required = new() { NodeSelectorTerms = [TermOf(node)] } },
                PersistentVolumeReclaimPolicy = storageClass?.ReclaimPolicy ?? "Delete",
                StorageClassName = VolumeMatching.ClassOf(claim) ?? "",
            },
        };
    }

    /// <summary>
    /// Uses the label if it equals the node's name, because Kubernetes' scheduler ignores field selectors here.
    /// </summary>
    private static NodeSelectorTerm TermOf(Node node)
    {
        List<NodeSelectorRequirement> Named(string key) =>
            [new() { Key = key, Operator = "In", Values = [node.Metadata.Name] }];

        return node.Metadata.Labels?.GetValueOrDefault(WellKnown.HostnameLabel) == node.Metadata.Name
            ? new NodeSelectorTerm { MatchExpressions = Named(WellKnown.HostnameLabel) }
            : new NodeSelectorTerm { MatchFields = Named("metadata.name") };
    }

    /// <summary>A directory has no size, so only the numbers change.</summary>
    private static Plan Grow(PersistentVolumeClaim claim, PersistentVolume volume)
    {
        Quantity wanted = VolumeMatching.RequestOf(claim);
        if (!StorageWrites.NeedsExpansion(claim) || VolumeMatching.NodeOfDirectory(volume) is null
            || !VolumeMatching.IsReservedFor(volume, claim))
        {
            return Plan.Nothing;
        }

        Write write = VolumeMatching.CapacityOf(volume) < wanted
            ? StorageWrites.Change(volume, copy => copy.Spec.Capacity!["storage"] = wanted)
            : StorageWrites.ChangeStatus(claim, copy => copy.Status.Capacity = new(volume.Spec.Capacity!)) with
            {
                Done = PlannedEvent.Normal(claim, "VolumeResizeSuccessful", "Resize volume succeeded"),
            };
        return new Plan { Writes = [write] };
    }
}
