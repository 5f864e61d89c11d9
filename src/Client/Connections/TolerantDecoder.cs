using System.Runtime.InteropServices;
using System.Text.Json;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.Client.Connections;

/// <summary>
/// Decodes lists and events so that one bad object does not hide the others. Only a document that has failed is taken
/// apart, and one that is broken as a whole still throws <see cref="ObjectFormatException"/>.
/// </summary>
internal static class TolerantDecoder
{
    public static ObjectList<KubernetesObject> ReadList(
        KindDescription kind, ReadOnlySpan<byte> json, CacheDecoding cache = default)
    {
        try
        {
            (ListMeta metadata, IReadOnlyList<ApiDocument> items) = ObjectJson.ReadList(kind, json, cache);
            return new ObjectList<KubernetesObject>(metadata, [.. items.Cast<KubernetesObject>()]);
        }
        catch (ObjectFormatException) when (Parse(json) is var whole
            && Find(whole, "items") is { ValueKind: JsonValueKind.Array } items
            && Find(whole, "metadata") is { ValueKind: JsonValueKind.Object } metadata)
        {
            byte[] withoutItems = [.. "{\"metadata\":"u8, .. JsonMarshal.GetRawUtf8Value(metadata), (byte)'}'];
            return ReadEach(kind, ObjectJson.ReadList(kind, withoutItems).Metadata, items);
        }
    }

    /// <summary>An object that cannot be decoded is replaced with one that has only its names and version.</summary>
    public static (string Type, ApiDocument Object, UndecodableObject? Undecodable) ReadEvent(
        KindDescription kind, ReadOnlySpan<byte> json, CacheDecoding cache = default)
    {
        try
        {
            (string type, ApiDocument value) = ObjectJson.ReadEvent(kind, json, cache);
            return (type, value, null);
        }
        catch (ObjectFormatException exception) when (Parse(json) is var whole
            && MetadataOf(Find(whole, "object")) is { ResourceVersion.Length: > 0 } metadata)
        {
            var empty = (KubernetesObject)ObjectJson.Read(kind, "{}"u8);
            empty.Metadata = metadata;
            string type = $"{Find(whole, "type")}" == "DELETED" ? "DELETED" : "BOOKMARK";
            return (type, empty, metadata.Name.Length > 0 ? new(metadata, exception.Message) : null);
        }
    }

    private static ObjectList<KubernetesObject> ReadEach(KindDescription kind, ListMeta metadata, JsonElement items)
    {
        List<KubernetesObject> decoded = [];
        List<UndecodableObject> undecodable = [];
        foreach (JsonElement item in items.EnumerateArray())
        {
            try
            {
                decoded.Add((KubernetesObject)ObjectJson.Read(kind, JsonMarshal.GetRawUtf8Value(item)));
            }
            catch (ObjectFormatException exception)
            {
                undecodable.Add(new UndecodableObject(MetadataOf(item), exception.Message));
            }
        }

        return new ObjectList<KubernetesObject>(metadata, decoded) { Undecodable = undecodable };
    }

    /// <summary>The rest of the metadata may be what cannot be decoded.</summary>
    private static ObjectMeta MetadataOf(JsonElement value)
    {
        string Text(string name) => $"{Find(Find(value, "metadata"), name)}";
        return new ObjectMeta
        {
            Namespace = Text("namespace"),
            Name = Text("name"),
            Uid = Text("uid"),
            ResourceVersion = Text("resourceVersion"),
        };
    }

    /// <summary>Undefined if the bytes are not JSON.</summary>
    private static JsonElement Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonElement.Parse(json, new JsonDocumentOptions { MaxDepth = int.MaxValue });
        }
        catch (JsonException)
        {
            return default;
        }
    }

    private static JsonElement Find(JsonElement value, string name) =>
        value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out JsonElement found) ? found : default;
}
