using Keelson.ApiServer.Registry.Strategies;
using Keelson.Objects.CoreV1;
using Keelson.Objects.NetworkingV1;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>
/// Compares the addresses in services with their IPAddress records. All services must be added before the records.
/// </summary>
internal sealed class AddressAudit
{
    private readonly HashSet<(NetworkAddress Address, string Holder)> _mismatches = [];

    /// <summary>The node ports of all services.</summary>
    public List<int> Ports { get; } = [];

    /// <summary>Services that lack an address, a family or a node port.</summary>
    public List<string> Incomplete { get; } = [];

    /// <summary>Addresses that a service names without a record, and records without such a service.</summary>
    public IReadOnlyCollection<(NetworkAddress Address, string Holder)> Mismatches => _mismatches;

    public void Add(Service service)
    {
        string holder = AddressHolders.NameOf(service);
        Ports.AddRange(ServiceClaims.PortsOf(service.Spec));
        _mismatches.UnionWith(ServiceClaims.AddressesOf(service.Spec).Select(address => (address, holder)));
        if (IsIncomplete(service.Spec))
        {
            Incomplete.Add(holder);
        }
    }

    public void Add(IPAddress value)
    {
        if (!NetworkAddress.TryParse(value.Metadata.Name, out NetworkAddress address))
        {
            return;
        }

        foreach (string holder in AddressHolders.Of(value))
        {
            // Users may reserve an address with an object of their own, whatever its parent is.
            if (!_mismatches.Remove((address, holder)) && AddressHolders.IsMadeByServer(value))
            {
                _mismatches.Add((address, holder));
            }
        }
    }

    private static bool IsIncomplete(ServiceSpec spec) => ServiceFields.HasAddress(spec)
        && (spec is not { IpFamilies.Count: > 0, IpFamilyPolicy: not null, ClusterIPs.Count: > 0 }
            || (spec.ClusterIP != "None" && spec.ClusterIPs.Count < spec.IpFamilies.Count)
            || (ServiceFields.HasHealthPort(spec) && spec.HealthCheckNodePort == 0)
            || (NodePortAllocator.AllocatesPorts(spec)
                && (spec.Ports ?? []).Exists(static port => port.NodePort == 0)));
}
