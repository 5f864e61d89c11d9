using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.VolumeBinding;

/// <summary>
/// Reports what a claim that requests more than its capacity is waiting for (kubernetes, pkg/controller/volume/expand).
/// The expansion itself is up to the volume's provisioner.
/// </summary>
internal sealed class ExpandController(Watches watches) : IController
{
    private readonly ILister<PersistentVolumeClaim> _claims = watches.Follow<PersistentVolumeClaim>(
        static claim => StorageWrites.NeedsExpansion(claim) ? [ObjectKey.Of(claim)] : []);

    public string EventSource => "volume_expand";

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _claims.Find(key.Namespace, key.Name) is { } claim ? Of(claim) : Plan.Nothing;

    public static Plan Of(PersistentVolumeClaim claim) => !StorageWrites.NeedsExpansion(claim) ? Plan.Nothing : new Plan
    {
        Events =
            [PlannedEvent.Normal(claim, "ExternalExpanding", "waiting for an external controller to expand this PVC")],
    };
}
