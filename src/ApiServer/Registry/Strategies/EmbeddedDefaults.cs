using System.Text;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// Drops unknown and empty fields from the metadata of embedded resources in a definition's defaults. Upstream does so
/// while it validates them, and spares a default for the metadata alone (apiextensions-apiserver,
/// pkg/apiserver/schema/defaulting/validation.go).
/// </summary>
internal static class EmbeddedDefaults
{
    public static void Prune(CustomResourceDefinition definition) =>
        definition.Spec.Versions?.ForEach(static version => Prune(version.Schema?.OpenAPIV3Schema));

    private static void Prune(JSONSchemaProps? schema)
    {
        if (schema is null)
        {
            return;
        }

        if (schema.Default is { } raw && raw.Utf8.Span.IndexOf("\"metadata\""u8) >= 0)
        {
            DocumentNode value = DocumentNode.Parse(raw.Utf8.Span);
            schema.Default = Prune(value, schema) ? new RawJson(Encoding.UTF8.GetBytes(Documents.TextOf(value))) : raw;
        }

        Prune(schema.Items?.Schema);
        foreach (JSONSchemaProps property in schema.Properties?.Values ?? Enumerable.Empty<JSONSchemaProps>())
        {
            Prune(property);
        }
    }

    /// <summary>True if the value has such metadata. Malformed metadata stays, for validation to refuse.</summary>
    private static bool Prune(DocumentNode value, JSONSchemaProps? schema)
    {
        bool isFound = false;
        if (schema is not null && value is DocumentList list)
        {
            list.Elements.ForEach(item => isFound |= Prune(item, schema.Items?.Schema));
        }
        else if (schema is not null && value is DocumentObject fields)
        {
            if (schema.XKubernetesEmbeddedResource && fields.Find("metadata") is DocumentObject found
                && EmbeddedMetadata.TryRead(found) is { } metadata)
            {
                (fields.Members["metadata"], isFound) = (Documents.Of(metadata), true);
            }

            foreach ((string name, DocumentNode member) in fields.Members)
            {
                isFound |= Prune(
                    member, schema.Properties?.GetValueOrDefault(name) ?? schema.AdditionalProperties?.Schema);
            }
        }

        return isFound;
    }
}
