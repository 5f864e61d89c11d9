using Keelson.Objects.CoreV1;

namespace Keelson.Validation;

/// <summary>kubernetes, pkg/apis/core/validation: ValidateTolerations.</summary>
internal static class TolerationRules
{
    public static void Check(List<Toleration>? tolerations, FieldPath field, FieldFaults errors)
    {
        for (int index = 0; index < (tolerations?.Count ?? 0); index++)
        {
            Check(tolerations![index], field.At(index), errors);
        }
    }

    private static void Check(Toleration toleration, FieldPath field, FieldFaults errors)
    {
        if (toleration.Key.Length > 0)
        {
            errors.InvalidIf(field.Child("key"), toleration.Key, Names.FaultsOfQualifiedName(toleration.Key));
        }
        else if (toleration.Operator != "Exists")
        {
            errors.Invalid(
                field.Child("operator"),
                toleration.Operator,
                "operator must be Exists when `key` is empty, which means \"match all values and all keys\"");
        }

        if (toleration.TolerationSeconds is not null && toleration.Effect != "NoExecute")
        {
            errors.Invalid(
                field.Child("effect"),
                toleration.Effect,
                "effect must be 'NoExecute' when `tolerationSeconds` is set");
        }

        if (toleration.Operator is "Equal" or "")
        {
            IReadOnlyList<string> found = Names.FaultsOfLabelValue(toleration.Value);
            errors.InvalidIf(field.Child("operator"), toleration.Value, found is [] ? null : string.Join(';', found));
        }
        else if (toleration is { Operator: "Exists", Value.Length: > 0 })
        {
            errors.Invalid(
                field.Child("operator"), toleration.Value, "value must be empty when `operator` is 'Exists'");
        }
        else if (toleration.Operator != "Exists")
        {
            errors.NotSupported(field.Child("operator"), toleration.Operator, "Equal", "Exists");
        }

        if (toleration.Effect is not ("" or "NoSchedule" or "PreferNoSchedule" or "NoExecute"))
        {
            errors.NotSupported(
                field.Child("effect"), toleration.Effect, "NoSchedule", "PreferNoSchedule", "NoExecute");
        }
    }
}
