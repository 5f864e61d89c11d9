using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.VolumeProtection;

/// <summary>Protects claims by <see cref="ProtectionPlan"/>, a namespace at a time.</summary>
internal sealed class ClaimProtectionController : IController
{
    /// <summary>The claims that the plan concerns, by namespace.</summary>
    private const string Index = "protection";

    private readonly ILister<PersistentVolumeClaim> _claims;
    private readonly Func<PersistentVolumeClaim, IReadOnlyList<Pod>> _podsOf;

    public ClaimProtectionController(Watches watches)
    {
        _claims = watches.ReadBy<PersistentVolumeClaim>(Index, SpacesOf);
        _podsOf = PodsByClaim.Read(watches);
        watches.Follow<PersistentVolumeClaim>(KeysOf);
        watches.Follow<Pod>(pod => PodsByClaim.ClaimsOf(pod)
            .Select(key => _claims.Find(key.Namespace, key.Name)).OfType<PersistentVolumeClaim>().SelectMany(KeysOf));
    }

    public Plan PlanFor(ObjectKey key, Moment now) => ProtectionPlan.Of(_claims.ByIndex(Index, key.Name), _podsOf);

    private static IEnumerable<string> SpacesOf(PersistentVolumeClaim claim) =>
        ProtectionPlan.AppliesTo(claim, WellKnown.ClaimFinalizer) ? [claim.Metadata.Namespace] : [];

    private static IEnumerable<ObjectKey> KeysOf(PersistentVolumeClaim claim) =>
        SpacesOf(claim).Select(static ns => new ObjectKey("", ns));
}
