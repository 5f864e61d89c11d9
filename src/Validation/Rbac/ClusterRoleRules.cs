using Keelson.Objects.MetaV1;
using Keelson.Objects.RbacV1;

namespace Keelson.Validation.Rbac;

/// <summary>kubernetes, pkg/apis/rbac/validation: ValidateClusterRole.</summary>
internal sealed class ClusterRoleRules : RulesOf<ClusterRole>
{
    protected override void Check(ClusterRole value, FieldFaults errors)
    {
        PolicyRuleRules.Check(value.Rules, false, errors);
        if (value.AggregationRule is not { } aggregation)
        {
            return;
        }

        FieldPath field = FieldPath.Of("aggregationRule", "clusterRoleSelectors");
        List<LabelSelector> selectors = aggregation.ClusterRoleSelectors ?? [];
        if (selectors.Count == 0)
        {
            errors.Required(field, "at least one clusterRoleSelector required if aggregationRule is non-nil");
        }

        for (int index = 0; index < selectors.Count; index++)
        {
            LabelRules.CheckSelector(selectors[index], field.At(index), errors);
            if (LabelRules.Read(selectors[index]) is null)
            {
                errors.Invalid(field.At(index), FieldValue.Null, "invalid label selector.");
            }
        }
    }
}
