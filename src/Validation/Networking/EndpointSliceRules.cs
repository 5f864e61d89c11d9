using Keelson.Objects.Codecs;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Validation.Networking;

/// <summary>kubernetes, pkg/apis/discovery/validation.</summary>
internal sealed class EndpointSliceRules : RulesOf<EndpointSlice>
{
    private const int EndpointsMax = 1000;
    private const int AddressesMax = 100;
    private const int PortsMax = 20000;
    private const int TopologyLabelsMax = 16;
    private const int HintsMax = 8;

    private static readonly FieldPath Endpoints = FieldPath.Of("endpoints");
    private static readonly FieldPath Ports = FieldPath.Of("ports");

    protected override void Check(EndpointSlice value, FieldFaults errors)
    {
        CheckPorts(value.Ports ?? [], errors);
        CheckEndpoints(value, errors);
    }

    protected override void CheckChange(EndpointSlice value, EndpointSlice before, FieldFaults errors)
    {
        int start = errors.Count;
        CheckPorts(value.Ports ?? [], errors);
        if (!ListCodec.AreEqual(value.Endpoints, before.Endpoints, Endpoint.AreEqual))
        {
            CheckEndpoints(value, errors);
        }

        CheckRest(value, start, errors);
        if (value.AddressType != before.AddressType)
        {
            errors.Immutable(FieldPath.Of("addressType"), value.AddressType);
        }
    }

    private static void CheckPorts(List<EndpointPort> ports, FieldFaults errors)
    {
        if (ports.Count > PortsMax)
        {
            errors.TooMany(Ports, ports.Count, PortsMax);
            return;
        }

        HashSet<string> names = new(StringComparer.Ordinal);
        for (int index = 0; index < ports.Count; index++)
        {
            string name = ports[index].Name ?? "";
            FieldPath field = Ports.At(index);
            if (name.Length > 0)
            {
                errors.InvalidIf(field.Child("name"), name, Names.FaultsOfDnsLabel(name));
            }

            if (!names.Add(name))
            {
                errors.Duplicate(field.Child("name"), name);
            }

            if (ports[index].AppProtocol is { } protocol)
            {
                errors.InvalidIf(field.Child("appProtocol"), protocol, Names.FaultsOfQualifiedName(protocol));
            }
        }
    }

    private static void CheckEndpoints(EndpointSlice value, FieldFaults errors)
    {
        List<Endpoint> endpoints = value.Endpoints ?? [];
        if (endpoints.Count > EndpointsMax)
        {
            errors.TooMany(Endpoints, endpoints.Count, EndpointsMax);
            return;
        }

        for (int index = 0; index < endpoints.Count; index++)
        {
            CheckEndpoint(endpoints[index], value.AddressType, Endpoints.At(index), errors);
        }
    }

    private static void CheckEndpoint(Endpoint endpoint, string type, FieldPath field, FieldFaults errors)
    {
        List<string> addresses = endpoint.Addresses ?? [];
        if (addresses.Count == 0)
        {
            errors.Required(field.Child("addresses"), "must contain at least 1 address");
        }
        else if (addresses.Count > AddressesMax)
        {
            errors.TooMany(field.Child("addresses"), addresses.Count, AddressesMax);
        }

        for (int index = 0; index < addresses.Count; index++)
        {
            CheckAddress(addresses[index], index, type, field.Child("addresses"), errors);
        }

        if (endpoint.NodeName is { } node)
        {
            errors.InvalidIf(field.Child("nodeName"), node, Names.FaultsOfSubdomain(node));
        }

        FieldPath topology = field.Child("deprecatedTopology");
        if (endpoint.DeprecatedTopology?.Count > TopologyLabelsMax)
        {
            errors.TooMany(topology, endpoint.DeprecatedTopology.Count, TopologyLabelsMax);
        }

        LabelRules.Check(endpoint.DeprecatedTopology, topology, errors);
        if (endpoint.Hostname is { } host)
        {
            errors.InvalidIf(field.Child("hostname"), host, Names.FaultsOfDnsLabel(host));
        }

        CheckHints(
            endpoint.Hints?.ForZones?.ConvertAll(zone => zone.Name) ?? [],
            Names.FaultsOfLabelValue,
            field.Child("hints").Child("forZones"),
            errors);
        CheckHints(
            endpoint.Hints is { ForZones.Count: > HintsMax } ? []
                : endpoint.Hints?.ForNodes?.ConvertAll(node => node.Name) ?? [],
            Names.FaultsOfSubdomain,
            field.Child("hints").Child("forNodes"),
            errors);
    }

    private static void CheckAddress(
        string address, int index, string type, FieldPath field, FieldFaults errors)
    {
        if (type == "FQDN")
        {
            CheckDomain(address, field.At(index), errors);
        }
        else if (type is "IPv4" or "IPv6")
        {
            // As upstream, only IPv4 addresses may have another form than the canonical one.
            string? error =
                type == "IPv6" ? NetworkRules.CheckCanonicalAddress(address) : NetworkRules.ValidateAddress(address);
            FieldFaults target = error is not null && NetworkRules.IsUnambiguous(address) ? errors.Strict : errors;
            target.InvalidIf(field.At(index), address, error);
            if (error is null && NetworkRules.IsVersion6(address) != (type == "IPv6"))
            {
                errors.Invalid(field, address, $"must be an {type} address");
            }

            // Also for another form, about which an upgraded cluster only warns.
            NetworkRules.CheckReachable(address, field.At(index), errors);
        }
    }

    /// <summary>The error about a label that is too long shows only that label.</summary>
    private static void CheckDomain(string name, FieldPath field, FieldFaults errors)
    {
        if (errors.Require(field, name) && Names.FaultsOfFullDomain(name) is { Count: > 0 } found)
        {
            string? label = Array.Find(name.Split('.'), part => Names.FaultsOfDnsLabel(part).SequenceEqual(found));
            errors.InvalidIf(field, label ?? name, found);
        }
    }

    private static void CheckHints(
        List<string> names, Func<string, IReadOnlyList<string>> errorsOf, FieldPath field, FieldFaults errors)
    {
        if (names.Count > HintsMax)
        {
            errors.TooMany(field, names.Count, HintsMax);
            return;
        }

        HashSet<string> seen = new(StringComparer.Ordinal);
        for (int index = 0; index < names.Count; index++)
        {
            if (!seen.Add(names[index]))
            {
                errors.Duplicate(field.At(index).Child("name"), names[index]);
            }

            errors.InvalidIf(field.At(index).Child("name"), names[index], errorsOf(names[index]));
        }
    }
}
