using Keelson.Objects.NetworkingV1;

namespace Keelson.Validation.Networking;

/// <summary>kubernetes, pkg/apis/networking/validation: ValidateServiceCIDR, ValidateServiceCIDRUpdate.</summary>
internal sealed class ServiceCIDRRules : RulesOf<ServiceCIDR>
{
    private static readonly FieldPath Ranges = FieldPath.Of("spec", "cidrs");

    protected override void Check(ServiceCIDR value, FieldFaults errors)
    {
        List<string> ranges = value.Spec.Cidrs ?? [];
        if (ranges.Count == 0)
        {
            errors.Required(Ranges, "at least one CIDR required");
        }
        else if (ranges.Count > 2)
        {
            errors.Invalid(
                Ranges, FieldValue.Of(value.Spec, ServiceCIDRSpec.WriteJson), "may only hold up to 2 values");
            return;
        }

        for (int index = 0; index < ranges.Count; index++)
        {
            errors.InvalidIf(Ranges.At(index), ranges[index], NetworkRules.ValidateCanonicalRange(ranges[index]));
        }

        if (ranges.TrueForAll(static range => NetworkRange.TryParse(range, out _))
            && !NetworkRules.AreOfDifferentVersions(ranges))
        {
            errors.Invalid(
                Ranges,
                ranges,
                "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64");
        }
    }

    protected override void CheckChange(ServiceCIDR value, ServiceCIDR before, FieldFaults errors)
    {
        List<string> ranges = value.Spec.Cidrs ?? [];
        List<string> rangesBefore = before.Spec.Cidrs ?? [];
        bool mayFollow = ranges.Count >= rangesBefore.Count && ranges.Count <= 2;
        for (int index = 0; mayFollow && index < rangesBefore.Count; index++)
        {
            if (ranges[index] != rangesBefore[index])
            {
                errors.Immutable(Ranges.At(index), ranges[index]);
            }
        }

        // A second range of the other IP version can be added later.
        if (!mayFollow)
        {
            errors.Immutable(Ranges, ranges);
        }
        else if (ranges.Count > rangesBefore.Count)
        {
            CheckWhole(value, errors);
        }
    }
}
