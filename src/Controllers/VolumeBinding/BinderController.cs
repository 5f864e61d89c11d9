using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.VolumeBinding;

/// <summary>
/// Reconciles claims by <see cref="ClaimPlan"/>, and volumes, whose keys have no namespace, by
/// <see cref="VolumePhasePlan"/>.
/// </summary>
internal sealed class BinderController : IController
{
    /// <summary>Indexes claims by their volume, or else their class, and volumes by their claim.</summary>
    private const string Index = "counterpart";

    private readonly ILister<PersistentVolumeClaim> _claims;
    private readonly ILister<PersistentVolume> _volumes;
    private readonly ILister<StorageClass> _classes;
    private readonly AvailableVolumes _available;
    private readonly Func<PersistentVolumeClaim, IReadOnlyList<Pod>> _podsOf;

    public BinderController(Watches watches)
    {
        _claims = watches.ReadBy<PersistentVolumeClaim>(Index, CounterpartOf);
        _volumes = watches.ReadBy<PersistentVolume>(Index, CounterpartOf);
        _classes = watches.Read<StorageClass>().Lister;
        _podsOf = PodsByClaim.Read(watches);
        watches.Follow<PersistentVolumeClaim>(claim =>
            _volumes.ByIndex(Index, ObjectKey.Of(claim).ToString()).Select(ObjectKey.Of).Append(ObjectKey.Of(claim)));
        _available = new(volume => RelatedClaims(volume).Append(ObjectKey.Of(volume)).ToList().ForEach(watches.Add));
        watches.Read<PersistentVolume>().AddHandler(_available);
        watches.Follow<StorageClass>(
            storageClass =>
                UnboundClaimsOf(storageClass.Metadata.Name).Concat(UnboundClaimsOf("")).Select(ObjectKey.Of));
        // Only for the event that names the pods which a claim waits for.
        watches.Follow<Pod>(static pod =>
            pod is { Spec.NodeName: "", Status.Conditions.Count: > 0 } ? PodsByClaim.ClaimsOf(pod) : []);
    }

    public string EventSource => "persistentvolume-controller";

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        if (key.Namespace.Length == 0)
        {
            return _volumes.Find("", key.Name) is not { } volume ? Plan.Nothing : VolumePhasePlan.Of(
                volume, volume.Spec.ClaimRef is { } named ? _claims.Find(named.Namespace, named.Name) : null);
        }

        IReadOnlyList<StorageClass> classes = _classes.List();
        return _claims.Find(key.Namespace, key.Name) is { } claim
            ? ClaimPlan.Of(claim, new ClaimContext(RelatedVolumes(claim, classes), classes, _podsOf(claim)), now)
            : Plan.Nothing;
    }

    /// <summary>No name has a space.</summary>
    private static string OfClass(string? name) => $"class {name}";

    private static IEnumerable<string> CounterpartOf(PersistentVolumeClaim claim) =>
        [claim.Spec.VolumeName.Length > 0 ? claim.Spec.VolumeName : OfClass(VolumeMatching.ClassOf(claim))];

    private static IEnumerable<string> CounterpartOf(PersistentVolume volume) =>
        volume.Spec.ClaimRef is { } named ? [new ObjectKey(named.Namespace, named.Name).ToString()] : [];

    private IReadOnlyList<PersistentVolumeClaim> UnboundClaimsOf(string storageClass) =>
        _claims.ByIndex(Index, OfClass(storageClass));

    private IReadOnlyList<PersistentVolume> RelatedVolumes(
        PersistentVolumeClaim claim, IEnumerable<StorageClass> classes)
    {
        if (claim.Spec.VolumeName.Length > 0)
        {
            return _volumes.Find("", claim.Spec.VolumeName) is { } named ? [named] : [];
        }

        string storageClass = VolumeMatching.ClassOf(claim) ?? "";
        bool awaitsPod = VolumeMatching.AwaitsPod(classes.FirstOrDefault(each => each.Metadata.Name == storageClass));
        return
        [
            // In this order, a volume that is reserved between the two lookups is not missed.
            .. awaitsPod ? [] : _available.Find(claim),
            .. _volumes.ByIndex(Index, ObjectKey.Of(claim).ToString()),
        ];
    }

    private IEnumerable<ObjectKey> RelatedClaims(PersistentVolume volume)
    {
        IEnumerable<ObjectKey> naming = _claims.ByIndex(Index, volume.Metadata.Name).Select(ObjectKey.Of);
        string storageClass = VolumeMatching.ClassOf(volume);
        return volume.Spec.ClaimRef is { } named ? naming.Append(new ObjectKey(named.Namespace, named.Name))
            : VolumeMatching.AwaitsPod(_classes.Find("", storageClass)) ? naming
            : naming.Concat(
                UnboundClaimsOf(storageClass).Where(claim => VolumeMatching.Suits(volume, claim)).Select(ObjectKey.Of));
    }
}
