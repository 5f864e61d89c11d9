using Keelson.Objects.StorageV1;

namespace Keelson.Validation.Storage;

/// <summary>kubernetes, pkg/apis/storage/validation: ValidateVolumeAttributesClass and its update.</summary>
internal sealed class VolumeAttributesClassRules : RulesOf<VolumeAttributesClass>
{
    protected override void Check(VolumeAttributesClass value, FieldFaults errors)
    {
        if (value.DriverName.Length == 0)
        {
            errors.Required(FieldPath.Of("driverName"));
        }
        else
        {
            string name = value.DriverName.ToLowerInvariant();
            errors.InvalidIf(FieldPath.Of("driverName"), name, Names.FaultsOfQualifiedName(name));
        }

        ParameterRules.Check(value.Parameters, false, errors);
    }

    protected override void CheckChange(VolumeAttributesClass value, VolumeAttributesClass before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        if (value.DriverName != before.DriverName)
        {
            errors.Forbidden(FieldPath.Of("driverName"), "updates to driverName are forbidden.");
        }

        if (!ParameterRules.AreSame(value.Parameters, before.Parameters))
        {
            errors.Forbidden(FieldPath.Of("parameters"), "updates to parameters are forbidden.");
        }

        CheckWhole(value, errors);
    }
}
