using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.VolumeProtection;

/// <summary>Protects volumes by <see cref="ProtectionPlan"/>.</summary>
internal sealed class VolumeProtectionController(Watches watches) : IController
{
    private readonly ILister<PersistentVolume> _volumes = watches.Follow<PersistentVolume>(static volume =>
        ProtectionPlan.AppliesTo(volume, ProtectionPlan.VolumeFinalizer) ? [ObjectKey.Of(volume)] : []);

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _volumes.Find("", key.Name) is { } volume ? ProtectionPlan.Of(volume) : Plan.Nothing;
}
