using Keelson.Objects.Codecs;
using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>kubernetes, pkg/apis/core/validation: ValidateEndpoints.</summary>
internal sealed class EndpointsRules : RulesOf<Endpoints>
{
    protected override void Check(Endpoints value, FieldFaults faults)
    {
        for (int index = 0; index < (value.Subsets?.Count ?? 0); index++)
        {
            EndpointSubset subset = value.Subsets![index];
            FieldPath field = FieldPath.Of("subsets").At(index);
            if (subset is { Addresses: not { Count: > 0 }, NotReadyAddresses: not { Count: > 0 } })
            {
                faults.Required(field, "must specify `addresses` or `notReadyAddresses`");
            }

            CheckAddresses(subset.Addresses ?? [], field.Child("addresses"), faults);
            CheckAddresses(subset.NotReadyAddresses ?? [], field.Child("notReadyAddresses"), faults);
            CheckPorts(subset.Ports ?? [], field.Child("ports"), faults);
        }
    }

    /// <summary>
    /// Only changed subsets are checked, so that the API server's own endpoints, which may be loopback addresses, can
    /// still be labelled.
    /// </summary>
    protected override void CheckChange(Endpoints value, Endpoints before, FieldFaults faults)
    {
        if (!ListCodec.AreEqual(value.Subsets, before.Subsets, EndpointSubset.AreEqual))
        {
            CheckWhole(value, faults);
        }
    }

    private static void CheckAddresses(List<EndpointAddress> addresses, FieldPath field, FieldFaults faults)
    {
        for (int index = 0; index < addresses.Count; index++)
        {
            EndpointAddress address = addresses[index];
            FieldPath path = field.At(index);
            faults.InvalidIf(path.Child("ip"), address.Ip, NetworkRules.FaultOfAddress(address.Ip));
            if (address.Hostname.Length > 0)
            {
                faults.InvalidIf(path.Child("hostname"), address.Hostname, Names.FaultsOfDnsLabel(address.Hostname));
            }

            if (address.NodeName is { } node)
            {
                faults.InvalidIf(path.Child("nodeName"), node, Names.FaultsOfSubdomain(node));
            }

            if (NetworkAddress.TryParse(address.Ip, out _))
            {
                NetworkRules.CheckReachable(address.Ip, path.Child("ip"), faults);
            }
            else
            {
                faults.Invalid(path.Child("ip"), address.Ip, "must be a valid IP address");
            }
        }
    }

    private static void CheckPorts(List<EndpointPort> ports, FieldPath field, FieldFaults faults)
    {
        for (int index = 0; index < ports.Count; index++)
        {
            EndpointPort port = ports[index];
            FieldPath path = field.At(index);
            if (port.Name.Length > 0)
            {
                faults.InvalidIf(path.Child("name"), port.Name, Names.FaultsOfDnsLabel(port.Name));
            }
            else if (ports.Count > 1)
            {
                faults.Required(path.Child("name"));
            }

            faults.InvalidOutside(path.Child("port"), port.Port, 1, NetworkRules.PortMax);
            if (port.AppProtocol is { } protocol)
            {
                faults.InvalidIf(path.Child("appProtocol"), protocol, Names.FaultsOfQualifiedName(protocol));
            }
        }
    }
}
