using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.ResourceV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Controllers.ResourceClaims;

/// <summary>Reconciles the pods that have ResourceClaims by <see cref="ClaimTemplatePlan"/>.</summary>
internal sealed class ClaimTemplateController : IController
{
    private const string ByTemplate = "resource-claim-template";

    private readonly ILister<Pod> _pods;
    private readonly ILister<ResourceClaim> _claims;
    private readonly ILister<ResourceClaimTemplate> _templates;

    public ClaimTemplateController(Watches watches)
    {
        _pods = watches.ReadBy<Pod>(ByTemplate, TemplatesOf);
        _claims = watches.ReadByController<ResourceClaim>();
        watches.Follow<Pod>(static pod => pod.Spec.ResourceClaims is [_, ..] ? [ObjectKey.Of(pod)] : []);
        watches.Follow<ResourceClaim>(static claim => (claim.Metadata.OwnerReferences ?? [])
            .Where(static owner => owner.Kind == "Pod").Select(
                owner => new ObjectKey(claim.Metadata.Namespace, owner.Name)));
        _templates = watches.Follow<ResourceClaimTemplate>(
            template => _pods.ByIndex(ByTemplate, ObjectKey.Of(template).ToString()).Select(ObjectKey.Of));
    }

    public string EventSource => "resource_claim";

    public Plan PlanFor(ObjectKey key, Moment now) => _pods.Find(key.Namespace, key.Name) is { } pod
        ? ClaimTemplatePlan.Of(
            pod, _claims.ByIndex(ControllerIndex.Name, pod.Metadata.Uid), name => _templates.Find(key.Namespace, name))
        : Plan.Nothing;

    private static IEnumerable<string> TemplatesOf(Pod pod) => pod.Spec.ResourceClaims is not { } claims ? []
        : claims.Select(static entry => entry.ResourceClaimTemplateName).OfType<string>().Distinct()
            .Select(name => new ObjectKey(pod.Metadata.Namespace, name).ToString());
}
