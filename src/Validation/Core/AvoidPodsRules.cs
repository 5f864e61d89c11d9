using System.Text;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;

namespace Keelson.Validation.Core;

/// <summary>kubernetes, pkg/apis/core/validation: ValidateAvoidPodsInNodeAnnotations.</summary>
internal static class AvoidPodsRules
{
    private const string Key = "scheduler.alpha.kubernetes.io/preferAvoidPods";

    private static readonly FieldPath Annotations = FieldPath.Of("metadata", "annotations");

    public static void Check(Node node, FieldFaults errors)
    {
        if (node.Metadata.Annotations?.GetValueOrDefault(Key) is not { Length: > 0 } text)
        {
            return;
        }

        try
        {
            var entries = As<DocumentList>(Find(DocumentNode.Parse(Encoding.UTF8.GetBytes(text)), "preferAvoidPods"));
            foreach ((int index, DocumentNode entry) in (entries?.Elements ?? []).Index())
            {
                Check(Find(entry, "podSignature"), Annotations.Child(Key).At(index).Child("PodSignature"), errors);
            }
        }
        catch (ObjectFormatException exception)
        {
            errors.Invalid(Annotations.Child("AvoidPods"), Key, exception.Message);
        }
    }

    private static void Check(DocumentNode? signature, FieldPath field, FieldFaults errors)
    {
        if (Find(signature, "podController") is not { IsNull: false } owner)
        {
            errors.Required(field);
        }
        else if (Find(owner, "controller") != DocumentScalar.True)
        {
            errors.Invalid(field.Child("PodController").Child("Controller"), false, "must point to a controller");
        }
    }

    /// <summary>Go reads the names in any case.</summary>
    private static DocumentNode? Find(DocumentNode? parent, string name) => As<DocumentObject>(parent)?.Members
        .LastOrDefault(member => member.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;

    private static T? As<T>(DocumentNode? value)
        where T : DocumentNode => value is null or { IsNull: true } or T
        ? value as T
        : throw new ObjectFormatException("expected an object with a list of objects in preferAvoidPods");
}
