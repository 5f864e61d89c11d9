using System.Text;
using System.Text.Json;
using Keelson.Objects.Json;
using Keelson.Objects.ManagedFields;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.ApiServer.Registry.ManagedFields;

/// <summary>
/// Lets kubectl switch between client-side apply, which keeps its state in an annotation, and server-side apply
/// (apimachinery, util/managedfields/internal: lastappliedmanager.go, lastappliedupdater.go).
/// </summary>
internal static class LastApplied
{
    private const string Manager = "kubectl";

    /// <summary>The size limit of all annotations of an object.</summary>
    private const int BytesMax = 256 * 1024;

    /// <summary>What kubectl applied earlier and nobody has changed since; it may take that without force.</summary>
    public static FieldSet FieldsOf(KubernetesObject before, JsonElement live, ManagedWrite write)
    {
        try
        {
            if (Find(before, write) is not { } text
                || DocumentNode.Parse(Encoding.UTF8.GetBytes(text)) is not DocumentObject body
                || AppliedConfiguration.Read(body, write.Kind, forces: false).Value is not { } earlier)
            {
                return FieldSet.Empty;
            }

            FieldChanges since = FieldChanges.Between(earlier.Value, live, write.Type);
            return ValueFields.Of(earlier.Value, write.Type).Except(since.Set).Except(since.Removed);
        }
        catch (ObjectFormatException)
        {
            return FieldSet.Empty;
        }
    }

    /// <summary>Keeps the annotation up to date, if the object has it.</summary>
    public static void Renew(KubernetesObject value, AppliedConfiguration applied, ManagedWrite write)
    {
        if (Find(value, write) is null)
        {
            return;
        }

        var body = (DocumentObject)DocumentNode.Parse(JsonValues.BytesOf(applied.Value));
        ((body.Find("metadata") as DocumentObject)?.Find("annotations") as DocumentObject)?.Members.Remove(
            WellKnown.LastAppliedAnnotation);
        Dictionary<string, string> all = value.Metadata.Annotations!;
        // Escaped as kubectl does it, or its next client-side apply would find a change.
        all[WellKnown.LastAppliedAnnotation] = $"{GoText.EscapeHtml(Documents.TextOf(body))}\n";
        if (all.Keys.Concat(all.Values).Sum(Encoding.UTF8.GetByteCount) > BytesMax)
        {
            all.Remove(WellKnown.LastAppliedAnnotation);
        }
    }

    private static string? Find(KubernetesObject value, ManagedWrite write) =>
        write.Manager == Manager
        && value.Metadata.Annotations?.GetValueOrDefault(WellKnown.LastAppliedAnnotation) is { Length: > 0 } text
            ? text
            : null;
}
