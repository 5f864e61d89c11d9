using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Network.Dns;

/// <summary>The objects that names come from. An object that changes is replaced by another instance.</summary>
internal interface IServiceSource
{
    /// <summary>All objects have been read once: what is not found does not exist.</summary>
    bool IsComplete { get; }

    Service? Find(string ns, string name);

    bool HasServices(string ns);

    IReadOnlyList<EndpointSlice> SlicesOf(Service service);

    /// <summary>The services that have this address as a cluster IP, or as an endpoint with a reverse name.</summary>
    IEnumerable<Service> ServicesAt(IPAddress address);
}
