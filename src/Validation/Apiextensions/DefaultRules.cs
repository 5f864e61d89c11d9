using System.Text;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions;

/// <summary>
/// Each default of a schema must be a valid value for the schema that has it (apiextensions-apiserver,
/// pkg/apiserver/schema/defaulting/validation.go).
/// </summary>
internal sealed class DefaultRules
{
    private readonly List<FieldFault> _unpruned = [];

    /// <summary>The errors about unknown fields. Rules are still evaluated for a default with only these.</summary>
    public IReadOnlyList<FieldFault> Unpruned => _unpruned;

    public void Check(Schema schema, FieldPath field, FieldFaults errors) => Check(schema, field, embed: null, errors);

    /// <param name="embed">
    /// At and below the apiVersion, kind or metadata of an embedded resource, makes such a resource around a value.
    /// </param>
    private void Check(
        Schema schema, FieldPath field, Func<DocumentNode, DocumentObject>? embed, FieldFaults errors)
    {
        if (schema.Default is { } value
            && (embed is null || CheckEmbedded(value, embed(value), field.Child("default"), errors)))
        {
            CheckValue(value, schema, field.Child("default"), embed is not null, errors);
        }

        if (!schema.HasDefaults)
        {
            return;
        }

        if (schema.Items is { } items)
        {
            Func<DocumentNode, DocumentObject>? embedItem =
                embed is null ? null : item => embed(new DocumentList { Elements = { item } });
            Check(items, field.Child("items"), embedItem, errors);
        }

        foreach ((string name, Schema property) in schema.Properties)
        {
            Func<DocumentNode, DocumentObject>? embedMember = null;
            if (schema.IsEmbedded && Schema.IsImplicit(name))
            {
                embedMember = member => ResourceWith(name, member);
            }
            else if (!schema.IsEmbedded && embed is not null)
            {
                embedMember = member => embed(new DocumentObject { Members = { [name] = member } });
            }

            Check(property, field.Child("properties").Key(name), embedMember, errors);
        }
    }

    private static DocumentObject ResourceWith(string name, DocumentNode member)
    {
        var resource = new DocumentObject();
        resource.Members["apiVersion"] = new DocumentScalar(ScalarKind.Text, "v1");
        resource.Members["kind"] = new DocumentScalar(ScalarKind.Text, "Any");
        resource.Members[name] = member;
        return resource;
    }

    /// <summary>True if the resource that has the default is valid.</summary>
    private static bool CheckEmbedded(DocumentNode value, DocumentObject resource, FieldPath field, FieldFaults errors)
    {
        var found = new FieldFaults();
        EmbeddedRules.CheckResource(resource, field: null, found);
        if (found.Count > 0)
        {
            string text = found.Summarize();
            errors.Strict.Invalid(field, Documents.ToFieldValue(value), $"must result in valid metadata: {text}");
        }

        return found.Count == 0;
    }

    private void CheckValue(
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
            if (!errors.IsFull)
            {
                _unpruned.Add(errors.All[^1]);
            }
        }

        int start = errors.Count;
        EmbeddedRules.Check(value, schema, field, errors);
        if (!errors.RefusesSince(start))
        {
            ValueRules.CheckDefault(value, schema, field, errors);
        }
    }
}
