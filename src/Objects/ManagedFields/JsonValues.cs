using System.Runtime.InteropServices;
using System.Text.Json;
using Keelson.Objects.Json;

namespace Keelson.Objects.ManagedFields;

/// <summary>JSON values that <see cref="JsonWriter"/> wrote, so that equal strings have equal bytes.</summary>
internal static class JsonValues
{
    public static readonly JsonDocumentOptions Options = new() { MaxDepth = JsonObjectReader.DepthMax };

    public static ReadOnlySpan<byte> BytesOf(JsonElement value) => JsonMarshal.GetRawUtf8Value(value);

    public static JsonElement Write(Action<JsonWriter> write)
    {
        var output = new PooledBuffer();
        write(new JsonWriter(output));
        JsonElement value = JsonElement.Parse(output.Written, Options);
        output.Release();
        return value;
    }

    /// <summary>An object without its managedFields.</summary>
    public static JsonElement Of(KubernetesObject value) => Write(json => WriteFields(json, value));

    /// <summary>Writes an object without its managedFields.</summary>
    public static void WriteFields(JsonWriter json, KubernetesObject value)
    {
        KubernetesObject copy = value.ShallowClone();
        copy.Metadata.ManagedFields = null;
        ObjectJson.Write(json, copy);
    }

    /// <summary>Begins a field or an item; the caller writes its value.</summary>
    public static void Begin(JsonWriter json, ValuePart part)
    {
        if (part.Name is null)
        {
            json.Separate();
        }
        else
        {
            json.Property(part.Name);
        }
    }

    public static bool AreEqual(JsonElement left, JsonElement right) =>
        BytesOf(left).SequenceEqual(BytesOf(right)) || (left.ValueKind == right.ValueKind && left.ValueKind switch
        {
            JsonValueKind.Object => left.GetPropertyCount() == right.GetPropertyCount()
                && Sort(left).Zip(Sort(right)).All(static pair =>
                    pair.First.Name == pair.Second.Name && AreEqual(pair.First.Value, pair.Second.Value)),
            JsonValueKind.Array => AreEqual([.. left.EnumerateArray()], [.. right.EnumerateArray()]),
            JsonValueKind.Number => !(left.TryGetInt64(out _) && right.TryGetInt64(out _))
                && left.TryGetDouble(out double one) && right.TryGetDouble(out double other) && one.Equals(other),
            _ => false,
        });

    public static bool AreEqual(IReadOnlyList<JsonElement> left, IReadOnlyList<JsonElement> right) =>
        left.Count == right.Count && left.Zip(right).All(static pair => AreEqual(pair.First, pair.Second));

    private static IEnumerable<JsonProperty> Sort(JsonElement value) =>
        value.EnumerateObject().OrderBy(static field => field.Name, StringComparer.Ordinal);
}
