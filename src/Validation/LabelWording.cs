namespace Keelson.Validation;

/// <summary>
/// Kubernetes 1.35 rewords the errors of label keys and values (apimachinery, pkg/api/validate/content/kube.go). The
/// rules of names know no version, so their errors are reworded afterwards.
/// </summary>
internal static class LabelWording
{
    private static readonly (string Before, string After)[] OfKeys =
    [
        (": a qualified name must", ": a valid label key must"),
        ("name part must be no more than 63 characters", "name part must be no more than 63 bytes"),
        ("prefix part must be no more than 253 characters", "prefix part must be no more than 253 bytes"),
    ];

    public static IReadOnlyList<FieldFault> Apply(IReadOnlyList<FieldFault> errors, KubernetesVersion version) =>
        errors.Count == 0 || version < KubernetesVersion.V135 ? errors : [.. errors.Select(Reword)];

    private static FieldFault Reword(FieldFault error) => error with
    {
        Message = (HoldsValues(error.Field) ? OfKeys.Append(("than 63 characters", "than 63 bytes")) : OfKeys)
            .Aggregate(error.Message, Replace),
    };

    private static string Replace(string message, (string Before, string After) words) =>
        message.Replace(words.Before, words.After, StringComparison.Ordinal);

    /// <summary>A DNS label has the same error as a label's value, and keeps it.</summary>
    private static bool HoldsValues(string field) => field.Split('.')[^1].Split('[')[0]
        is "labels" or "matchLabels" or "nodeSelector" or "selector" or "value" or "values";
}
