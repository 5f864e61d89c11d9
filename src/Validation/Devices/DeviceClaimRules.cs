using Keelson.Objects.ResourceV1;

namespace Keelson.Validation.Devices;

/// <summary>
/// Device requests of claims (kubernetes, pkg/apis/resource/validation: validateDeviceClaim).
/// </summary>
internal static class DeviceClaimRules
{
    private const int AlternativesMax = 8;
    private const string NoRequest =
        "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";

    public static void Check(DeviceClaim claim, FieldPath field, FieldFaults faults)
    {
        HashSet<string> names = [.. (claim.Requests ?? []).SelectMany(NamesOf)];
        FieldPath requests = field.Child("requests");
        DeviceRules.CheckList(claim.Requests, DeviceRules.ItemsMax, requests, faults, (request, path) =>
            CheckRequest(request, path, faults));
        DeviceRules.CheckUnique(claim.Requests?.Select(static request => request.Name), "name", requests, faults);
        FieldPath constraints = field.Child("constraints");
        DeviceRules.CheckList(claim.Constraints, DeviceRules.ItemsMax, constraints, faults, (constraint, path) =>
        {
            CheckReferences(constraint.Requests, names, path.Child("requests"), faults);
            CheckMatch(constraint.MatchAttribute, path.Child("matchAttribute"), faults);
        });
        FieldPath config = field.Child("config");
        DeviceRules.CheckList(claim.Config, DeviceRules.ItemsMax, config, faults, (settings, path) =>
        {
            CheckReferences(settings.Requests, names, path.Child("requests"), faults);
            DeviceRules.CheckSettings(settings.Opaque, path.Child("opaque"), faults);
        });
    }

    /// <summary>Constraints can refer to a request or to one of its alternatives.</summary>
    private static IEnumerable<string> NamesOf(DeviceRequest request) =>
        (request.FirstAvailable ?? []).Select(other => $"{request.Name}/{other.Name}").Prepend(request.Name);

    /// <summary>All devices must have the same value of this attribute, which needs a fully qualified name.</summary>
    private static void CheckMatch(string? attribute, FieldPath field, FieldFaults faults)
    {
        if (attribute is null)
        {
            faults.Required(field);
            return;
        }

        DeviceRules.CheckQualifiedName(attribute, field, faults);
        if (attribute.Length > 0 && !attribute.Contains('/', StringComparison.Ordinal))
        {
            faults.Invalid(field, attribute, "must include a domain");
        }
    }

    private static void CheckRequest(DeviceRequest request, FieldPath field, FieldFaults faults)
    {
        const string Detail = "exactly one of `exactly` or `firstAvailable` is required";
        bool hasAlternatives = request.FirstAvailable is { Count: > 0 };
        faults.InvalidIf(field.Child("name"), request.Name, Names.FaultsOfDnsLabel(request.Name));
        if (request.Exactly is not null && hasAlternatives)
        {
            faults.Invalid(field, FieldValue.Null, $"{Detail}, but multiple fields are set");
        }
        else if (request.Exactly is { } wanted)
        {
            FieldPath path = field.Child("exactly");
            CheckDevices(wanted.DeviceClassName, wanted.Selectors, path, faults);
            CheckCount(wanted.AllocationMode, wanted.Count, path, faults);
        }
        else if (hasAlternatives)
        {
            FieldPath alternatives = field.Child("firstAvailable");
            DeviceRules.CheckList(request.FirstAvailable, AlternativesMax, alternatives, faults, (other, path) =>
            {
                faults.InvalidIf(path.Child("name"), other.Name, Names.FaultsOfDnsLabel(other.Name));
                CheckDevices(other.DeviceClassName, other.Selectors, path, faults);
                CheckCount(other.AllocationMode, other.Count, path, faults);
            });
            DeviceRules.CheckUnique(
                request.FirstAvailable!.Select(static other => other.Name), "name", alternatives, faults);
        }
        else
        {
            faults.Required(field, Detail);
        }
    }

    private static void CheckDevices(
        string className, List<DeviceSelector>? selectors, FieldPath field, FieldFaults faults)
    {
        FieldPath name = field.Child("deviceClassName");
        if (className.Length == 0)
        {
            faults.Required(name);
        }
        else
        {
            faults.InvalidIf(name, className, Names.FaultsOfSubdomain(className));
        }

        DeviceRules.CheckSelectors(selectors, field.Child("selectors"), faults);
    }

    private static void CheckCount(string mode, long count, FieldPath field, FieldFaults faults)
    {
        if (mode is not ("All" or "ExactCount"))
        {
            faults.NotSupported(field.Child("allocationMode"), mode, "All", "ExactCount");
        }
        else if (mode == "All" && count != 0)
        {
            faults.Invalid(field.Child("count"), count, "must not be specified when allocationMode is 'All'");
        }
        else if (mode == "ExactCount" && count <= 0)
        {
            faults.Invalid(field.Child("count"), count, "must be greater than zero");
        }
    }

    private static void CheckReferences(
        List<string>? references, HashSet<string> names, FieldPath field, FieldFaults faults)
    {
        DeviceRules.CheckList(references, DeviceRules.ItemsMax, field, faults, (reference, path) =>
        {
            string[] parts = reference.Split('/');
            foreach (string part in parts.Length > 2 ? [] : parts)
            {
                faults.InvalidIf(path, part, Names.FaultsOfDnsLabel(part));
            }

            if (!names.Contains(reference))
            {
                faults.Invalid(path, reference, NoRequest);
            }
        });
        DeviceRules.CheckUnique(references, null, field, faults);
    }
}
