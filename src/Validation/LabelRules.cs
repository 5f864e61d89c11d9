using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.Validation;

/// <summary>Labels and label selectors (apimachinery, meta/v1/validation; meta/v1/helpers.go).</summary>
internal static class LabelRules
{
    /// <summary>Errors of keys and values have the path of the map.</summary>
    public static void Check(Dictionary<string, string>? labels, FieldPath field, FieldFaults errors)
    {
        foreach ((string key, string value) in labels ?? [])
        {
            errors.InvalidIf(field, key, Names.FaultsOfQualifiedName(key));
            errors.InvalidIf(field, value, Names.FaultsOfLabelValue(value));
        }
    }

    public static void CheckSelector(LabelSelector? selector, FieldPath field, FieldFaults errors)
    {
        Check(selector?.MatchLabels, field.Child("matchLabels"), errors);
        for (int index = 0; index < (selector?.MatchExpressions?.Count ?? 0); index++)
        {
            CheckExpression(selector!.MatchExpressions![index], field.Child("matchExpressions").At(index), errors);
        }
    }

    /// <summary>The selector's requirements; null if one is invalid.</summary>
    public static List<LabelRequirement>? Read(LabelSelector selector)
    {
        List<LabelRequirement> requirements = [];
        foreach ((string key, string value) in selector.MatchLabels ?? [])
        {
            requirements.Add(new LabelRequirement(key, LabelOperator.In, [value]));
        }

        foreach (LabelSelectorRequirement expression in selector.MatchExpressions ?? [])
        {
            if (OperatorOf(expression.Operator) is not { } operation)
            {
                return null;
            }

            requirements.Add(new LabelRequirement(expression.Key, operation, expression.Values ?? []));
        }

        return requirements.TrueForAll(IsValid) ? requirements : null;
    }

    public static bool IsEmpty(LabelSelector selector) =>
        selector is { MatchLabels: not { Count: > 0 }, MatchExpressions: not { Count: > 0 } };

    public static void CheckOperator(string name, bool hasValues, FieldPath field, FieldFaults errors)
    {
        switch (OperatorOf(name))
        {
            case LabelOperator.In or LabelOperator.NotIn when !hasValues:
                errors.Required(field.Child("values"), "must be specified when `operator` is 'In' or 'NotIn'");
                break;
            case LabelOperator.Exists or LabelOperator.DoesNotExist when hasValues:
                errors.Forbidden(
                    field.Child("values"), "may not be specified when `operator` is 'Exists' or 'DoesNotExist'");
                break;
            case null:
                errors.Invalid(field.Child("operator"), name, "not a valid selector operator");
                break;
        }
    }

    public static void CheckExpression(LabelSelectorRequirement expression, FieldPath field, FieldFaults errors)
    {
        CheckOperator(expression.Operator, expression.Values is { Count: > 0 }, field, errors);
        errors.InvalidIf(field.Child("key"), expression.Key, Names.FaultsOfQualifiedName(expression.Key));
        for (int index = 0; index < (expression.Values?.Count ?? 0); index++)
        {
            string value = expression.Values![index];
            errors.InvalidIf(field.Child("values").At(index), value, Names.FaultsOfLabelValue(value));
        }
    }

    private static LabelOperator? OperatorOf(string word) => word switch
    {
        "In" => LabelOperator.In,
        "NotIn" => LabelOperator.NotIn,
        "Exists" => LabelOperator.Exists,
        "DoesNotExist" => LabelOperator.DoesNotExist,
        _ => null,
    };

    private static bool IsValid(LabelRequirement requirement) =>
        Names.FaultsOfQualifiedName(requirement.Key).Count == 0
        && (requirement.Operator is LabelOperator.In or LabelOperator.NotIn) == requirement.Values.Count > 0
        && requirement.Values.All(value => Names.FaultsOfLabelValue(value).Count == 0);
}
