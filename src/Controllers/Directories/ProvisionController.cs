using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Directories;

/// <summary>Reconciles the claims of the built-in provisioner, by <see cref="ProvisionPlan"/>.</summary>
internal sealed class ProvisionController : IController
{
    private readonly ILister<PersistentVolumeClaim> _claims;
    private readonly ILister<PersistentVolume> _volumes;
    private readonly ILister<StorageClass> _classes;
    private readonly ILister<Node> _nodes;

    public ProvisionController(Watches watches)
    {
        _claims = watches.Follow<PersistentVolumeClaim>(static claim =>
            ProvisionPlan.AppliesTo(claim) || ProvisionPlan.MissesVolume(claim) || StorageWrites.NeedsExpansion(claim)
                ? [ObjectKey.Of(claim)]
                : []);
        _volumes = watches.Follow<PersistentVolume>(static volume =>
            VolumeMatching.NodeOfDirectory(volume) is not null && volume.Spec.ClaimRef is { } claim
                ? [new ObjectKey(claim.Namespace, claim.Name)]
                : []);
        _classes = watches
            .Follow<StorageClass>(storageClass => !ProvisionPlan.Serves(storageClass.Provisioner) ? [] : _claims
            .List().Where(static claim => claim.Spec.VolumeName.Length == 0).Select(ObjectKey.Of));
        _nodes = watches.Follow<Node>(node =>
            from released in ReleasedVolume.ListedBy(node)
            where _claims.Find(released.Namespace, released.Claim)?.Spec.VolumeName == released.Name
            select new ObjectKey(released.Namespace, released.Claim));
    }

    public string EventSource => NodeDirectories.Provisioner;

    public Plan PlanFor(ObjectKey key, Moment now) => _claims.Find(key.Namespace, key.Name) is not { } claim
        ? Plan.Nothing
        : ProvisionPlan.Of(
            claim,
            _volumes.Find("", ProvisionPlan.VolumeNameOf(claim)),
            _classes.Find("", VolumeMatching.ClassOf(claim) ?? ""),
            NodesFor(claim));

    private IReadOnlyList<Node> NodesFor(PersistentVolumeClaim claim)
    {
        string? name = claim.Annotation(VolumeMatching.SelectedNodeAnnotation);
        if (name is null || ProvisionPlan.MissesVolume(claim))
        {
            return _nodes.List();
        }

        return _nodes.Find("", name) is { } node ? [node] : [];
    }
}
