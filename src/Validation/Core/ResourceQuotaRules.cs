using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>kubernetes, pkg/apis/core/validation: ValidateResourceQuota, ValidateResourceQuotaUpdate.</summary>
internal sealed class ResourceQuotaRules : RulesOf<ResourceQuota>
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");
    private static readonly FieldPath Status = FieldPath.Of("status");

    private static readonly string[] ForPods =
    [
        "pods", "cpu", "memory", "limits.cpu", "limits.memory", "requests.cpu", "requests.memory",
    ];

    protected override void Check(ResourceQuota value, FieldFaults errors)
    {
        ResourceQuotaSpec spec = value.Spec;
        CheckAmounts(spec.Hard, Spec.Child("hard"), errors);
        CheckScopes(spec, errors);
        CheckSelector(spec, errors);
    }

    protected override void CheckChange(ResourceQuota value, ResourceQuota before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        if (!(value.Spec.Scopes ?? []).ToHashSet().SetEquals(before.Spec.Scopes ?? []))
        {
            errors.Immutable(Spec.Child("scopes"), value.Spec.Scopes);
        }
    }

    protected override void CheckStatusChange(ResourceQuota value, ResourceQuota before, FieldFaults errors)
    {
        CheckAmounts(value.Status.Hard, Status.Child("hard"), errors);
        CheckAmounts(value.Status.Used, Status.Child("used"), errors);
    }

    private static void CheckAmounts(Dictionary<string, Quantity>? amounts, FieldPath field, FieldFaults errors)
    {
        foreach ((string name, Quantity amount) in amounts ?? [])
        {
            FieldPath path = field.Key(name);
            _ = ResourceRules.CheckName(name, path, errors);
            if (!name.Contains('/', StringComparison.Ordinal) && !ResourceRules.IsQuotaResource(name))
            {
                errors.Invalid(path, name, "must be a standard resource for quota");
            }

            ResourceRules.CheckAmount(name, amount, path, errors);
        }
    }

    private static void CheckScopes(ResourceQuotaSpec spec, FieldFaults errors)
    {
        FieldPath field = Spec.Child("scopes");
        HashSet<string> unsupported = FindUnsupported(spec.Scopes ?? [], spec);
        foreach (string scope in spec.Scopes ?? [])
        {
            if (!IsScope(scope))
            {
                errors.Invalid(field, spec.Scopes, "unsupported scope");
            }

            if (unsupported.Contains(scope))
            {
                errors.Invalid(field, spec.Scopes, "unsupported scope applied to resource");
            }
        }

        if (Conflict(spec.Scopes ?? []))
        {
            errors.Invalid(field, spec.Scopes, "conflicting scopes");
        }
    }

    private static void CheckSelector(ResourceQuotaSpec spec, FieldFaults errors)
    {
        FieldPath field = Spec.Child("scopeSelector").Child("matchExpressions");
        List<ScopedResourceSelectorRequirement> expressions = spec.ScopeSelector?.MatchExpressions ?? [];
        List<string> scopes = expressions.ConvertAll(static expression => expression.ScopeName);
        HashSet<string> unsupported = FindUnsupported(scopes, spec);
        foreach (ScopedResourceSelectorRequirement expression in expressions)
        {
            if (!IsScope(expression.ScopeName))
            {
                errors.Invalid(field.Child("scopeName"), expression.ScopeName, "unsupported scope");
            }

            if (unsupported.Contains(expression.ScopeName))
            {
                errors.Invalid(
                    field,
                    FieldValue.Of(spec.ScopeSelector, ScopeSelector.WriteJson),
                    "unsupported scope applied to resource");
            }

            CheckOperator(expression, field, errors);
        }

        if (Conflict(scopes))
        {
            errors.Invalid(field, spec.Scopes, "conflicting scopes");
        }
    }

    private static void CheckOperator(
        ScopedResourceSelectorRequirement expression, FieldPath field, FieldFaults errors)
    {
        bool hasValues = expression.Values is { Count: > 0 };
        if (expression.ScopeName is not ("PriorityClass" or "VolumeAttributesClass")
            && IsScope(expression.ScopeName) && expression.Operator != "Exists")
        {
            errors.Invalid(
                field.Child("operator"),
                expression.Operator,
                "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, "
                    + "ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, "
                    + "ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity");
        }

        if (expression.Operator is "In" or "NotIn" && !hasValues)
        {
            errors.Required(
                field.Child("values"),
                "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector");
        }
        else if (expression.Operator is "Exists" or "DoesNotExist" && hasValues)
        {
            errors.Invalid(
                field.Child("values"),
                expression.Values,
                "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector");
        }
        else if (expression.Operator is not ("In" or "NotIn" or "Exists" or "DoesNotExist"))
        {
            errors.Invalid(field.Child("operator"), expression.Operator, "not a valid selector operator");
        }
    }

    private static bool IsScope(string scope) =>
        scope is "Terminating" or "NotTerminating" or "BestEffort" or "NotBestEffort" or "PriorityClass"
            or "CrossNamespacePodAffinity" or "VolumeAttributesClass";

    /// <summary>Scopes that do not fit the limited resources. Each is reported once.</summary>
    private static HashSet<string> FindUnsupported(List<string> scopes, ResourceQuotaSpec spec) =>
        [.. scopes.Distinct().Where(scope => IsScope(scope) && !FitsAll(scope, spec))];

    /// <summary>Whether a scope applies to all limited built-in resources.</summary>
    private static bool FitsAll(string scope, ResourceQuotaSpec spec) =>
        (spec.Hard?.Keys ?? Enumerable.Empty<string>()).All(name =>
            !ResourceRules.IsQuotaResource(name) || scope switch
            {
                "BestEffort" => name == "pods",
                "VolumeAttributesClass" => name is "persistentvolumeclaims" or "requests.storage",
                "Terminating" or "NotTerminating" or "NotBestEffort" or "PriorityClass"
                    or "CrossNamespacePodAffinity" => ForPods.Contains(name),
                _ => true,
            });

    private static bool Conflict(List<string> scopes) =>
        (scopes.Contains("BestEffort") && scopes.Contains("NotBestEffort"))
        || (scopes.Contains("Terminating") && scopes.Contains("NotTerminating"));
}
