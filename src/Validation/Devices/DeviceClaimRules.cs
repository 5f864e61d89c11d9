using Keelson.Objects.ResourceV1;

namespace Keelson.Validation.Devices;

/// <summary>Device requests of claims (kubernetes, pkg/apis/resource/validation: validateDeviceClaim).</summary>
internal static class DeviceClaimRules
{
    private const int AlternativesMax = 8;
    private const string NoRequest =
        "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";

    public static void Check(DeviceClaim claim, FieldPath field, FieldFaults errors)
    {
        HashSet<string> names = NamesOf(claim);
        var shape = new KeyedListLimits<DeviceRequest>(DeviceRules.ItemsMax, each => each.Name, "name");
        DeviceRules.CheckSet(claim.Requests, shape, field.Child("requests"), errors, (request, path) =>
            CheckRequest(request, path, errors));
        FieldPath constraints = field.Child("constraints");
        DeviceRules.CheckList(claim.Constraints, DeviceRules.ItemsMax, constraints, errors, (constraint, path) =>
        {
            CheckReferences(constraint.Requests, names, path.Child("requests"), errors);
            CheckConstraint(constraint, path, errors);
        });
        FieldPath config = field.Child("config");
        DeviceRules.CheckList(claim.Config, DeviceRules.ItemsMax, config, errors, (settings, path) =>
        {
            CheckReferences(settings.Requests, names, path.Child("requests"), errors);
            DeviceRules.CheckSettings(settings.Opaque, path.Child("opaque"), errors);
        });
    }

    /// <summary>Constraints can refer to a request or to one of its alternatives.</summary>
    private static IEnumerable<string> NamesOf(DeviceRequest request) =>
        (request.FirstAvailable ?? []).Select(other => $"{request.Name}/{other.Name}").Prepend(request.Name);

    private static void CheckConstraint(DeviceConstraint constraint, FieldPath field, FieldFaults errors)
    {
        if (constraint is { MatchAttribute: null, DistinctAttribute: null }
            && errors.Features.Has(Feature.DRAConsumableCapacity))
        {
            errors.Required(field, "exactly one of \"matchAttribute\" or \"distinctAttribute\" is required");
        }
        else if (constraint.MatchAttribute is not null || constraint.DistinctAttribute is null)
        {
            // With both, only the first counts.
            CheckMatch(constraint.MatchAttribute, field.Child("matchAttribute"), errors);
        }
        else
        {
            CheckMatch(constraint.DistinctAttribute, field.Child("distinctAttribute"), errors);
        }
    }

    /// <summary>The attribute by which devices are compared needs a fully qualified name.</summary>
    private static void CheckMatch(string? attribute, FieldPath field, FieldFaults errors)
    {
        if (attribute is null)
        {
            errors.Required(field);
            return;
        }

        DeviceRules.CheckQualifiedName(attribute, field, errors);
        errors.InvalidIf(field, attribute, attribute.Contains('/', StringComparison.Ordinal) ? null
            : DeviceRules.IsDeclarative(errors)
                ? "a fully qualified name must be a domain and a name separated by a slash"
            : attribute.Length > 0 ? "must include a domain" : null);
    }

    private static void CheckRequest(DeviceRequest request, FieldPath field, FieldFaults errors)
    {
        const string Detail = "exactly one of `exactly` or `firstAvailable` is required";
        bool hasAlternatives = request.FirstAvailable is { Count: > 0 };
        errors.InvalidIf(field.Child("name"), request.Name, Names.FaultsOfDnsLabel(request.Name));
        if (request.Exactly is not null && hasAlternatives)
        {
            errors.Invalid(field, FieldValue.Null, $"{Detail}, but multiple fields are set");
            if (DeviceRules.IsDeclarative(errors))
            {
                return;
            }
        }

        if (request.Exactly is { } wanted)
        {
            FieldPath path = field.Child("exactly");
            CheckDevices(wanted.DeviceClassName, wanted.Selectors, path, errors);
            CheckCount(wanted.AllocationMode, wanted.Count, path, errors);
            DeviceTaintRules.Check(wanted.Tolerations, path.Child("tolerations"), errors);
            DeviceSharingRules.CheckRequests(wanted.Capacity, path.Child("capacity"), errors);
        }

        if (hasAlternatives)
        {
            CheckAlternatives(request.FirstAvailable, field.Child("firstAvailable"), errors);
        }
        else if (request.Exactly is null)
        {
            errors.Required(field, Detail);
        }
    }

    private static void CheckAlternatives(List<DeviceSubRequest>? requests, FieldPath field, FieldFaults errors)
    {
        DeviceRules.CheckSet(requests, new(AlternativesMax, each => each.Name, "name"), field, errors, (each, path) =>
        {
            errors.InvalidIf(path.Child("name"), each.Name, Names.FaultsOfDnsLabel(each.Name));
            CheckDevices(each.DeviceClassName, each.Selectors, path, errors);
            CheckCount(each.AllocationMode, each.Count, path, errors);
            DeviceTaintRules.Check(each.Tolerations, path.Child("tolerations"), errors);
            DeviceSharingRules.CheckRequests(each.Capacity, path.Child("capacity"), errors);
        });
    }

    private static void CheckDevices(
        string className, List<DeviceSelector>? selectors, FieldPath field, FieldFaults errors)
    {
        FieldPath name = field.Child("deviceClassName");
        if (className.Length == 0)
        {
            errors.Required(name);
        }
        else
        {
            errors.InvalidIf(name, className, Names.FaultsOfSubdomain(className));
        }

        DeviceRules.CheckSelectors(selectors, field.Child("selectors"), errors);
    }

    private static void CheckCount(string mode, long count, FieldPath field, FieldFaults errors)
    {
        if (mode is not ("All" or "ExactCount"))
        {
            errors.NotSupported(field.Child("allocationMode"), mode, "All", "ExactCount");
        }
        else if (mode == "All" && count != 0)
        {
            errors.Invalid(field.Child("count"), count, "must not be specified when allocationMode is 'All'");
        }
        else if (mode == "ExactCount" && count <= 0)
        {
            errors.Invalid(field.Child("count"), count, "must be greater than zero");
        }
    }

    public static void CheckReferences(
        List<string>? references, HashSet<string> names, FieldPath field, FieldFaults errors)
    {
        DeviceRules.CheckSet(references, new(DeviceRules.ItemsMax, name => name), field, errors, (name, path) =>
            CheckReference(name, names, path, errors));
    }

    public static void CheckReference(string reference, HashSet<string> names, FieldPath field, FieldFaults errors)
    {
        string[] parts = reference.Split('/');
        foreach (string part in parts.Length > 2 ? [] : parts)
        {
            errors.InvalidIf(field, part, Names.FaultsOfDnsLabel(part));
        }

        if (parts.Length > 2 || !names.Contains(reference))
        {
            errors.Invalid(field, reference, NoRequest);
        }
    }

    /// <summary>The names by which a claim's requests and their alternatives are referred to.</summary>
    /// <remarks>Of requests with the same name, the last one counts.</remarks>
    public static HashSet<string> NamesOf(DeviceClaim claim) =>
        [.. (claim.Requests ?? []).GroupBy(static request => request.Name).SelectMany(same => NamesOf(same.Last()))];
}
