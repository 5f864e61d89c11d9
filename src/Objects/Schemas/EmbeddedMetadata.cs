using System.Text;
using Keelson.Objects.Codecs;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Patches;

namespace Keelson.Objects.Schemas;

/// <summary>
/// Metadata that no client's request has vouched for: in a default, or stored under an earlier schema
/// (apiextensions-apiserver, pkg/apiserver/schema/objectmeta).
/// </summary>
internal static class EmbeddedMetadata
{
    /// <summary>Without unknown and malformed fields; null if the value is no object.</summary>
    public static ObjectMeta? Coerce(DocumentNode value) => TryRead(value)
        ?? (value is DocumentObject fields ? TryRead(ObjectOf(fields.Members.Where(IsValid))) : null);

    /// <summary>Coerces the metadata of the value, if it is an embedded resource.</summary>
    public static void Prune(DocumentObject value, Schema schema)
    {
        if (schema.IsEmbedded && value.Find("metadata") is { } found && Coerce(found) is { } metadata)
        {
            value.Members["metadata"] = Documents.Of(metadata);
        }
    }

    /// <summary>Coerces the metadata of embedded resources at every depth.</summary>
    public static void PruneAll(DocumentNode value, Schema? schema)
    {
        if (schema is not null && value is DocumentObject fields)
        {
            Prune(fields, schema);
            foreach ((string name, DocumentNode member) in fields.Members)
            {
                PruneAll(member, schema.Member(name));
            }
        }
        else if (value is DocumentList list)
        {
            list.Elements.ForEach(item => PruneAll(item, schema?.Items));
        }
    }

    private static bool IsValid(KeyValuePair<string, DocumentNode> field) => TryRead(ObjectOf([field])) is not null;

    private static DocumentObject ObjectOf(IEnumerable<KeyValuePair<string, DocumentNode>> fields)
    {
        var value = new DocumentObject();
        foreach ((string name, DocumentNode member) in fields)
        {
            value.Members[name] = member;
        }

        return value;
    }

    /// <summary>Without unknown fields; null if one is malformed.</summary>
    public static ObjectMeta? TryRead(DocumentNode value)
    {
        try
        {
            return JsonDocumentReader.Read(Encoding.UTF8.GetBytes(Documents.TextOf(value)), ObjectMeta.ReadJson, null);
        }
        catch (ObjectFormatException)
        {
            return null;
        }
    }
}
