using System.Text;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>
/// kube-apiserver stores every CustomResourceDefinition as JSON of v1beta1, which states once what all versions of the
/// kind have in common.
/// </summary>
internal static class BetaDefinition
{
    public const string ApiVersion = "apiextensions.k8s.io/v1beta1";

    private const string Columns = "additionalPrinterColumns";

    /// <summary>The same definition with the fields of v1 in place of those of v1beta1.</summary>
    public static byte[] ToV1(ReadOnlySpan<byte> json)
    {
        DocumentNode definition = DocumentNode.Parse(json);
        if ((definition as DocumentObject)?.Find("spec") is DocumentObject spec)
        {
            spec.Members.TryAdd("preserveUnknownFields", DocumentScalar.True);
            spec.Members.TryAdd("versions", new DocumentList { Elements = { OnlyVersionOf(spec) } });
            foreach (DocumentObject version in ObjectsIn(spec, "versions"))
            {
                Complete(version, spec);
            }

            if (spec.Find("conversion") is DocumentObject conversion
                && conversion.Find("webhookClientConfig") is { } client)
            {
                var webhook = new DocumentObject { Members = { ["clientConfig"] = client } };
                Copy(conversion, "conversionReviewVersions", webhook);
                conversion.Members["webhook"] = webhook;
            }

            Remove(spec.Find("conversion") as DocumentObject, "webhookClientConfig", "conversionReviewVersions");
            Remove(spec, "version", "validation", "subresources", "selectableFields", Columns);
        }

        return Encoding.UTF8.GetBytes(Documents.TextOf(definition));
    }

    private static DocumentObject OnlyVersionOf(DocumentObject spec)
    {
        var version = new DocumentObject
        {
            Members = { ["served"] = DocumentScalar.True, ["storage"] = DocumentScalar.True },
        };
        Copy(spec, "version", version, "name");
        return version;
    }

    private static void Complete(DocumentObject version, DocumentObject spec)
    {
        Copy(spec, "validation", version, "schema");
        Copy(spec, "subresources", version);
        Copy(spec, "selectableFields", version);
        Copy(spec, Columns, version);
        foreach (DocumentObject column in ObjectsIn(version, Columns))
        {
            Copy(column, "JSONPath", column, "jsonPath");
            Remove(column, "JSONPath");
        }
    }

    private static void Remove(DocumentObject? owner, params string[] names) =>
        Array.ForEach(names, name => owner?.Members.Remove(name));

    private static IEnumerable<DocumentObject> ObjectsIn(DocumentObject owner, string list) =>
        (owner.Find(list) as DocumentList)?.Elements.OfType<DocumentObject>() ?? [];

    private static void Copy(DocumentObject source, string name, DocumentObject target, string? newName = null)
    {
        if (source.Find(name) is { } value)
        {
            target.Members.TryAdd(newName ?? name, value);
        }
    }
}
