using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.NetworkingV1;

namespace Keelson.Controllers.ServiceRanges;

/// <summary>Reconciles ServiceCIDRs by <see cref="ServiceRangePlan"/>.</summary>
internal sealed class ServiceRangeController : IController
{
    private readonly ILister<ServiceCIDR> _ranges;
    private readonly ILister<IPAddress> _addresses;

    public ServiceRangeController(Watches watches)
    {
        _ranges = watches.Read<ServiceCIDR>().Lister;
        watches.Follow<ServiceCIDR>(range => Terminating().Append(ObjectKey.Of(range)));
        _addresses = watches.Follow<IPAddress>(_ => Terminating());
    }

    public Plan PlanFor(ObjectKey key, Moment now) => _ranges.Find("", key.Name) is { } range
        ? ServiceRangePlan.Of(range, _ranges.List(), _addresses.List(), now)
        : Plan.Nothing;

    /// <summary>Only terminating ranges depend on other objects.</summary>
    private IEnumerable<ObjectKey> Terminating() =>
        _ranges.List().Where(static cidr => cidr.Metadata.DeletionTimestamp is not null).Select(ObjectKey.Of);
}
