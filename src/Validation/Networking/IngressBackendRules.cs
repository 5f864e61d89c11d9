using Keelson.Objects.NetworkingV1;

namespace Keelson.Validation.Networking;

/// <summary>Targets of requests (kubernetes, pkg/apis/networking/validation: validateIngressBackend).</summary>
internal static class IngressBackendRules
{
    private static readonly string[] ForbiddenParts = ["//", "/./", "/../", "%2f", "%2F"];
    private static readonly string[] ForbiddenEnds = ["/..", "/."];

    public static void Check(IngressBackend backend, FieldPath field, FieldFaults faults)
    {
        if (backend is { Resource: not null, Service: not null })
        {
            faults.Invalid(field, "", "cannot set both resource and service backends");
        }
        else if (backend.Resource is { } resource)
        {
            CheckReference(resource.ApiGroup, resource.Kind, resource.Name, field.Child("resource"), faults);
        }
        else if (backend.Service is { } service)
        {
            CheckService(service, field, faults);
        }
        else
        {
            faults.Invalid(field, "", "resource or service backend is required");
        }
    }

    public static void CheckPath(HTTPIngressPath path, FieldPath field, FieldFaults faults)
    {
        if (path.PathType is null)
        {
            faults.Required(field.Child("pathType"), "pathType must be specified");
            return;
        }

        if (path.PathType is not ("Exact" or "ImplementationSpecific" or "Prefix"))
        {
            faults.NotSupported(
                field.Child("pathType"), path.PathType, "Exact", "ImplementationSpecific", "Prefix");
            Check(path.Backend, field.Child("backend"), faults);
            return;
        }

        FieldPath fieldPath = field.Child("path");
        bool isFree = path.PathType == "ImplementationSpecific";
        if (!path.Path.StartsWith('/') && !(isFree && path.Path.Length == 0))
        {
            faults.Invalid(fieldPath, path.Path, "must be an absolute path");
        }

        foreach (string part in isFree ? [] : ForbiddenParts)
        {
            if (path.Path.Contains(part, StringComparison.Ordinal))
            {
                faults.Invalid(fieldPath, path.Path, $"must not contain '{part}'");
            }
        }

        foreach (string end in isFree ? [] : ForbiddenEnds)
        {
            if (path.Path.EndsWith(end, StringComparison.Ordinal))
            {
                faults.Invalid(fieldPath, path.Path, $"cannot end with '{end}'");
            }
        }

        Check(path.Backend, field.Child("backend"), faults);
    }

    /// <summary>A reference to an object of any kind, whose parts are used in a path.</summary>
    public static void CheckReference(string? group, string kind, string name, FieldPath field, FieldFaults faults)
    {
        if (group is not null)
        {
            faults.InvalidIf(field.Child("apiGroup"), group, Names.FaultsOfSubdomain(group));
        }

        ScaleTargetRules.CheckReference(kind, name, field, faults);
    }

    private static void CheckService(IngressServiceBackend service, FieldPath field, FieldFaults faults)
    {
        FieldPath fieldPath = field.Child("service");
        if (service.Name.Length == 0)
        {
            faults.Required(fieldPath.Child("name"));
        }
        else
        {
            faults.InvalidIf(fieldPath.Child("name"), service.Name, Names.FaultsOfDns1035Label(service.Name));
        }

        ServiceBackendPort port = service.Port;
        if (port.Name.Length > 0 && port.Number != 0)
        {
            faults.Invalid(field, "", "cannot set both port name & port number");
        }
        else if (port.Name.Length > 0)
        {
            faults.InvalidIf(fieldPath.Child("port").Child("name"), port.Name, Names.FaultsOfPortName(port.Name));
        }
        else if (port.Number != 0)
        {
            faults.InvalidIf(
                fieldPath.Child("port").Child("number"), port.Number, NetworkRules.FaultOfPort(port.Number));
        }
        else
        {
            faults.Required(field, "port name or number is required");
        }
    }
}
