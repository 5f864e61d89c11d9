using Keelson.Objects.RbacV1;

namespace Keelson.Validation.Rbac;

/// <summary>kubernetes, pkg/apis/rbac/validation: ValidateRoleBinding, ValidateRoleBindingUpdate.</summary>
internal sealed class RoleBindingRules : RulesOf<RoleBinding>
{
    protected override void Check(RoleBinding value, FieldFaults errors)
    {
        RoleReferenceRules.Check(value.RoleRef, [nameof(Role), nameof(ClusterRole)], errors);
        RoleReferenceRules.CheckSubjects(value.Subjects, true, errors);
    }

    protected override void CheckChange(RoleBinding value, RoleBinding before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        RoleReferenceRules.CheckSame(value.RoleRef, before.RoleRef, errors);
    }
}
