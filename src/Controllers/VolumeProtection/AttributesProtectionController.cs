using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.VolumeProtection;

/// <summary>Protects classes of volume attributes by <see cref="ProtectionPlan"/>.</summary>
internal sealed class AttributesProtectionController(Watches watches) : IController
{
    private readonly ILister<VolumeAttributesClass> _classes = watches.Follow<VolumeAttributesClass>();

    private readonly ILister<PersistentVolumeClaim> _claims =
        watches.Follow<PersistentVolumeClaim>(static claim => NamesIn(claim).Select(KeyOf));

    private readonly ILister<PersistentVolume> _volumes =
        watches.Follow<PersistentVolume>(static volume => NamesIn(volume).Select(KeyOf));

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _classes.Find("", key.Name) is { } attributes ? ProtectionPlan.Of(attributes, Used()) : Plan.Nothing;

    private static ObjectKey KeyOf(string name) => new("", name);

    private static IEnumerable<string> NamesIn(PersistentVolume volume) =>
        volume.Spec.VolumeAttributesClassName is { } name ? [name] : [];

    private static IEnumerable<string> NamesIn(PersistentVolumeClaim claim) => new[]
    {
        claim.Spec.VolumeAttributesClassName,
        claim.Status.CurrentVolumeAttributesClassName,
        claim.Status.ModifyVolumeStatus?.TargetVolumeAttributesClassName,
    }.OfType<string>();

    private IEnumerable<string> Used()
    {
        foreach (string name in _claims.List().SelectMany(NamesIn).Concat(_volumes.List().SelectMany(NamesIn)))
        {
            yield return name;
        }
    }
}
