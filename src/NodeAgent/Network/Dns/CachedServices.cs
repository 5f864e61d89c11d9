using System.Net;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Network.Dns;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>Finds services in the informers, which keep the indexes up to date object by object.</summary>
internal sealed class CachedServices : IServiceSource
{
    private const string ByAddress = "names-address";

    private readonly SharedInformer<Service> _services;
    private readonly SharedInformer<EndpointSlice> _slices;
    private readonly ServiceSlices _byService;

    public CachedServices(SharedInformer<Service> services, SharedInformer<EndpointSlice> slices)
    {
        _services = services;
        _slices = slices;
        services.AddIndex(ByAddress, static service => TextsOf(ServiceKeys.AddressesOf(service)));
        slices.AddIndex(ByAddress, static slice => TextsOf(ServiceKeys.AddressesOf(slice)));
        _byService = new ServiceSlices(slices);
    }

    /// <inheritdoc cref="DnsServerOptions.LocalPods"/>
    public LocalPods? LocalPods { get; init; }

    public bool IsComplete => _services.HasSynced && _slices.HasSynced;

    public Service? Find(string ns, string name) => _services.Lister.Find(ns, name);

    public bool HasServices(string ns) => _services.Lister.List(ns).Count > 0;

    public IReadOnlyList<EndpointSlice> SlicesOf(Service service)
    {
        IReadOnlyList<EndpointSlice> slices = _byService.Of(ObjectKey.Of(service));
        return LocalPods?.Correct(service, slices) ?? slices;
    }

    public IEnumerable<Service> ServicesAt(IPAddress address) => _slices.Lister.ByIndex(ByAddress, address.ToString())
        .Select(slice => Find(slice.Metadata.Namespace, ServiceKeys.ServiceOf(slice) ?? "")).OfType<Service>()
        .Concat(_services.Lister.ByIndex(ByAddress, address.ToString()));

    private static IEnumerable<string> TextsOf(IEnumerable<IPAddress> addresses) =>
        addresses.Select(static address => address.ToString()).Distinct();
}
