using Keelson.Objects.ResourceV1;

namespace Keelson.Validation.Devices;

/// <summary>kubernetes, pkg/apis/resource/validation: ValidateDeviceClass, ValidateDeviceClassUpdate.</summary>
internal sealed class DeviceClassRules : RulesOf<DeviceClass>
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(DeviceClass value, FieldFaults errors)
    {
        DeviceRules.CheckSelectors(value.Spec.Selectors, Spec.Child("selectors"), errors);
        DeviceRules.CheckList(value.Spec.Config, DeviceRules.ItemsMax, Spec.Child("config"), errors, (config, place) =>
            DeviceRules.CheckSettings(config.Opaque, place.Child("opaque"), errors));
        if (value.Spec.ExtendedResourceName is { } name && !DeviceClaims.IsExtendedResource(name))
        {
            errors.Invalid(Spec.Child("extendedResourceName"), name, "must be a valid extended resource name");
        }
    }
}
