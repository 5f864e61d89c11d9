using System.Text.RegularExpressions;
using Keelson.Objects.MetaV1;

namespace Keelson.Validation;

/// <summary>Conditions in the shared form (apimachinery, pkg/apis/meta/v1/validation: ValidateConditions).</summary>
internal static partial class ConditionRules
{
    private const int ReasonBytesMax = 1024;
    private const int MessageBytesMax = 32 * 1024;
    private const string ReasonExpression = "[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?";

    public static void Check(List<Condition> conditions, FieldPath field, FieldFaults errors)
    {
        HashSet<string> types = new(StringComparer.Ordinal);
        for (int index = 0; index < conditions.Count; index++)
        {
            if (!types.Add(conditions[index].Type))
            {
                errors.Duplicate(field.At(index).Child("type"), conditions[index].Type);
            }

            Check(conditions[index], field.At(index), errors);
        }
    }

    private static void Check(Condition condition, FieldPath field, FieldFaults errors)
    {
        errors.InvalidIf(field.Child("type"), condition.Type, Names.FaultsOfQualifiedName(condition.Type));
        if (condition.Status is not ("True" or "False" or "Unknown"))
        {
            errors.NotSupported(field.Child("status"), condition.Status, "False", "True", "Unknown");
        }

        if (condition.ObservedGeneration < 0)
        {
            errors.Invalid(
                field.Child("observedGeneration"),
                condition.ObservedGeneration,
                "must be greater than or equal to zero");
        }

        if (condition.LastTransitionTime is null)
        {
            errors.Required(field.Child("lastTransitionTime"));
        }

        CheckReason(condition.Reason, field.Child("reason"), errors);
        CheckLength(condition.Message, MessageBytesMax, field.Child("message"), errors);
    }

    private static void CheckReason(string reason, FieldPath field, FieldFaults errors)
    {
        if (reason.Length == 0)
        {
            errors.Required(field);
        }
        else if (!Reason().IsMatch(reason))
        {
            errors.Invalid(
                field,
                reason,
                "a condition reason must start with alphabetic character, optionally followed by a string of "
                + "alphanumeric characters or '_,:', and must end with an alphanumeric character or '_' (e.g. "
                + "'my_name',  or 'MY_NAME',  or 'MyName',  or 'ReasonA,ReasonB',  or 'ReasonA:ReasonB', regex used "
                + $"for validation is '{ReasonExpression}')");
        }

        CheckLength(reason, ReasonBytesMax, field, errors);
    }

    private static void CheckLength(string text, int bytesMax, FieldPath field, FieldFaults errors)
    {
        if (System.Text.Encoding.UTF8.GetByteCount(text) > bytesMax)
        {
            errors.TooLong(field, bytesMax);
        }
    }

    [GeneratedRegex($"^{ReasonExpression}\\z", RegexOptions.CultureInvariant)]
    private static partial Regex Reason();
}
