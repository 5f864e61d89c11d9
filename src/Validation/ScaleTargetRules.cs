namespace Keelson.Validation;

/// <summary>
/// Replica limits and scale targets (kubernetes, pkg/apis/autoscaling/validation: ValidateHorizontalPodAutoscalerSpec,
/// ValidateCrossVersionObjectReference).
/// </summary>
internal static class ScaleTargetRules
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");

    public static void CheckBounds(int? lowest, int highest, FieldFaults errors)
    {
        if (lowest < 1)
        {
            errors.Invalid(Spec.Child("minReplicas"), lowest, "must be greater than or equal to 1");
        }

        if (highest < 1)
        {
            errors.Invalid(Spec.Child("maxReplicas"), highest, "must be greater than 0");
        }

        if (highest < lowest)
        {
            errors.Invalid(Spec.Child("maxReplicas"), highest, "must be greater than or equal to `minReplicas`");
        }
    }

    public static void CheckReference(string kind, string name, FieldPath field, FieldFaults errors)
    {
        CheckName(kind, field.Child("kind"), errors);
        CheckName(name, field.Child("name"), errors);
    }

    /// <summary>A scale target needs an API group, unless it is the one kind with a scale in the core group.</summary>
    public static void CheckTarget(string kind, string version, FieldPath field, FieldFaults errors) =>
        CheckVersion(version, needsGroup: kind != "ReplicationController", field, errors);

    public static void CheckVersion(string version, bool needsGroup, FieldPath field, FieldFaults errors)
    {
        string[] parts = version.Split('/');
        errors.InvalidIf(
            field.Child("apiVersion"),
            version,
            parts.Length > 2 ? $"unexpected GroupVersion string: {version}"
                : needsGroup && (parts.Length < 2 || parts[0].Length == 0) ? "apiVersion must specify API group"
                : null);
    }

    private static void CheckName(string name, FieldPath field, FieldFaults errors)
    {
        if (name.Length == 0)
        {
            errors.Required(field);
        }
        else
        {
            errors.InvalidIf(field, name, Names.FaultsOfPathSegment(name));
        }
    }
}
