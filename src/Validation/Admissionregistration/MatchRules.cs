using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.Validation.Admissionregistration;

/// <summary>
/// Which requests a policy or a webhook is for (kubernetes, pkg/apis/admissionregistration/validation:
/// validateMatchResources, validateMatchConditions).
/// </summary>
internal static class MatchRules
{
    private const int ConditionsMax = 64;

    public static void Check(MatchResources match, FieldPath field, FieldFaults errors)
    {
        CheckChoice(match.MatchPolicy, field.Child("matchPolicy"), errors, "Equivalent", "Exact");
        LabelRules.CheckSelector(match.NamespaceSelector, field.Child("namespaceSelector"), errors);
        LabelRules.CheckSelector(match.ObjectSelector, field.Child("objectSelector"), errors);
        CheckRules(match.ResourceRules ?? [], field.Child("resourceRules"), errors);
        CheckRules(match.ExcludeResourceRules ?? [], field.Child("excludeResourceRules"), errors);
    }

    public static void Check(
        List<MatchCondition> conditions, AdmissionCompiler compiler, FieldPath field, FieldFaults errors)
    {
        if (conditions.Count > ConditionsMax)
        {
            errors.TooMany(field, conditions.Count, ConditionsMax);
        }

        HashSet<string> names = new(StringComparer.Ordinal);
        foreach ((int index, MatchCondition condition) in conditions.Index())
        {
            FieldPath own = field.At(index);
            if (condition.Expression.Trim() is { Length: > 0 } source)
            {
                compiler.Compile(source, ExpressionUse.Condition).Report(own.Child("expression"), errors);
            }
            else
            {
                errors.Required(own.Child("expression"));
            }

            if (condition.Name.Length == 0)
            {
                errors.Required(own.Child("name"));
                continue;
            }

            errors.InvalidIf(own.Child("name"), condition.Name, Names.FaultsOfQualifiedName(condition.Name));
            if (!names.Add(condition.Name))
            {
                errors.Duplicate(own.Child("name"), condition.Name);
            }
        }
    }

    /// <summary>A missing value has no error.</summary>
    public static void CheckChoice(
        string? value, FieldPath field, FieldFaults errors, params ReadOnlySpan<string> supported)
    {
        if (value is not null && !supported.Contains(value))
        {
            errors.NotSupported(field, value, supported);
        }
    }

    private static void CheckRules(List<NamedRuleWithOperations> rules, FieldPath field, FieldFaults errors)
    {
        foreach ((int index, NamedRuleWithOperations rule) in rules.Index())
        {
            HashSet<string> seen = new(StringComparer.Ordinal);
            foreach ((int position, string name) in (rule.ResourceNames ?? []).Index())
            {
                FieldPath own = field.At(index).Child("resourceNames").At(position);
                errors.InvalidIf(own, name, Names.FaultsOfPathSegment(name));
                if (!seen.Add(name))
                {
                    errors.Duplicate(own, name);
                }
            }

            var plain = new RuleWithOperations
            {
                Operations = rule.Operations,
                ApiGroups = rule.ApiGroups,
                ApiVersions = rule.ApiVersions,
                Resources = rule.Resources,
            };
            WebhookScopeRules.Check(plain, field.At(index), errors);
        }
    }
}
