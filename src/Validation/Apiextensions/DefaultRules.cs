using System.Text;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions;

/// <summary>
/// Each default of a schema must be a valid value for the schema that has it (apiextensions-apiserver,
/// pkg/apiserver/schema/defaulting/validation.go).
/// </summary>
internal static class DefaultRules
{
    public static void Check(Schema schema, FieldPath field, FieldFaults errors) =>
        Check(schema, field, isInMetadata: false, errors);

    private static void Check(Schema schema, FieldPath field, bool isInMetadata, FieldFaults errors)
    {
        if (schema.Default is { } value)
        {
            CheckValue(value, schema, field.Child("default"), isInMetadata, errors);
        }

        if (!schema.HasDefaults)
        {
            return;
        }

        if (schema.Items is { } items)
        {
            Check(items, field.Child("items"), isInMetadata, errors);
        }

        foreach ((string name, Schema property) in schema.Properties)
        {
            bool isMeta = schema.IsEmbedded ? Schema.IsImplicit(name) : isInMetadata;
            Check(property, field.Child("properties").Key(name), isMeta, errors);
        }
    }

    private static void CheckValue(
        DocumentNode value, Schema schema, FieldPath field, bool isInMetadata, FieldFaults errors)
    {
        // Unknown fields in embedded metadata are allowed, and dropped when the default is used.
        DocumentNode used = Documents.Copy(value);
        EmbeddedMetadata.PruneAll(used, schema);
        List<FieldProblem> unknown = [];
        try
        {
            SchemaReader.Read(Encoding.UTF8.GetBytes(Documents.TextOf(used)), schema, unknown);
        }
        catch (ObjectFormatException exception)
        {
            errors.Invalid(field, Documents.ToFieldValue(value), exception.Message);
            return;
        }

        // Metadata is not pruned by the schema.
        if (unknown.Count > 0 && !isInMetadata)
        {
            errors.Invalid(field, Documents.ToFieldValue(value), "must not have unknown fields");
        }

        int start = errors.Count;
        EmbeddedRules.Check(value, schema, field, errors);
        if (errors.Count == start)
        {
            ValueRules.Check(value, before: null, schema, field, errors);
        }
    }
}
