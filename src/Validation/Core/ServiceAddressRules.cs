using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>
/// Cluster IPs of services, at most one per IP version (kubernetes, pkg/apis/core/validation:
/// ValidateServiceClusterIPsRelatedFields, validateUpgradeDowngradeClusterIPs).
/// </summary>
internal static class ServiceAddressRules
{
    private const string NotChanged = "may not change once set";

    private static readonly FieldPath Spec = FieldPath.Of("spec");
    private static readonly FieldPath Addresses = Spec.Child("clusterIPs");
    private static readonly FieldPath Families = Spec.Child("ipFamilies");

    /// <summary>A headless service has no address; its DNS name resolves to its pods.</summary>
    public static bool IsHeadless(ServiceSpec spec) => spec.ClusterIPs is ["None"];

    public static void Check(ServiceSpec spec, FieldFaults errors)
    {
        if (spec.Type == "ExternalName")
        {
            return;
        }

        List<string> addresses = spec.ClusterIPs ?? [];
        if (spec.ClusterIP.Length > 0 && addresses.Count == 0)
        {
            errors.Required(Addresses);
        }
        else if (spec.ClusterIP.Length > 0 && addresses[0] != spec.ClusterIP)
        {
            errors.Invalid(Addresses, addresses, "first value must match `clusterIP`");
        }
        else if (spec.ClusterIP.Length == 0 && addresses.Count > 0)
        {
            errors.Invalid(Addresses, addresses, "must be empty when `clusterIP` is not specified");
        }

        CheckFamilies(spec.IpFamilies ?? [], errors);
        if (!CheckAddresses(addresses, errors))
        {
            return;
        }

        if (addresses.Count > 1 && addresses.DistinctBy(NetworkRules.IsVersion6).Count() == 1)
        {
            errors.Invalid(Addresses, addresses, "may specify no more than one IP for each IP family");
        }

        if (!IsHeadless(spec))
        {
            CheckMatch(addresses, spec.IpFamilies ?? [], errors);
        }
    }

    /// <summary>The first address is immutable; a secondary one can be added and removed.</summary>
    public static void CheckChange(ServiceSpec value, ServiceSpec before, FieldFaults errors)
    {
        if (value.Type == "ExternalName" || before.Type == "ExternalName")
        {
            return;
        }

        bool isHeadless = IsHeadless(value);
        bool wasHeadless = IsHeadless(before);
        if (!isHeadless || !wasHeadless)
        {
            CheckList(value, value.ClusterIPs ?? [], before.ClusterIPs ?? [], Addresses, errors);
        }

        if (!isHeadless && !wasHeadless)
        {
            CheckList(value, value.IpFamilies ?? [], before.IpFamilies ?? [], Families, errors);
        }
    }

    private static void CheckList(
        ServiceSpec spec, List<string> value, List<string> before, FieldPath field, FieldFaults errors)
    {
        string word = field == Addresses ? "clusterIP" : "ipFamily";
        if (value.Count == 0 && before.Count > 0)
        {
            errors.Invalid(field.At(0), value, $"primary {word} can not be unset");
        }

        int common = value.Count == before.Count ? value.Count : Math.Min(1, Math.Min(value.Count, before.Count));
        for (int index = 0; index < common; index++)
        {
            if (value[index] != before[index])
            {
                errors.Invalid(field.At(field == Addresses ? index : 0), value, NotChanged);
            }
        }

        if (before.Count > 1 && value.Count == 1 && spec.IpFamilyPolicy != "SingleStack")
        {
            errors.Invalid(
                Spec.Child("ipFamilyPolicy"),
                spec.IpFamilyPolicy,
                $"must be set to 'SingleStack' when releasing the secondary {word}");
        }
    }

    private static void CheckFamilies(List<string> families, FieldFaults errors)
    {
        HashSet<string> seen = new(StringComparer.Ordinal);
        for (int index = 0; index < families.Count; index++)
        {
            if (families[index] is not ("IPv4" or "IPv6"))
            {
                errors.NotSupported(Families.At(index), families[index], "IPv4", "IPv6");
            }

            if (!seen.Add(families[index]))
            {
                errors.Duplicate(Families.At(index), families[index]);
            }
        }
    }

    private static bool CheckAddresses(List<string> addresses, FieldFaults errors)
    {
        bool areValid = true;
        for (int index = 0; index < addresses.Count; index++)
        {
            if (index == 0 && addresses[0] == "None")
            {
                if (addresses.Count > 1)
                {
                    areValid = false;
                    errors.Invalid(Addresses, addresses, "'None' must be the first and only value");
                }
            }
            else if (NetworkRules.ValidateAddress(addresses[index]) is { } error)
            {
                areValid = false;
                errors.Invalid(Addresses.At(index), addresses[index], error);
            }
        }

        if (addresses.Count > 2)
        {
            errors.Invalid(Addresses, addresses, "may only hold up to 2 values");
        }

        return areValid;
    }

    private static void CheckMatch(List<string> addresses, List<string> families, FieldFaults errors)
    {
        for (int index = 0; index < Math.Min(addresses.Count, families.Count); index++)
        {
            if (families[index] == (NetworkRules.IsVersion6(addresses[index]) ? "IPv4" : "IPv6"))
            {
                errors.Invalid(
                    Addresses.At(index),
                    addresses[index],
                    $"expected an {families[index]} value as indicated by `ipFamilies[{index}]`");
            }
        }
    }
}
