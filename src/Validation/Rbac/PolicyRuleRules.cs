using Keelson.Objects.RbacV1;

namespace Keelson.Validation.Rbac;

/// <summary>Rules of roles (kubernetes, pkg/apis/rbac/validation: ValidatePolicyRule).</summary>
internal static class PolicyRuleRules
{
    public static void Check(List<PolicyRule>? rules, bool isNamespaced, FieldFaults errors)
    {
        for (int index = 0; index < (rules?.Count ?? 0); index++)
        {
            CheckOne(rules![index], isNamespaced, FieldPath.Of("rules").At(index), errors);
        }
    }

    private static void CheckOne(PolicyRule rule, bool isNamespaced, FieldPath field, FieldFaults errors)
    {
        bool hasGroups = rule.ApiGroups is { Count: > 0 };
        bool hasResources = rule.Resources is { Count: > 0 };
        if (rule.Verbs is not { Count: > 0 })
        {
            errors.Required(field.Child("verbs"), "verbs must contain at least one value");
        }

        if (rule.NonResourceURLs is { Count: > 0 } paths)
        {
            FieldPath path = field.Child("nonResourceURLs");
            if (isNamespaced)
            {
                errors.Invalid(path, paths, "namespaced rules cannot apply to non-resource URLs");
            }

            if (hasGroups || hasResources || rule.ResourceNames is { Count: > 0 })
            {
                errors.Invalid(
                    path, paths, "rules cannot apply to both regular resources and non-resource URLs");
            }

            return;
        }

        if (!hasGroups)
        {
            errors.Required(field.Child("apiGroups"), "resource rules must supply at least one api group");
        }

        if (!hasResources)
        {
            errors.Required(field.Child("resources"), "resource rules must supply at least one resource");
        }
    }
}
