using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Network.Dns;

/// <summary>What an <see cref="IServiceSource"/> finds objects by.</summary>
internal static class ServiceKeys
{
    public static string? ServiceOf(EndpointSlice slice) =>
        slice.Metadata.Labels?.GetValueOrDefault(WellKnown.ServiceNameLabel);

    public static IEnumerable<IPAddress> AddressesOf(Service service) =>
        Addresses.ParseAll(service.Spec.ClusterIPs is { Count: > 0 } all ? all : [service.Spec.ClusterIP]);

    /// <summary>The addresses that have a reverse name. Most pods have none, and cost no memory here.</summary>
    public static IEnumerable<IPAddress> AddressesOf(EndpointSlice slice) =>
        (slice.Endpoints ?? []).Where(endpoint => HasReverseName(slice, endpoint))
        .SelectMany(endpoint => AddressesOf(slice, endpoint));

    public static IEnumerable<IPAddress> AddressesOf(EndpointSlice slice, Endpoint endpoint) =>
        slice.AddressType == "FQDN" ? [] : Addresses.ParseAll(endpoint.Addresses);

    public static bool HasReverseName(EndpointSlice slice, Endpoint endpoint) =>
        endpoint.Hostname is { Length: > 0 } || slice.Metadata.Labels?.ContainsKey(WellKnown.HeadlessLabel) == true;
}
