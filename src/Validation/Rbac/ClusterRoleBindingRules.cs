using Keelson.Objects.RbacV1;

namespace Keelson.Validation.Rbac;

/// <summary>kubernetes, pkg/apis/rbac/validation: ValidateClusterRoleBinding and its update.</summary>
internal sealed class ClusterRoleBindingRules : RulesOf<ClusterRoleBinding>
{
    protected override void Check(ClusterRoleBinding value, FieldFaults errors)
    {
        RoleReferenceRules.Check(value.RoleRef, [nameof(ClusterRole)], errors);
        RoleReferenceRules.CheckSubjects(value.Subjects, false, errors);
    }

    protected override void CheckChange(ClusterRoleBinding value, ClusterRoleBinding before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        RoleReferenceRules.CheckSame(value.RoleRef, before.RoleRef, errors);
    }
}
