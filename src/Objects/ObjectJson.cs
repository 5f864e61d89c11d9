using Keelson.Objects.Codecs;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.Objects;

/// <summary>Reads and writes objects as JSON.</summary>
internal static class ObjectJson
{
    /// <summary>Reads an object. The document's own kind and apiVersion are ignored.</summary>
    /// <param name="kind">The kind to read.</param>
    /// <param name="json">A single document.</param>
    /// <param name="problems">Receives unknown and duplicate fields, which are skipped; may be null.</param>
    /// <exception cref="ObjectFormatException">
    /// The document is not valid JSON, or a value has the wrong type.
    /// </exception>
    public static ApiDocument Read(
        KindDescription kind, ReadOnlySpan<byte> json, ICollection<FieldProblem>? problems = null) =>
        JsonDocumentReader.Read(json, kind.ReadJson, problems);

    /// <summary>Reads an object that <see cref="Write"/> wrote.</summary>
    /// <inheritdoc cref="ReadList(KindDescription, ReadOnlySpan{byte})" path="/exception"/>
    internal static ApiDocument ReadOwn(KindDescription kind, ReadOnlySpan<byte> json) =>
        JsonDocumentReader.ReadOwn(json, kind.ReadJson, skipsDetails: false);

    /// <summary>Reads such an object for a caller that does not change it.</summary>
    /// <inheritdoc cref="ReadList(KindDescription, ReadOnlySpan{byte})" path="/exception"/>
    internal static ApiDocument ReadOwn(KindDescription kind, ReadOnlySpan<byte> json, CacheDecoding cache)
    {
        return JsonDocumentReader.ReadOwn(json, ReadObject, skipsDetails: false);

        ApiDocument ReadObject(ref JsonObjectReader reader)
        {
            reader.DecodeFor(cache);
            return kind.ReadJson(ref reader);
        }
    }

    /// <summary>Reads only what table columns show of such an object.</summary>
    /// <inheritdoc cref="ReadList(KindDescription, ReadOnlySpan{byte})" path="/exception"/>
    internal static ApiDocument ReadForTable(KindDescription kind, ReadOnlySpan<byte> json) =>
        JsonDocumentReader.ReadOwn(json, kind.ReadJson, skipsDetails: true);

    /// <summary>Reads a list. The documents' own kinds and apiVersions are ignored.</summary>
    /// <param name="kind">The kind of the items.</param>
    /// <param name="json">A single document.</param>
    /// <returns>The list's metadata and its items.</returns>
    /// <exception cref="ObjectFormatException">
    /// The document is not valid JSON, or a value has the wrong type.
    /// </exception>
    public static (ListMeta Metadata, IReadOnlyList<ApiDocument> Items) ReadList(
        KindDescription kind, ReadOnlySpan<byte> json) =>
        ReadList(kind, json, default);

    internal static (ListMeta Metadata, IReadOnlyList<ApiDocument> Items) ReadList(
        KindDescription kind, ReadOnlySpan<byte> json, CacheDecoding cache) =>
        JsonDocumentReader.ReadOuter(json, (ref JsonObjectReader reader) => ReadList(ref reader, kind, cache));

    /// <summary>Reads an event of a watch: its type, and an object of the kind, or the Status of an error.</summary>
    /// <inheritdoc cref="ReadList(KindDescription, ReadOnlySpan{byte})" path="/exception"/>
    public static (string Type, ApiDocument Object) ReadEvent(KindDescription kind, ReadOnlySpan<byte> json) =>
        ReadEvent(kind, json, default);

    internal static (string Type, ApiDocument Object) ReadEvent(
        KindDescription kind, ReadOnlySpan<byte> json, CacheDecoding cache) =>
        JsonDocumentReader.ReadOuter(json, (ref JsonObjectReader reader) => ReadEvent(ref reader, kind, cache));

    /// <summary>An otherwise empty object with the metadata of a response, less its managedFields.</summary>
    /// <inheritdoc cref="ReadList(KindDescription, ReadOnlySpan{byte})" path="/exception"/>
    internal static ApiDocument ReadMetadataOnly(KindDescription kind, ReadOnlySpan<byte> json)
    {
        if (Read(kind, "{}"u8) is not KubernetesObject value)
        {
            return Read(kind, json);
        }

        value.Metadata = JsonDocumentReader.ReadOwn(json, ReadMetadata, skipsDetails: false);
        return value;
    }

    /// <summary>Writes an object; kind and apiVersion come first.</summary>
    public static void Write(JsonWriter json, ApiDocument value)
    {
        json.BeginObject();
        WriteProperties(json, value);
        json.EndObject();
    }

    /// <summary>Writes the properties for an object that was already begun, possibly with other properties.</summary>
    public static void WriteProperties(JsonWriter json, ApiDocument value) =>
        WriteProperties(json, value, value.Kind.ApiVersion);

    /// <summary>Writes the properties for a kind that several groups have.</summary>
    internal static void WriteProperties(JsonWriter json, ApiDocument value, string apiVersion)
    {
        json.Property("\"kind\":"u8);
        json.Text(value.Kind.Name);
        json.Property("\"apiVersion\":"u8);
        json.Text(apiVersion);
        value.WriteFields(json);
    }

    internal static byte[] ToBytes(ApiDocument value)
    {
        var buffer = new PooledBuffer();
        Write(new JsonWriter(buffer), value);
        byte[] json = buffer.Written.ToArray();
        buffer.Release();
        return json;
    }

    private static (ListMeta Metadata, IReadOnlyList<ApiDocument> Items) ReadList(
        ref JsonObjectReader json, KindDescription kind, CacheDecoding cache)
    {
        var metadata = new ListMeta();
        List<ApiDocument> items = [];
        bool isObject = json.BeginObject();
        while (isObject && json.NextProperty())
        {
            if (json.Name.SequenceEqual("metadata"u8))
            {
                metadata = ListMeta.ReadJson(ref json);
            }
            else if (json.Name.SequenceEqual("items"u8) && json.BeginArray())
            {
                while (json.NextElement())
                {
                    json.DecodeFor(cache);
                    items.Add(kind.ReadJson(ref json));
                }
            }
            else
            {
                json.Skip();
            }
        }

        return (metadata, items);
    }

    /// <summary>The type comes first, because it decides what the object is.</summary>
    private static (string Type, ApiDocument Object) ReadEvent(
        ref JsonObjectReader json, KindDescription kind, CacheDecoding cache)
    {
        string type = "";
        ApiDocument? value = null;
        bool isObject = json.BeginObject();
        while (isObject && json.NextProperty())
        {
            if (json.Name.SequenceEqual("type"u8))
            {
                type = json.Text();
            }
            else if (type.Length > 0 && json.Name.SequenceEqual("object"u8))
            {
                json.DecodeFor(cache);
                value = type == "ERROR" ? Status.ReadJson(ref json) : kind.ReadJson(ref json);
            }
            else
            {
                json.Skip();
            }
        }

        return (type, value ?? throw new ObjectFormatException("expected an event with a type, then an object"));
    }

    private static ObjectMeta ReadMetadata(ref JsonObjectReader json)
    {
        ObjectMeta? metadata = null;
        json.DecodeFor(new CacheDecoding(SkipsManagedFields: true, Shared: null));
        bool isObject = json.BeginObject();
        while (isObject && json.NextProperty())
        {
            if (json.Name.SequenceEqual("metadata"u8))
            {
                metadata = ObjectMeta.ReadJson(ref json);
            }
            else
            {
                json.Skip();
            }
        }

        return metadata ?? new ObjectMeta();
    }
}
