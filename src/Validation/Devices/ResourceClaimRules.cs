using Keelson.Objects.ResourceV1;

namespace Keelson.Validation.Devices;

/// <summary>
/// kubernetes, pkg/apis/resource/validation: ValidateResourceClaim, ValidateResourceClaimUpdate,
/// ValidateResourceClaimStatusUpdate.
/// </summary>
internal sealed class ResourceClaimRules : RulesOf<ResourceClaim>
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");
    private static readonly FieldPath Status = FieldPath.Of("status");

    protected override void Check(ResourceClaim value, FieldFaults errors) =>
        DeviceClaimRules.Check(value.Spec.Devices, Spec.Child("devices"), errors);

    protected override void CheckChange(ResourceClaim value, ResourceClaim before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        if (!value.Spec.DeepEquals(before.Spec))
        {
            errors.Immutable(Spec, FieldValue.Of(value.Spec, ResourceClaimSpec.WriteJson));
            CheckWhole(value, errors);
        }
    }

    /// <summary>An allocation is immutable and can only be removed as a whole.</summary>
    protected override void CheckStatusChange(ResourceClaim value, ResourceClaim before, FieldFaults errors)
    {
        AllocationResult? given = value.Status.Allocation;
        if (given is null && value.Status.ReservedFor is { Count: > 0 })
        {
            errors.Forbidden(Status.Child("reservedFor"), "may not be specified when `allocated` is not set");
        }

        if (given is not null && before.Status.Allocation is { } old && !given.DeepEquals(old))
        {
            errors.Immutable(Status.Child("allocation"), FieldValue.Of(given, AllocationResult.WriteJson));
        }
    }
}
