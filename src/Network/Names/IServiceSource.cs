using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Network.Names;

/// <summary>The objects that names come from. An object that changes is replaced by another instance.</summary>
internal interface IServiceSource
{
    /// <summary>All objects have been read once: what is not found does not exist.</summary>
    bool IsComplete { get; }

    Service? Find(string ns, string name);

    bool HasServices(string ns);

    IReadOnlyList<EndpointSlice> SlicesOf(Service service);

    /// <summary>Those that have the address by <see cref="ServiceKeys"/>, as their own or in a slice.</summary>
    IEnumerable<Service> ServicesAt(IPAddress address);
}
