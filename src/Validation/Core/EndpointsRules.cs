using Keelson.Objects.Codecs;
using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>kubernetes, pkg/apis/core/validation: ValidateEndpoints.</summary>
internal sealed class EndpointsRules : RulesOf<Endpoints>
{
    protected override void Check(Endpoints value, FieldFaults errors)
    {
        for (int index = 0; index < (value.Subsets?.Count ?? 0); index++)
        {
            EndpointSubset subset = value.Subsets![index];
            FieldPath field = FieldPath.Of("subsets").At(index);
            if (subset is { Addresses: not { Count: > 0 }, NotReadyAddresses: not { Count: > 0 } })
            {
                errors.Required(field, "must specify `addresses` or `notReadyAddresses`");
            }

            CheckAddresses(subset.Addresses ?? [], field.Child("addresses"), errors);
            CheckAddresses(subset.NotReadyAddresses ?? [], field.Child("notReadyAddresses"), errors);
            CheckPorts(subset.Ports ?? [], field.Child("ports"), errors);
        }
    }

    /// <summary>
    /// Only changed subsets are checked, so that the API server's own endpoints, which may be loopback addresses, can
    /// still be labelled.
    /// </summary>
    protected override void CheckChange(Endpoints value, Endpoints before, FieldFaults errors)
    {
        if (!ListCodec.AreEqual(value.Subsets, before.Subsets, EndpointSubset.AreEqual))
        {
            CheckWhole(value, errors);
        }
    }

    private static void CheckAddresses(List<EndpointAddress> addresses, FieldPath field, FieldFaults errors)
    {
        for (int index = 0; index < addresses.Count; index++)
        {
            EndpointAddress address = addresses[index];
            FieldPath path = field.At(index);
            errors.InvalidIf(path.Child("ip"), address.Ip, NetworkRules.ValidateAddress(address.Ip));
            if (address.Hostname.Length > 0)
            {
                errors.InvalidIf(path.Child("hostname"), address.Hostname, Names.FaultsOfDnsLabel(address.Hostname));
            }

            if (address.NodeName is { } node)
            {
                errors.InvalidIf(path.Child("nodeName"), node, Names.FaultsOfSubdomain(node));
            }

            if (NetworkAddress.TryParse(address.Ip, out _))
            {
                NetworkRules.CheckReachable(address.Ip, path.Child("ip"), errors);
            }
            else
            {
                errors.Invalid(path.Child("ip"), address.Ip, "must be a valid IP address");
            }
        }
    }

    private static void CheckPorts(List<EndpointPort> ports, FieldPath field, FieldFaults errors)
    {
        for (int index = 0; index < ports.Count; index++)
        {
            EndpointPort port = ports[index];
            FieldPath path = field.At(index);
            if (port.Name.Length > 0)
            {
                errors.InvalidIf(path.Child("name"), port.Name, Names.FaultsOfDnsLabel(port.Name));
            }
            else if (ports.Count > 1)
            {
                errors.Required(path.Child("name"));
            }

            errors.InvalidOutside(path.Child("port"), port.Port, 1, NetworkRules.PortMax);
            if (port.AppProtocol is { } protocol)
            {
                errors.InvalidIf(path.Child("appProtocol"), protocol, Names.FaultsOfQualifiedName(protocol));
            }
        }
    }
}
