using System.Net;
using Keelson.Base.Codec;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Balancers;

/// <summary>
/// The addresses of a load balancer in its service's status. A condition names those that are from the pool: it
/// identifies them after the pool has changed, and tells nodes which ones they may announce on their link.
/// </summary>
internal static class BalancerStatus
{
    public const string ConditionType = "AddressFromPool";

    public static IEnumerable<IPAddress> AddressesOf(Service service) =>
        ParseAll(service.Status.LoadBalancer.Ingress?.Select(static ingress => ingress.Ip));

    public static IEnumerable<IPAddress> GivenTo(Service service) =>
        ParseAll(ConditionOf(service)?.Message.Split(','));

    public static Condition? ConditionOf(Service service) =>
        service.Status.Conditions?.Find(static condition => condition.Type == ConditionType);

    public static IEnumerable<IPAddress> ParseAll(IEnumerable<string>? texts) =>
        (texts ?? []).Select(static text => IPText.TryParse(text, out IPAddress? one) ? one : null)
            .OfType<IPAddress>();

    /// <summary>A copy of the service with these addresses assigned from the pool.</summary>
    /// <param name="addresses">Empty for none.</param>
    /// <param name="isForeign">Says which of its entries are not the pool's, and stay.</param>
    /// <param name="now">For the condition.</param>
    public static Service With(
        Service service, IReadOnlyList<IPAddress> addresses, Predicate<LoadBalancerIngress> isForeign, Moment now)
    {
        var copy = (Service)service.Clone();
        copy.Status.LoadBalancer.Ingress =
        [
            .. copy.Status.LoadBalancer.Ingress?.FindAll(isForeign) ?? [],
            .. addresses.Select(static address => new LoadBalancerIngress { Ip = address.ToString(), IpMode = "VIP" }),
        ];
        copy.Status.Conditions?.RemoveAll(static condition => condition.Type == ConditionType);
        if (addresses.Count > 0)
        {
            (copy.Status.Conditions ??= []).Add(new Condition
            {
                Type = ConditionType,
                Status = "True",
                Reason = "Allocated",
                Message = string.Join(',', addresses),
                LastTransitionTime = now.Date,
            });
        }

        return copy;
    }
}
