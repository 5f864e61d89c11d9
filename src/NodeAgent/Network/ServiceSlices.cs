using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Network.Dns;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.NodeAgent.Network;

/// <summary>
/// Finds the slices of a service, by one index for the proxy, the name server and the load balancers.
/// </summary>
internal sealed class ServiceSlices
{
    private const string ByService = "network-service";

    private readonly ILister<EndpointSlice> _slices;

    public ServiceSlices(SharedInformer<EndpointSlice> slices)
    {
        slices.AddIndex(ByService, IndexOf);
        _slices = slices.Lister;
    }

    /// <summary>The key of the slice's service; without a name if it has none.</summary>
    public static ObjectKey KeyOf(EndpointSlice slice) =>
        new(slice.Metadata.Namespace, ServiceKeys.ServiceOf(slice) ?? "");

    public IReadOnlyList<EndpointSlice> Of(ObjectKey service) => _slices.ByIndex(ByService, service.ToString());

    private static IEnumerable<string> IndexOf(EndpointSlice slice) => [KeyOf(slice).ToString()];
}
