using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Custom;

namespace Keelson.Validation.Apiextensions;

/// <summary>
/// Definitions in Kubernetes' own groups must say who approved them (apiextensions-apiserver, pkg/apihelpers).
/// </summary>
/// <param name="Reason">For the definition's condition.</param>
/// <param name="Message">The reason for people.</param>
internal sealed record ApiApproval(string Reason, string Message)
{
    private const string Annotation = "api-approved.kubernetes.io";
    private const string Approved = "ApprovedAnnotation";
    private const string Missing = "MissingAnnotation";
    private const string Invalid = "InvalidAnnotation";
    private const string Requirement = $"protected groups must have approval annotation \"{Annotation}\"";
    private const string Link = "see https://github.com/kubernetes/enhancements/pull/1111";

    public CustomResourceDefinitionCondition Condition =>
        DefinitionConditions.Of("KubernetesAPIApprovalPolicyConformant", Reason == Approved, Reason, Message);

    /// <summary>Null for a group that anybody may use.</summary>
    public static ApiApproval? Of(CustomResourceDefinition definition) =>
        IsProtected($".{definition.Spec.Group}") ? Read(definition) : null;

    /// <summary>An update may keep an invalid approval that is already stored.</summary>
    public static void Check(CustomResourceDefinition value, CustomResourceDefinition? before, FieldFaults errors)
    {
        FieldPath field = FieldPath.Of("metadata", "annotations").Key(Annotation);
        if (Of(value) is not { } approval || (before is not null && Read(before).Reason == approval.Reason))
        {
            return;
        }

        if (approval.Reason == Missing)
        {
            errors.Required(field, approval.Message);
        }

        errors.InvalidIf(field, TextOf(value), approval.Reason == Invalid ? approval.Message : null);
    }

    private static ApiApproval Read(CustomResourceDefinition definition) => TextOf(definition) switch
    {
        "" => new(Missing, $"{Requirement}, {Link}"),
        var text when text.StartsWith("unapproved", StringComparison.Ordinal) =>
            new("UnapprovedAnnotation", $"not approved: {GoStrings.Quote(text)}"),
        var text when Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Host.Length > 0 =>
            new(Approved, $"approved in {text}"),
        _ => new(Invalid, $"{Requirement} with either a URL or a reason starting with \"unapproved\", {Link}"),
    };

    private static string TextOf(CustomResourceDefinition definition) =>
        definition.Metadata.Annotations?.GetValueOrDefault(Annotation) ?? "";

    private static bool IsProtected(string group) => group.EndsWith(".k8s.io", StringComparison.Ordinal)
        || group.EndsWith(".kubernetes.io", StringComparison.Ordinal);
}
