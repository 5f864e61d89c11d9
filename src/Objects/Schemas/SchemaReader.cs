using Keelson.Objects.Codecs;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Patches;

namespace Keelson.Objects.Schemas;

/// <summary>
/// Reads a value and leaves out what its schema does not know, and nulls where it allows none (apiextensions-apiserver,
/// pkg/apiserver/schema: pruning, defaulting/prunenulls.go, objectmeta). Values of a wrong type are read as they are:
/// validation names them.
/// </summary>
internal static class SchemaReader
{
    /// <param name="json">A single value.</param>
    /// <param name="problems">Receives unknown and duplicate fields; may be null.</param>
    /// <exception cref="ObjectFormatException">The text is not JSON, or embedded metadata is wrong.</exception>
    public static DocumentNode Read(
        ReadOnlySpan<byte> json, Schema schema, ICollection<FieldProblem>? problems = null) => JsonDocumentReader.Read(
        json, (ref JsonObjectReader reader) => Read(ref reader, schema, keeps: false), problems);

    /// <summary>Reads the value of the property that the reader is at into its object.</summary>
    /// <param name="json">At the value.</param>
    /// <param name="owner">Receives the member, unless it is left out.</param>
    /// <param name="schema">The schema of the owner; null if there is none.</param>
    /// <param name="keeps">Unknown fields are kept.</param>
    public static void ReadMember(ref JsonObjectReader json, DocumentObject owner, Schema? schema, bool keeps)
    {
        string name = json.NameText();
        Schema? own = schema?.Member(name);
        bool isImplicit = schema is { IsEmbedded: true } && Schema.IsImplicit(name);
        bool isDeclared = own is not null || schema?.AllowsOthers is not null;
        if (!isDeclared && !isImplicit && !keeps)
        {
            json.SkipUnknown();
            return;
        }

        if (owner.Members.Remove(name))
        {
            json.NoteDuplicate();
        }

        if (json.IsNull && own is { IsNullable: false, Default: null })
        {
            return;
        }

        if ((isImplicit ? ReadImplicit(ref json, name) : Read(ref json, own, keeps && !isDeclared)) is { } member)
        {
            owner.Members.Add(name, member);
        }
    }

    /// <summary>Null if the metadata is dropped.</summary>
    public static ObjectMeta? ReadMetadata(ref JsonObjectReader json)
    {
        JsonObjectReader start = json;
        try
        {
            return ObjectMeta.ReadJson(ref json);
        }
        catch (ObjectFormatException exception)
        {
            json = start;
            DocumentNode value = Read(ref json, schema: null, keeps: true);
            return json.IsStored
                ? EmbeddedMetadata.Coerce(value)
                : throw Invalid(value, exception.Message, start.Offset);
        }
    }

    /// <param name="json">At the value.</param>
    /// <param name="schema">Null if there is none.</param>
    /// <param name="keeps">Unknown fields are kept, because a schema further up says so.</param>
    private static DocumentNode Read(ref JsonObjectReader json, Schema? schema, bool keeps)
    {
        keeps |= schema is { PreservesUnknown: true };
        if (json.IsObject && json.IsStored && schema?.Type == SchemaType.IntOrString)
        {
            // Pruning would destroy the value. Requests are not converted, so the schema admits no more than it says.
            var stored = (DocumentObject)Read(ref json, schema: null, keeps: true);
            return (DocumentNode?)LegacyScalars.Convert(stored) ?? (keeps ? stored : new DocumentObject());
        }

        if (json.IsObject)
        {
            var value = new DocumentObject();
            while (json.NextProperty())
            {
                ReadMember(ref json, value, schema, keeps);
            }

            return value;
        }

        if (json.IsArray)
        {
            var list = new DocumentList();
            while (json.NextElement())
            {
                list.Elements.Add(Read(ref json, schema?.Items, keeps));
            }

            return list;
        }

        return json.IsText ? new DocumentScalar(ScalarKind.Text, json.Text())
            : json.IsNumber ? ReadNumber(ref json)
            : json.IsNull ? DocumentScalar.Null
            : json.Bool() ? DocumentScalar.True
            : DocumentScalar.False;
    }

    /// <summary>Normalizes the notation, so that equal objects have equal bytes: 1.0 and 1e0 become 1.</summary>
    private static DocumentScalar ReadNumber(ref JsonObjectReader json)
    {
        string text = json.TextOrNumber();
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long whole))
        {
            return new DocumentScalar(ScalarKind.Number, whole == 0 ? "0" : text);
        }

        double number = double.Parse(text, CultureInfo.InvariantCulture);
        return double.IsFinite(number)
            ? new DocumentScalar(ScalarKind.Number, GoNumbers.InJson(number))
            : throw new ObjectFormatException("the number is too large", json.Offset);
    }

    /// <summary>Null if the field is dropped.</summary>
    private static DocumentNode? ReadImplicit(ref JsonObjectReader json, string name)
    {
        if (name == "metadata")
        {
            return ReadMetadata(ref json) is { } metadata ? Documents.Of(metadata) : null;
        }

        long offset = json.Offset;
        DocumentNode value = Read(ref json, schema: null, keeps: true);
        return value is DocumentScalar { Kind: ScalarKind.Text } ? value
            : json.IsStored ? null
            : throw Invalid(value, "must be a string", offset);
    }

    private static ObjectFormatException Invalid(DocumentNode value, string why, long offset) =>
        new($"Invalid value: {Documents.TextOf(value)}: {why}", offset);
}
