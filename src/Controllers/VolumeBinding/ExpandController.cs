using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.VolumeBinding;

/// <summary>
/// Tells a claim that asks for more than it has whom it waits for (kubernetes, pkg/controller/volume/expand). Volumes
/// grow by those who made them.
/// </summary>
internal sealed class ExpandController(Watches watches) : IController
{
    private readonly ILister<PersistentVolumeClaim> _claims = watches.Follow<PersistentVolumeClaim>(
        static claim => StorageWrites.WantsMore(claim) ? [ObjectKey.Of(claim)] : []);

    public string EventSource => "volume_expand";

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _claims.Find(key.Namespace, key.Name) is { } claim ? Of(claim) : Plan.Nothing;

    public static Plan Of(PersistentVolumeClaim claim) => !StorageWrites.WantsMore(claim) ? Plan.Nothing : new Plan
    {
        Reports = [Report.Normal(claim, "ExternalExpanding", "waiting for an external controller to expand this PVC")],
    };
}
