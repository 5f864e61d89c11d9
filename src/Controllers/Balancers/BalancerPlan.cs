using System.Net;
using System.Net.Sockets;
using Keelson.Base.Codec;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Balancers;

/// <summary>
/// Gives each service of the type LoadBalancer an address of each of its families from a pool. The services' statuses
/// are all that it remembers.
/// </summary>
internal sealed class BalancerPlan
{
    private readonly BalancerAddresses _pool;
    private readonly List<PlannedEvent> _events = [];

    /// <summary>
    /// Includes addresses that this plan revokes: that write may fail, so only the next plan reassigns them.
    /// </summary>
    private readonly HashSet<IPAddress> _taken;

    /// <summary>Who has the best claim to each address that a status names.</summary>
    private readonly Dictionary<IPAddress, Service> _holders = [];

    /// <summary>By family: as many free addresses as can be needed, without those that a service requests.</summary>
    private readonly Dictionary<AddressFamily, Queue<IPAddress>> _free = [];

    private BalancerPlan(BalancerAddresses pool, Service[] services)
    {
        _pool = pool;
        _taken = [.. services.SelectMany(BalancerStatus.AddressesOf)];
        foreach ((Service service, IPAddress address) in
            from service in services
            from address in BalancerStatus.AddressesOf(service)
            orderby BalancerStatus.GivenTo(service).Contains(address) descending, IsServed(service)
            select (service, address))
        {
            _holders.TryAdd(address, service);
        }

        HashSet<IPAddress> named =
        [
            .. services.SelectMany(static service =>
                BalancerStatus.ParseAll([service.Spec.LoadBalancerIP, .. service.Spec.ExternalIPs ?? []])),
        ];
        foreach (AddressFamily family in (AddressFamily[])[AddressFamily.InterNetwork, AddressFamily.InterNetworkV6])
        {
            _free[family] = new(pool.Of(family).Where(address => !_taken.Contains(address) && !named.Contains(address))
                .Distinct().Take(services.Length));
        }
    }

    /// <summary>Whether the service can hold, request or block an address.</summary>
    public static bool AppliesTo(Service service) =>
        service.Spec.Type == "LoadBalancer" || service.Spec.ExternalIPs is { Count: > 0 }
        || service.Status.LoadBalancer.Ingress is { Count: > 0 } || BalancerStatus.ConditionOf(service) is not null;

    /// <param name="services">All. The oldest are served first.</param>
    public static Plan Of(BalancerAddresses pool, IEnumerable<Service> services, Moment now)
    {
        Service[] concerned =
        [
            .. services.Where(AppliesTo).OrderBy(static service => service.Metadata.CreationTimestamp)
                .ThenBy(
                    static service => $"{service.Metadata.Namespace}/{service.Metadata.Name}", StringComparer.Ordinal),
        ];
        var plan = new BalancerPlan(pool, concerned);
        Write[] writes = [.. concerned.Select(service => plan.Reconcile(service, now)).OfType<Write>()];
        return new Plan { Writes = writes, Events = plan._events };
    }

    private static IEnumerable<AddressFamily> FamiliesOf(Service service) => (service.Spec.IpFamilies ?? ["IPv4"])
        .Select(static family => family == "IPv6" ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork);

    private static string NameOf(AddressFamily family) => family == AddressFamily.InterNetwork ? "IPv4" : "IPv6";

    /// <summary>A service with a class, or with an address from elsewhere, belongs to another load balancer.</summary>
    private bool IsServed(Service service) =>
        service.Spec is { Type: "LoadBalancer", LoadBalancerClass: null } && _pool != BalancerAddresses.Empty
        && (service.Status.LoadBalancer.Ingress ?? []).TrueForAll(entry => IPText.TryParse(entry.Ip, out var address)
            && (_pool.Contains(address) || BalancerStatus.GivenTo(service).Contains(address)));

    private Write.UpdateStatus? Reconcile(Service service, Moment now)
    {
        IPAddress[] given = [.. BalancerStatus.GivenTo(service)];
        if (!IsServed(service))
        {
            bool IsForeign(LoadBalancerIngress entry) => !BalancerStatus.ParseAll([entry.Ip]).Any(given.Contains);
            return BalancerStatus.ConditionOf(service) is null
                ? null
                : new Write.UpdateStatus(BalancerStatus.With(service, [], IsForeign, now));
        }

        IPAddress[] wanted = Choose(service);
        return wanted.SequenceEqual(BalancerStatus.AddressesOf(service)) && wanted.SequenceEqual(given)
            ? null
            : new Write.UpdateStatus(BalancerStatus.With(service, wanted, static _ => false, now))
            {
                Done = wanted.Length == 0
                    ? null
                    : PlannedEvent.Normal(
                        service, "IPAllocated", $"Assigned {string.Join(" and ", wanted.AsEnumerable())}"),
            };
    }

    private IPAddress[] Choose(Service service)
    {
        AddressFamily[] families = [.. FamiliesOf(service)];
        IPAddress? requested = BalancerStatus.ParseAll([service.Spec.LoadBalancerIP]).FirstOrDefault();
        if (service.Spec.LoadBalancerIP.Length > 0 && Validate(service, requested) is { } error)
        {
            Refuse(service, $"spec.loadBalancerIP {service.Spec.LoadBalancerIP} {error}");
            return [];
        }

        // It is no error if the pool lacks a family that the service does not require.
        AddressFamily[] offered = [.. families.Where(family => _pool.Of(family).Any())];
        return
        [
            .. (offered.Length > 0 && service.Spec.IpFamilyPolicy != "RequireDualStack" ? offered : families)
                .Select(family => family == requested?.AddressFamily ? Take(requested) : Choose(service, family))
                .OfType<IPAddress>(),
        ];
    }

    private string? Validate(Service service, IPAddress? requested) =>
        requested is null || !_pool.Contains(requested) ? $"is not in the pool {_pool}"
        : !FamiliesOf(service).Contains(requested.AddressFamily) ? "is of no family in spec.ipFamilies"
        : _taken.Contains(requested) && !ReferenceEquals(_holders.GetValueOrDefault(requested), service)
            ? "belongs to another service"
        : null;

    private IPAddress Take(IPAddress address)
    {
        _taken.Add(address);
        return address;
    }

    private IPAddress? Choose(Service service, AddressFamily family)
    {
        IPAddress? held = BalancerStatus.AddressesOf(service).FirstOrDefault(
            address => address.AddressFamily == family && _pool.Contains(address)
                && ReferenceEquals(_holders[address], service));
        if (held is null && !_free[family].TryDequeue(out held))
        {
            Refuse(service, $"no {NameOf(family)} address is free in the pool {_pool}; "
                + "--load-balancer-range names the pool");
        }

        return held;
    }

    private void Refuse(Service service, string why) =>
        _events.Add(PlannedEvent.Warning(service, "AllocationFailed", why));
}
