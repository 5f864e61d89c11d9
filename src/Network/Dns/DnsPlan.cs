using System.Runtime.CompilerServices;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Network.Dns;

/// <summary>
/// Answers questions from the services as they are now. The records of a service are made when it is first asked for,
/// and kept as long as it and its slices stay the same. Safe for parallel use.
/// </summary>
internal sealed class DnsPlan
{
    private const string SchemaVersion = "1.1.0";
    private const int AliasesMax = 8;
    private const int DnsPort = 53;

    private static readonly DnsMessage Failure = new() { Code = ResponseCode.ServFail };

    private readonly ConditionalWeakTable<Service, ServiceNames> _made = [];
    private readonly IServiceSource _source;
    private readonly string _zone;
    private readonly string _suffix;
    private readonly ResourceRecord[] _authority;
    private readonly Dictionary<string, ResourceRecord[]> _fixed;

    /// <summary>Configurations of nginx and others refer to the cluster's DNS by this service's name.</summary>
    private readonly Service _kubeDns;

    /// <param name="domain">Such as "cluster.local".</param>
    /// <param name="own">The addresses at which the server responds.</param>
    /// <exception cref="ArgumentException">The domain is no name.</exception>
    public DnsPlan(IServiceSource source, string domain, IReadOnlyList<IPAddress> own)
    {
        _source = source;
        _zone = DomainName.Of(domain);
        _suffix = $".{_zone}";
        if (!DomainName.IsValid($"dns-version{_suffix}"))
        {
            throw new ArgumentException($"expected a cluster domain such as cluster.local, found \"{domain}\"");
        }

        string server = $"ns.dns{_suffix}";
        _authority = [ResourceRecord.StartOfAuthority(_zone, server)];
        _fixed = new Dictionary<string, ResourceRecord[]>
        {
            [_zone] = [_authority[0], ResourceRecord.Link(_zone, RecordType.NS, server)],
            [server] = [.. own.Select(address => ResourceRecord.Address(server, address))],
            [$"dns-version{_suffix}"] = [ResourceRecord.Text($"dns-version{_suffix}", SchemaVersion)],
            [$"dns{_suffix}"] = [],
            [$"pod{_suffix}"] = [],
            [$"svc{_suffix}"] = [],
            [$"kube-system.svc{_suffix}"] = [],
        };
        _kubeDns = CreateKubeDns(own);
    }

    public PlannedResponse Respond(string name, RecordType type) => Respond(name, type, []);

    private static Service CreateKubeDns(IReadOnlyList<IPAddress> own) => new()
    {
        Metadata = new ObjectMeta { Namespace = "kube-system", Name = "kube-dns" },
        Spec = new ServiceSpec
        {
            ClusterIPs = [.. own.Select(static address => address.ToString())],
            Ports =
            [
                new ServicePort { Name = "dns", Protocol = "UDP", Port = DnsPort },
                new ServicePort { Name = "dns-tcp", Protocol = "TCP", Port = DnsPort },
            ],
        },
    };

    /// <summary>Follows CNAME records; the aliases are those that led to the name.</summary>
    private PlannedResponse Respond(string name, RecordType type, ResourceRecord[] aliases)
    {
        bool isInZone = name == _zone || name.EndsWith(_suffix, StringComparison.Ordinal);
        IPAddress? address = isInZone ? null : DomainName.ParseReverse(name);
        if ((isInZone || address is not null) && (!_source.IsComplete || aliases.Length > AliasesMax))
        {
            return new PlannedResponse(Failure);
        }

        IReadOnlyList<ResourceRecord>? records = isInZone ? Find(name) : FindReverse(name, address);
        if (records is null && !isInZone)
        {
            return new PlannedResponse(new DnsMessage { Answers = aliases }, Outside: name);
        }

        if (records is [{ Type: RecordType.Cname } alias] && type is not (RecordType.Cname or RecordType.Any))
        {
            return Respond(alias.Targets[0], type, [.. aliases, alias]);
        }

        ResourceRecord[] found = [.. (records ?? []).Where(record => record.Type == type || type == RecordType.Any)];
        return new PlannedResponse(new DnsMessage
        {
            Bits = HeaderBits.Authoritative,
            Code = records is null ? ResponseCode.NXDomain : ResponseCode.NoError,
            Answers = aliases.Length == 0 ? found : [.. aliases, .. found],
            Authority = found.Length == 0 && isInZone ? _authority : [],
            Additional = type is RecordType.Srv or RecordType.NS ? AddressesOfTargets(name, found) : [],
        });
    }

    /// <summary>The targets of a name's records belong to the same service as the name.</summary>
    private ResourceRecord[] AddressesOfTargets(string name, ResourceRecord[] records)
    {
        bool isBelowZone = name.EndsWith(_suffix, StringComparison.Ordinal);
        ServiceNames? service = isBelowZone ? FindService(LabelsOf(name)) : null;
        return
        [
            .. records.Select(static record => record.Targets[0]).Distinct()
                .SelectMany(target => service?.Find(target) ?? _fixed.GetValueOrDefault(target) ?? [])
                .Where(static record => record.Type is RecordType.A or RecordType.Aaaa),
        ];
    }

    /// <returns>Null if there is no such name; empty if there are only names below it.</returns>
    private IReadOnlyList<ResourceRecord>? Find(string name)
    {
        if (_fixed.TryGetValue(name, out ResourceRecord[]? records))
        {
            return records;
        }

        return LabelsOf(name) switch
        {
            [_, "pod"] => [],
            [string host, _, "pod"] =>
                DomainName.ParseDashed(host) is { } address ? [ResourceRecord.Address(name, address)] : null,
            [string ns, "svc"] => _source.HasServices(ns) ? [] : null,
            string[] labels => FindService(labels)?.Find(name),
        };
    }

    private List<ResourceRecord>? FindReverse(string name, IPAddress? address)
    {
        if (address is null)
        {
            return null;
        }

        List<ResourceRecord> records =
            [.. _source.ServicesAt(address).Distinct().SelectMany(service => NamesOf(service).Find(name) ?? [])];
        return records.Count > 0 ? records : FindService(["kube-dns", "kube-system", "svc"])?.Find(name)?.ToList();
    }

    private string[] LabelsOf(string name) => name[..^_suffix.Length].Split('.');

    private ServiceNames? FindService(string[] labels) =>
        labels is not [.., string name, string ns, "svc"] ? null
        : _source.Find(ns, name) is { } service ? NamesOf(service, labels)
        : name == _kubeDns.Metadata.Name && ns == _kubeDns.Metadata.Namespace ? NamesOf(_kubeDns)
        : null;

    /// <summary>
    /// Nearly all questions are for a cluster IP or its ports. Those cost no records of endpoints, however many there
    /// are and however often they change.
    /// </summary>
    private ServiceNames NamesOf(Service service, string[] labels) =>
        service.Spec.ClusterIP == "None" || (labels is [string host, _, _, _] && !host.StartsWith('_'))
            ? NamesOf(service)
            : _made.GetOrAdd(service, static (one, zone) => new ServiceNames(one, [], zone), _zone);

    private ServiceNames NamesOf(Service service)
    {
        IReadOnlyList<EndpointSlice> slices = _source.SlicesOf(service);
        if (!_made.TryGetValue(service, out ServiceNames? names) || !names.IsOf(slices))
        {
            names = new ServiceNames(service, slices, _zone);
            _made.AddOrUpdate(service, names);
        }

        return names;
    }
}
