using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.RbacV1;

namespace Keelson.Controllers.RoleAggregation;

/// <summary>
/// Keeps the rules of aggregated cluster roles by <see cref="RoleAggregationPlan"/>. A role may select another
/// aggregated one, whose change then comes as an event.
/// </summary>
internal sealed class RoleAggregationController : IController
{
    private readonly ILister<ClusterRole> _roles;

    public RoleAggregationController(Watches watches)
    {
        _roles = watches.Read<ClusterRole>().Lister;
        watches.Follow<ClusterRole>(_ => _roles.List().Where(static role => role.AggregationRule is not null)
            .Select(ObjectKey.Of));
    }

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _roles.Find("", key.Name) is { } role ? RoleAggregationPlan.Of(role, _roles.List()) : Plan.Nothing;
}
