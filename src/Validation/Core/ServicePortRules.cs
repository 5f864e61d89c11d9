using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>
/// kubernetes, pkg/apis/core/validation: validateServicePort, and the part of ValidateService for all ports.
/// </summary>
internal static class ServicePortRules
{
    public static void Check(ServiceSpec spec, FieldPath field, FieldFaults errors)
    {
        HashSet<string> names = new(StringComparer.Ordinal);
        for (int index = 0; index < (spec.Ports?.Count ?? 0); index++)
        {
            ServicePort port = spec.Ports![index];
            FieldPath path = field.At(index);
            if (port.Name.Length > 0)
            {
                errors.InvalidIf(path.Child("name"), port.Name, Names.FaultsOfDnsLabel(port.Name));
                if (!names.Add(port.Name))
                {
                    errors.Duplicate(path.Child("name"), port.Name);
                }
            }
            else if (spec.Ports.Count > 1)
            {
                errors.Required(path.Child("name"));
            }

            errors.InvalidOutside(path.Child("port"), port.Port, 1, NetworkRules.PortMax);
            if (port.Protocol is not ("SCTP" or "TCP" or "UDP"))
            {
                errors.NotSupported(path.Child("protocol"), port.Protocol, "SCTP", "TCP", "UDP");
            }

            NetworkRules.CheckPort(port.TargetPort, path.Child("targetPort"), errors);

            if (port.AppProtocol is { } protocol)
            {
                errors.InvalidIf(path.Child("appProtocol"), protocol, Names.FaultsOfQualifiedName(protocol));
            }
        }
    }

    public static void CheckUnique(ServiceSpec spec, FieldPath field, FieldFaults errors)
    {
        HashSet<(string Protocol, int Port)> nodePorts = [];
        HashSet<(string Protocol, int Port)> ports = [];
        for (int index = 0; index < (spec.Ports?.Count ?? 0); index++)
        {
            ServicePort port = spec.Ports![index];
            FieldPath nodePort = field.At(index).Child("nodePort");
            if (port.NodePort != 0 && spec.Type == "ClusterIP")
            {
                errors.Forbidden(nodePort, "may not be used when `type` is 'ClusterIP'");
            }

            if (port.NodePort != 0 && !nodePorts.Add((port.Protocol, port.NodePort)))
            {
                errors.Duplicate(nodePort, port.NodePort);
            }

            if (!ports.Add((port.Protocol, port.Port)))
            {
                errors.Duplicate(field.At(index), FieldValue.Of(port, ServicePort.WriteJson));
            }
        }
    }
}
