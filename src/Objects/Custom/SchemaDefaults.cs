using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Objects.Custom;

/// <summary>
/// Fills in a schema's defaults for missing fields, and for nulls where it allows none (apiextensions-apiserver,
/// pkg/apiserver/schema/defaulting).
/// </summary>
internal static class SchemaDefaults
{
    /// <summary>
    /// Approximate limit of all defaults in one object. No larger object can be stored, and a large default for the
    /// items of a long list could otherwise use up all memory.
    /// </summary>
    private const long BytesMax = 8 << 20;

    public static void Apply(DocumentNode value, Schema schema)
    {
        long added = 0;
        Apply(value, schema, ref added);
    }

    private static void Apply(DocumentNode value, Schema schema, ref long added)
    {
        if (!schema.HasDefaults)
        {
            return;
        }

        if (value is DocumentObject members)
        {
            ApplyToObject(members, schema, ref added);
            EmbeddedMetadata.Prune(members, schema);
        }
        else if (value is DocumentList { Elements: var elements } && schema.Items is { } items)
        {
            for (int index = 0; index < elements.Count; index++)
            {
                elements[index] = Complete(elements[index], items, ref added)!;
            }
        }
    }

    private static void ApplyToObject(DocumentObject value, Schema schema, ref long added)
    {
        IEnumerable<string> names = schema.Values is null ? schema.Properties.Keys : [.. value.Members.Keys];
        foreach (string name in names)
        {
            if (Complete(value.Find(name), schema.Member(name)!, ref added) is { } member)
            {
                value.Members[name] = member;
            }
        }
    }

    /// <summary>Null for a missing value that has no default.</summary>
    private static DocumentNode? Complete(DocumentNode? value, Schema schema, ref long added)
    {
        bool isMissing = value is null || (value.IsNull && !schema.IsNullable);
        if (isMissing && schema.Default is { } defaultValue && added < BytesMax)
        {
            value = defaultValue.Clone(depth: 1, ref added);
            EmbeddedMetadata.PruneAll(value, schema);
        }

        if (value is not null)
        {
            Apply(value, schema, ref added);
        }

        return value;
    }
}
