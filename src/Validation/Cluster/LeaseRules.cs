using Keelson.Objects.CoordinationV1;

namespace Keelson.Validation.Cluster;

/// <summary>kubernetes, pkg/apis/coordination/validation: ValidateLeaseSpec.</summary>
internal sealed class LeaseRules : RulesOf<Lease>
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(Lease value, FieldFaults errors)
    {
        LeaseSpec spec = value.Spec;
        if (spec.LeaseDurationSeconds <= 0)
        {
            errors.Invalid(
                Spec.Child("leaseDurationSeconds"), spec.LeaseDurationSeconds, "must be greater than 0");
        }

        errors.InvalidIfNegative(Spec.Child("leaseTransitions"), spec.LeaseTransitions);
    }
}
