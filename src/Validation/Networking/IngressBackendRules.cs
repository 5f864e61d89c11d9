using Keelson.Objects.NetworkingV1;

namespace Keelson.Validation.Networking;

/// <summary>Targets of requests (kubernetes, pkg/apis/networking/validation: validateIngressBackend).</summary>
internal static class IngressBackendRules
{
    private static readonly string[] ForbiddenParts = ["//", "/./", "/../", "%2f", "%2F"];
    private static readonly string[] ForbiddenEnds = ["/..", "/."];

    public static void Check(IngressBackend backend, FieldPath field, FieldFaults errors)
    {
        if (backend is { Resource: not null, Service: not null })
        {
            errors.Invalid(field, "", "cannot set both resource and service backends");
        }
        else if (backend.Resource is { } resource)
        {
            CheckReference(resource.ApiGroup, resource.Kind, resource.Name, field.Child("resource"), errors);
        }
        else if (backend.Service is { } service)
        {
            CheckService(service, field, errors);
        }
        else
        {
            errors.Invalid(field, "", "resource or service backend is required");
        }
    }

    public static void CheckPath(HTTPIngressPath path, FieldPath field, FieldFaults errors)
    {
        if (path.PathType is null)
        {
            errors.Required(field.Child("pathType"), "pathType must be specified");
            return;
        }

        if (path.PathType is not ("Exact" or "ImplementationSpecific" or "Prefix"))
        {
            errors.NotSupported(
                field.Child("pathType"), path.PathType, "Exact", "ImplementationSpecific", "Prefix");
            Check(path.Backend, field.Child("backend"), errors);
            return;
        }

        FieldPath fieldPath = field.Child("path");
        bool isFree = path.PathType == "ImplementationSpecific";
        if (!path.Path.StartsWith('/') && !(isFree && path.Path.Length == 0))
        {
            errors.Invalid(fieldPath, path.Path, "must be an absolute path");
        }

        foreach (string part in isFree ? [] : ForbiddenParts)
        {
            if (path.Path.Contains(part, StringComparison.Ordinal))
            {
                errors.Invalid(fieldPath, path.Path, $"must not contain '{part}'");
            }
        }

        foreach (string end in isFree ? [] : ForbiddenEnds)
        {
            if (path.Path.EndsWith(end, StringComparison.Ordinal))
            {
                errors.Invalid(fieldPath, path.Path, $"cannot end with '{end}'");
            }
        }

        Check(path.Backend, field.Child("backend"), errors);
    }

    /// <summary>A reference to an object of any kind, whose parts are used in a path.</summary>
    public static void CheckReference(string? group, string kind, string name, FieldPath field, FieldFaults errors)
    {
        if (group is not null)
        {
            errors.InvalidIf(field.Child("apiGroup"), group, Names.FaultsOfSubdomain(group));
        }

        ScaleTargetRules.CheckReference(kind, name, field, errors);
    }

    private static void CheckService(IngressServiceBackend service, FieldPath field, FieldFaults errors)
    {
        FieldPath fieldPath = field.Child("service");
        if (service.Name.Length == 0)
        {
            errors.Required(fieldPath.Child("name"));
        }
        else
        {
            errors.InvalidIf(
                fieldPath.Child("name"), service.Name, ServiceNameRules.RuleOf(errors.Features)(service.Name));
        }

        ServiceBackendPort port = service.Port;
        if (port.Name.Length > 0 && port.Number != 0)
        {
            errors.Invalid(field, "", "cannot set both port name & port number");
        }
        else if (port.Name.Length > 0)
        {
            errors.InvalidIf(fieldPath.Child("port").Child("name"), port.Name, Names.FaultsOfPortName(port.Name));
        }
        else if (port.Number != 0)
        {
            errors.InvalidIf(
                fieldPath.Child("port").Child("number"), port.Number, NetworkRules.ValidatePort(port.Number));
        }
        else
        {
            errors.Required(field, "port name or number is required");
        }
    }
}
