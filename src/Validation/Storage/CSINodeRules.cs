using Keelson.Objects.StorageV1;

namespace Keelson.Validation.Storage;

/// <summary>kubernetes, pkg/apis/storage/validation: ValidateCSINode, ValidateCSINodeUpdate.</summary>
internal sealed class CSINodeRules : RulesOf<CSINode>
{
    private const int NodeIDLengthMax = 256;

    private static readonly FieldPath Drivers = FieldPath.Of("spec", "drivers");

    protected override void Check(CSINode value, FieldFaults errors)
    {
        List<CSINodeDriver> drivers = value.Spec.Drivers ?? [];
        HashSet<string> names = new(StringComparer.Ordinal);
        for (int index = 0; index < drivers.Count; index++)
        {
            FieldPath field = Drivers.At(index);
            CheckDriver(drivers[index], field, errors);
            if (!names.Add(drivers[index].Name))
            {
                errors.Duplicate(field.Child("name"), drivers[index].Name);
            }
        }
    }

    /// <summary>A driver's entry is immutable; it can only be added or removed.</summary>
    protected override void CheckChange(CSINode value, CSINode before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        Dictionary<string, CSINodeDriver> old = new(StringComparer.Ordinal);
        foreach (CSINodeDriver driver in before.Spec.Drivers ?? [])
        {
            old[driver.Name] = driver;
        }

        foreach (CSINodeDriver driver in value.Spec.Drivers ?? [])
        {
            if (old.TryGetValue(driver.Name, out CSINodeDriver? same)
                && !WithMutableOf(same, driver, errors).DeepEquals(driver))
            {
                errors.Immutable(Drivers, FieldValue.Of(value.Spec, CSINodeSpec.WriteJson));
            }
        }
    }

    /// <summary>From 1.35 on, nodes keep the number of volumes up to date.</summary>
    private static CSINodeDriver WithMutableOf(CSINodeDriver before, CSINodeDriver driver, FieldFaults errors)
    {
        CSINodeDriver old = before.Clone();
        if (errors.Features.Has(Feature.MutableCSINodeAllocatableCount))
        {
            old.Allocatable = driver.Allocatable;
        }

        return old;
    }

    private static void CheckDriver(CSINodeDriver driver, FieldPath field, FieldFaults errors)
    {
        VolumeSourceRules.CheckDriver(driver.Name, field.Child("name"), errors);
        if (driver.NodeID.Length == 0)
        {
            errors.Required(field.Child("nodeID"));
        }
        else if (System.Text.Encoding.UTF8.GetByteCount(driver.NodeID) > NodeIDLengthMax)
        {
            errors.Invalid(field.Child("nodeID"), driver.NodeID, $"must be {NodeIDLengthMax} characters or less");
        }

        errors.InvalidIfNegative(field.Child("allocatable").Child("count"), driver.Allocatable?.Count);

        HashSet<string> keys = new(StringComparer.Ordinal);
        foreach (string key in driver.TopologyKeys ?? [])
        {
            if (!keys.Add(key))
            {
                errors.Duplicate(field, key);
            }

            if (key.Length == 0)
            {
                errors.Required(field);
            }

            errors.InvalidIf(field, key, Names.FaultsOfQualifiedName(key));
        }
    }
}
