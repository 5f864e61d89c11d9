using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Controllers.ResourceClaims;

/// <summary>Reconciles ResourceClaims by <see cref="ClaimReleasePlan"/>.</summary>
internal sealed class ClaimReleaseController : IController
{
    private const string ByClaim = "resource-claim";

    private readonly ILister<Pod> _pods;
    private readonly ILister<ResourceClaim> _claims;

    public ClaimReleaseController(Watches watches)
    {
        _claims = watches.Follow<ResourceClaim>();
        _pods = watches.ReadBy<Pod>(
            ByClaim, static pod => DeviceClaims.HasAny(pod) ? ClaimsOf(pod).Select(static key => key.ToString()) : []);
        watches.Follow<Pod>(ClaimsOf);
    }

    public Plan PlanFor(ObjectKey key, Moment now) => _claims.Find(key.Namespace, key.Name) is { } claim
        ? ClaimReleasePlan.Of(claim, _pods.ByIndex(ByClaim, key.ToString()), name => _pods.Find(key.Namespace, name))
        : Plan.Nothing;

    /// <summary>Called on every pod change, and most pods have no claims.</summary>
    private static IEnumerable<ObjectKey> ClaimsOf(Pod pod) => DeviceClaims.HasAny(pod) ? KeysOf(pod) : [];

    private static IEnumerable<ObjectKey> KeysOf(Pod pod) =>
        DeviceClaims.NamesOf(pod).Select(name => new ObjectKey(pod.Metadata.Namespace, name));
}
