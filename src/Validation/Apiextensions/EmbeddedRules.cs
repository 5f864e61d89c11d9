using System.Text;
using Keelson.Objects.Codecs;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions;

/// <summary>
/// Kubernetes objects inside of a custom one (apiextensions-apiserver, pkg/apiserver/schema/objectmeta/validation.go).
/// </summary>
internal static class EmbeddedRules
{
    public static void Check(DocumentNode value, Schema schema, FieldPath? field, FieldFaults errors) =>
        ValueWalker.Visit(value, schema, field, (part, own, path) =>
        {
            if (own.IsEmbedded && part is DocumentObject embedded && path is not null)
            {
                CheckResource(embedded, path, errors);
            }
        });

    /// <param name="field">Null for an object that stands alone.</param>
    public static void CheckResource(DocumentObject value, FieldPath? field, FieldFaults errors)
    {
        CheckType(value, field, errors);
        CheckMetadata(value.Find("metadata"), field, errors);
    }

    private static void CheckType(DocumentObject value, FieldPath? field, FieldFaults errors)
    {
        foreach (string name in (ReadOnlySpan<string>)["apiVersion", "kind"])
        {
            FieldPath path = ValueWalker.Below(field, name);
            switch (value.Find(name))
            {
                case null:
                    errors.Required(path);
                    break;
                case not DocumentScalar { Kind: ScalarKind.Text } and var other:
                    errors.Invalid(path, Documents.ToFieldValue(other), "must be a string");
                    break;
                case DocumentScalar { Text: "" }:
                    errors.Invalid(path, "", "must not be empty");
                    break;
                case DocumentScalar { Text: var kind } when name == "kind":
                    DefinitionNameRules.CheckKind(kind, path, errors);
                    break;
                case DocumentScalar { Text: var version } when version.AsSpan().Count('/') > 1:
                    errors.Invalid(path, version, $"unexpected GroupVersion string: {version}");
                    break;
            }
        }
    }

    private static void CheckMetadata(DocumentNode? value, FieldPath? field, FieldFaults errors)
    {
        if (value is null)
        {
            return;
        }

        var own = new FieldFaults();
        try
        {
            byte[] json = Encoding.UTF8.GetBytes(Documents.TextOf(value));
            ObjectMeta metadata = JsonDocumentReader.Read(json, ObjectMeta.ReadJson, problems: null);
            // Templates need no name.
            if (metadata.Name.Length == 0)
            {
                metadata.Name = "unnamed";
            }

            // Dots alone are fine, because a suffix follows.
            if (metadata.GenerateName is "." or "..")
            {
                metadata.GenerateName = "";
            }

            ObjectMetaRules.Check(metadata, Names.FaultsOfPathSegment, own);
            CheckManagers(metadata.ManagedFields ?? [], own);
            if (metadata.Namespace is { Length: > 0 } space)
            {
                own.InvalidIf(FieldPath.Of("metadata", "namespace"), space, Names.FaultsOfDnsLabel(space));
            }
        }
        catch (ObjectFormatException exception)
        {
            own.Invalid(FieldPath.Of("metadata"), Documents.ToFieldValue(value), exception.Message);
        }

        foreach (FieldFault error in own.All)
        {
            errors.Add(field is null ? error : error with { Field = $"{field}.{error.Field}" });
        }
    }

    /// <summary>In an object's own metadata such entries never get as far as validation.</summary>
    private static void CheckManagers(List<ManagedFieldsEntry> entries, FieldFaults errors)
    {
        foreach ((int index, ManagedFieldsEntry entry) in entries.Index())
        {
            FieldPath field = FieldPath.Of("metadata", "managedFields").At(index);
            (string operation, string type) = (entry.Operation, entry.FieldsType);
            errors.InvalidIf(
                field.Child("operation"), operation,
                operation is "Apply" or "Update" ? null : "must be `Apply` or `Update`");
            errors.InvalidIf(field.Child("fieldsType"), type, type is "" or "FieldsV1" ? null : "must be `FieldsV1`");
        }
    }
}
