using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Network.Dns;

/// <summary>
/// All records of one service, by Kubernetes' DNS specification 1.1. Beyond it, as in CoreDNS's plugin "kubernetes":
/// the endpoints of every service have names, and the service's own name has SRV records of all ports.
/// </summary>
internal sealed class ServiceNames
{
    private readonly Dictionary<string, List<ResourceRecord>> _records = [];
    private readonly IReadOnlyList<EndpointSlice> _slices;
    private readonly string _name;

    public ServiceNames(Service service, IReadOnlyList<EndpointSlice> slices, string zone)
    {
        _slices = slices;
        _name = $"{service.Metadata.Name}.{service.Metadata.Namespace}.svc.{zone}";
        IEnumerable<ResourceRecord> records = service.Spec.Type == "ExternalName"
            ? [ResourceRecord.Link(_name, RecordType.Cname, DomainName.Of(service.Spec.ExternalName))]
            : OfClusterAddresses(service).Concat(slices.SelectMany(slice => OfSlice(service, slice)));

        // An endpoint may be in two slices, and a host with two addresses is one server.
        foreach (ResourceRecord record in records.Where(CanBeSent).DistinctBy(ContentOf))
        {
            Add(record);
        }
    }

    public bool IsOf(IReadOnlyList<EndpointSlice> slices) =>
        slices.SequenceEqual(_slices, ReferenceEqualityComparer.Instance);

    /// <returns>Null if there is no such name; empty if there are only names below it.</returns>
    public IReadOnlyList<ResourceRecord>? Find(string name) => _records.GetValueOrDefault(name);

    private static bool CanBeSent(ResourceRecord record) => record.Targets.All(DomainName.IsValid);

    private static (string, RecordType, string, string?) ContentOf(ResourceRecord record) =>
        (record.Name, record.Type, Convert.ToHexString(record.Head), record.Targets.FirstOrDefault());

    private void Add(ResourceRecord record)
    {
        if (!_records.TryGetValue(record.Name, out List<ResourceRecord>? records))
        {
            _records[record.Name] = records = [];
        }

        records.Add(record);
        if (record.Type == RecordType.Srv && record.Name != _name)
        {
            _records.TryAdd(record.Name[(record.Name.IndexOf('.', StringComparison.Ordinal) + 1)..], []);
        }
    }

    private IEnumerable<ResourceRecord> OfClusterAddresses(Service service) =>
        ServiceKeys.AddressesOf(service).SelectMany(address => (service.Spec.Ports ?? [])
            .SelectMany(port => OfPort(port.Name, port.Protocol, port.Port, _name))
            .Append(ResourceRecord.Address(_name, address))
            .Append(ResourceRecord.Link(DomainName.Reverse(address), RecordType.Ptr, _name)));

    private IEnumerable<ResourceRecord> OfSlice(Service service, EndpointSlice slice) =>
        from endpoint in slice.Endpoints ?? []
        where endpoint.Conditions.Ready != false || service.Spec.PublishNotReadyAddresses
        from address in ServiceKeys.AddressesOf(slice, endpoint)
        from record in OfEndpoint(slice, endpoint, address, isHeadless: service.Spec.ClusterIP == "None")
        select record;

    private List<ResourceRecord> OfEndpoint(EndpointSlice slice, Endpoint endpoint, IPAddress address, bool isHeadless)
    {
        string dashed = $"{DomainName.Dashed(address)}.{_name}";
        string host = endpoint.Hostname is { Length: > 0 } own ? $"{own}.{_name}" : dashed;
        List<ResourceRecord> records = [ResourceRecord.Address(host, address), ResourceRecord.Address(dashed, address)];
        if (ServiceKeys.HasReverseName(slice, endpoint))
        {
            records.Add(ResourceRecord.Link(DomainName.Reverse(address), RecordType.Ptr, host));
        }

        if (isHeadless)
        {
            records.Add(ResourceRecord.Address(_name, address));

            // Programs find their peers by the SRV records of a service even if it has no port.
            records.AddRange(slice.Ports is { Count: > 0 } ports
                ? ports.SelectMany(port => OfPort(port.Name, port.Protocol, port.Port ?? 0, host))
                : OfPort(null, null, 0, host));
        }

        return records;
    }

    private IEnumerable<ResourceRecord> OfPort(string? name, string? protocol, int number, string target)
    {
        if (number is < 0 or > ushort.MaxValue)
        {
            yield break;
        }

        yield return ResourceRecord.Server(_name, (ushort)number, target);
        if (name is { Length: > 0 })
        {
            string owner = DomainName.Of($"_{name}._{(protocol is { Length: > 0 } ? protocol : "tcp")}.{_name}");
            yield return ResourceRecord.Server(owner, (ushort)number, target);
        }
    }
}
