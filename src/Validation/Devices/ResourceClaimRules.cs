using Keelson.Objects.ResourceV1;

namespace Keelson.Validation.Devices;

/// <summary>
/// kubernetes, pkg/apis/resource/validation: ValidateResourceClaim, ValidateResourceClaimUpdate,
/// ValidateResourceClaimStatusUpdate.
/// </summary>
internal sealed class ResourceClaimRules : RulesOf<ResourceClaim>
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(ResourceClaim value, FieldFaults errors) =>
        DeviceClaimRules.Check(value.Spec.Devices, Spec.Child("devices"), errors);

    protected override void CheckChange(ResourceClaim value, ResourceClaim before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        if (!value.Spec.DeepEquals(before.Spec))
        {
            errors.Immutable(Spec, FieldValue.Of(value.Spec, ResourceClaimSpec.WriteJson));
        }
    }

    /// <summary>An allocation is immutable and can only be removed as a whole.</summary>
    protected override void CheckStatusChange(ResourceClaim value, ResourceClaim before, FieldFaults errors) =>
        ClaimStatusRules.Check(value, before, errors);
}
