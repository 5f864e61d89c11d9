using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Balancers;

/// <summary>Gives load balancers their addresses by <see cref="BalancerPlan"/>. Idle without a pool.</summary>
internal sealed class BalancerController(Watches watches, BalancerAddresses? pool) : IController
{
    /// <summary>The only key: two plans at a time could give one address away twice.</summary>
    private static readonly ObjectKey All = new("", "services");

    private readonly ILister<Service> _services =
        watches.Follow<Service>(service => pool is not null && BalancerPlan.AppliesTo(service) ? [All] : []);

    public Plan PlanFor(ObjectKey key, Moment now) => BalancerPlan.Of(pool!, _services.List(), now);
}
