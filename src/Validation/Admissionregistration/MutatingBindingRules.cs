using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.Validation.Admissionregistration;

/// <summary>kubernetes, pkg/apis/admissionregistration/validation: ValidateMutatingAdmissionPolicyBinding.</summary>
internal sealed class MutatingBindingRules : RulesOf<MutatingAdmissionPolicyBinding>
{
    protected override void Check(MutatingAdmissionPolicyBinding value, FieldFaults errors)
    {
        MutatingAdmissionPolicyBindingSpec spec = value.Spec;
        PolicyBindingRules.CheckShared(spec.PolicyName, spec.ParamRef, spec.MatchResources, errors);
        MutatingPolicyRules.RefuseDeletions(spec.MatchResources, FieldPath.Of("spec", "matchResources"), errors);
    }
}
