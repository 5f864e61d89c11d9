using Keelson.Objects.ResourceV1;

namespace Keelson.Validation.Devices;

/// <summary>
/// kubernetes, pkg/apis/resource/validation: ValidateResourceClaimTemplate, ValidateResourceClaimTemplateUpdate.
/// </summary>
internal sealed class ResourceClaimTemplateRules : RulesOf<ResourceClaimTemplate>
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(ResourceClaimTemplate value, FieldFaults errors)
    {
        ObjectMetaRules.CheckTemplate(value.Spec.Metadata, Spec.Child("metadata"), errors);
        DeviceClaimRules.Check(value.Spec.Spec.Devices, Spec.Child("spec").Child("devices"), errors);
    }

    protected override void CheckChange(ResourceClaimTemplate value, ResourceClaimTemplate before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        if (!value.Spec.DeepEquals(before.Spec))
        {
            errors.Immutable(Spec, FieldValue.Of(value.Spec, ResourceClaimTemplateSpec.WriteJson));
            CheckWhole(value, errors);
        }
    }
}
