using Keelson.Objects.RbacV1;

namespace Keelson.Validation.Rbac;

/// <summary>kubernetes, pkg/apis/rbac/validation: ValidateRole.</summary>
internal sealed class RoleRules : RulesOf<Role>
{
    protected override void Check(Role value, FieldFaults errors) =>
        PolicyRuleRules.Check(value.Rules, true, errors);
}
