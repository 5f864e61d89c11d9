using Keelson.Objects.AuthorizationV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Validation.Cluster;

/// <summary>
/// Selectors in access reviews (kubernetes, pkg/apis/authorization/validation). Unknown operators are allowed, since
/// the client may be newer than the server.
/// </summary>
internal static class ReviewSelectorRules
{
    private static readonly FieldPath Fields = FieldPath.Of("spec.resourceAttributes.fieldSelector");
    private static readonly FieldPath Labels = FieldPath.Of("spec.resourceAttributes.labelSelector");

    public static IEnumerable<FieldFault> Check(ResourceAttributes? resource, FeatureSet features)
    {
        FieldFaults errors = new FieldFaults { Features = features }.Strict;
        if (resource?.FieldSelector is { } fields)
        {
            CheckForm(fields.RawSelector, fields.Requirements?.Count > 0, Fields, errors);
            foreach ((int index, FieldSelectorRequirement each) in (fields.Requirements ?? []).Index())
            {
                FieldPath field = Fields.Child("requirements").At(index);
                errors.Require(field.Child("key"), each.Key, "must be specified");
                LabelRules.CheckOperator(each.Operator, each.Values is { Count: > 0 }, field, errors);
            }
        }

        if (resource?.LabelSelector is { } labels)
        {
            CheckForm(labels.RawSelector, labels.Requirements?.Count > 0, Labels, errors);
            foreach ((int index, LabelSelectorRequirement each) in (labels.Requirements ?? []).Index())
            {
                LabelRules.CheckExpression(each, Labels.Child("requirements").At(index), errors);
            }
        }

        return errors.All.Where(static error => !error.Field.EndsWith(".operator", StringComparison.Ordinal));
    }

    private static void CheckForm(string raw, bool hasRequirements, FieldPath field, FieldFaults errors)
    {
        if (raw.Length > 0 && hasRequirements)
        {
            errors.Invalid(field.Child("rawSelector"), raw, "may not specified at the same time as requirements");
        }
        else if (raw.Length == 0 && !hasRequirements)
        {
            errors.Required(
                field.Child("requirements"), $"when {field} is specified, requirements or rawSelector is required");
        }
    }
}
