using System.Net;
using Keelson.Client;
using Keelson.Network;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.NodeAgent.Network;

/// <summary>
/// Where this node sends its pods' connections to the Service kubernetes, if the masters' own addresses cannot be
/// reached from here: to the public addresses or the load balancer through which its tunnels lead.
/// </summary>
/// <param name="addresses">Those of the last run, so that a restart interrupts nothing.</param>
internal sealed class ApiDetour(IEnumerable<IPEndPoint> addresses)
{
    private volatile IPEndPoint[] _addresses = [.. addresses];

    public event Action? Changed;

    public static ObjectKey Service { get; } = new("default", "kubernetes");

    /// <summary>Empty if the Service's endpoints can be reached.</summary>
    public IReadOnlyList<IPEndPoint> Addresses => _addresses;

    /// <summary>Whether this node reaches a master only at its public address, and so is in another network.</summary>
    public bool CrossesNat { get; set; }

    public void Set(IEnumerable<IPEndPoint> addresses)
    {
        IPEndPoint[] next = [.. addresses.Distinct().OrderBy(static each => $"{each}", StringComparer.Ordinal)];
        if (!next.SequenceEqual(_addresses))
        {
            _addresses = next;
            Changed?.Invoke();
        }
    }

    /// <summary>The slices from which this node makes the Service's rules. A slice has one port.</summary>
    public IReadOnlyList<EndpointSlice> Replace(IReadOnlyList<EndpointSlice> slices)
    {
        EndpointSlice[] replaced =
        [
            .. from slice in slices.Take(1)
               from address in _addresses
               where slice.AddressType == $"{address.Address.Family}"
               select new EndpointSlice
               {
                   Metadata = slice.Metadata,
                   AddressType = slice.AddressType,
                   Endpoints = [new() { Addresses = [$"{address.Address}"] }],
                   Ports = [.. slice.Ports?.Take(1).Select(port => WithNumber(port, address.Port)) ?? []],
               },
        ];
        return replaced.Length > 0 ? replaced : slices;
    }

    private static Objects.DiscoveryV1.EndpointPort WithNumber(Objects.DiscoveryV1.EndpointPort port, int number) =>
        new() { Name = port.Name, Protocol = port.Protocol, Port = number };
}
