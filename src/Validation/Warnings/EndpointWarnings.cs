using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Validation.Warnings;

/// <summary>
/// kubernetes, pkg/registry: the strategies of endpoints and endpointslice. Controllers write canonical addresses, so
/// their many objects are not looked at.
/// </summary>
internal static class EndpointWarnings
{
    public static IEnumerable<string> Of(Endpoints value) =>
        value.Metadata.Labels?.GetValueOrDefault("endpoints.kubernetes.io/managed-by") == "endpoint-controller"
            ? []
            : (value.Subsets ?? []).SelectMany(static (subset, index) =>
                Of(subset.Addresses, FieldPath.Of("subsets").At(index).Child("addresses"))
                    .Concat(
                        Of(subset.NotReadyAddresses, FieldPath.Of("subsets").At(index).Child("notReadyAddresses"))));

    public static IEnumerable<string> Of(EndpointSlice value) =>
        value.AddressType == "FQDN"
            ? OfAddresses(value).Prepend("spec.addressType: FQDN endpoints are deprecated")
            : OfAddresses(value);

    public static IEnumerable<string> OfAddresses(EndpointSlice value) =>
        value.Metadata.Labels?.GetValueOrDefault("endpointslice.kubernetes.io/managed-by")
            is "endpointslice-controller.k8s.io" or "endpointslicemirroring-controller.k8s.io" ? []
        : (value.Endpoints ?? []).SelectMany(static (endpoint, index) =>
            AddressWarnings.Of(endpoint.Addresses, FieldPath.Of("endpoints").At(index).Child("addresses")));

    private static IEnumerable<string> Of(List<EndpointAddress>? addresses, FieldPath field) =>
        (addresses ?? []).SelectMany((address, index) => AddressWarnings.Of(address.Ip, field.At(index).Child("ip")));
}
