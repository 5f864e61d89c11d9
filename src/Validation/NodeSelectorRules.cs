using Keelson.Objects.CoreV1;

namespace Keelson.Validation;

/// <summary>Node selectors of pods and volumes (kubernetes, pkg/apis/core/validation: ValidateNodeSelector).</summary>
internal static class NodeSelectorRules
{
    public static void Check(NodeSelector selector, FieldPath field, FieldFaults errors)
    {
        FieldPath terms = field.Child("nodeSelectorTerms");
        if (selector.NodeSelectorTerms is not { Count: > 0 })
        {
            errors.Required(terms, "must have at least one node selector term");
            return;
        }

        for (int index = 0; index < selector.NodeSelectorTerms.Count; index++)
        {
            CheckTerm(selector.NodeSelectorTerms[index], true, terms.At(index), errors);
        }
    }

    /// <param name="term">Requirements that must all hold.</param>
    /// <param name="isStrict">Also checks label values; not done for preferences.</param>
    public static void CheckTerm(NodeSelectorTerm term, bool isStrict, FieldPath field, FieldFaults errors)
    {
        for (int index = 0; index < (term.MatchExpressions?.Count ?? 0); index++)
        {
            CheckLabel(term.MatchExpressions![index], isStrict, field.Child("matchExpressions").At(index), errors);
        }

        for (int index = 0; index < (term.MatchFields?.Count ?? 0); index++)
        {
            CheckField(term.MatchFields![index], field.Child("matchFields").At(index), errors);
        }
    }

    private static void CheckLabel(
        NodeSelectorRequirement condition, bool isStrict, FieldPath field, FieldFaults errors)
    {
        int count = condition.Values?.Count ?? 0;
        switch (condition.Operator)
        {
            case "In" or "NotIn" when count == 0:
                errors.Required(field.Child("values"), "must be specified when `operator` is 'In' or 'NotIn'");
                break;
            case "Exists" or "DoesNotExist" when count > 0:
                errors.Forbidden(
                    field.Child("values"), "may not be specified when `operator` is 'Exists' or 'DoesNotExist'");
                break;
            case "Gt" or "Lt" when count != 1:
                errors.Required(
                    field.Child("values"), "must be specified single value when `operator` is 'Lt' or 'Gt'");
                break;
            case not ("In" or "NotIn" or "Exists" or "DoesNotExist" or "Gt" or "Lt"):
                errors.Invalid(field.Child("operator"), condition.Operator, "not a valid selector operator");
                break;
        }

        errors.InvalidIf(field.Child("key"), condition.Key, Names.FaultsOfQualifiedName(condition.Key));
        for (int index = 0; isStrict && index < count; index++)
        {
            string value = condition.Values![index];
            errors.InvalidIf(field.Child("values").At(index), value, Names.FaultsOfLabelValue(value));
        }
    }

    /// <summary>metadata.name is the only supported field.</summary>
    private static void CheckField(NodeSelectorRequirement condition, FieldPath field, FieldFaults errors)
    {
        if (condition.Operator is not ("In" or "NotIn"))
        {
            errors.Invalid(field.Child("operator"), condition.Operator, "not a valid selector operator");
        }
        else if (condition.Values?.Count != 1)
        {
            errors.Required(
                field.Child("values"),
                "must be only one value when `operator` is 'In' or 'NotIn' for node field selector");
        }

        if (condition.Key != "metadata.name")
        {
            errors.Invalid(field.Child("key"), condition.Key, "not a valid field selector key");
            return;
        }

        for (int index = 0; index < (condition.Values?.Count ?? 0); index++)
        {
            string name = condition.Values![index];
            errors.InvalidIf(field.Child("values").At(index), name, Names.FaultsOfSubdomain(name));
        }
    }
}
