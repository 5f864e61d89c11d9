using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Base.Codec;
using Keelson.Client.Yaml;
using Keelson.Objects.Json;

namespace Keelson.Testing.Waits;

/// <summary>Shows what a test has read, as YAML.</summary>
internal static class StateText
{
    private const int LengthMax = 20_000;
    private const string WithoutReflection = "Without reflection the call throws, and the state's own text is shown.";

    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        ReferenceHandler = ReferenceHandler.IgnoreCycles,
        IncludeFields = true,
        Converters = { new ObjectConverter() },
    };

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = WithoutReflection)]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = WithoutReflection)]
    public static string Of(object? state)
    {
        var yaml = new ArrayBufferWriter<byte>();
        try
        {
            YamlWriter.Write(yaml, JsonSerializer.SerializeToElement(state, Options));
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // Getters of foreign types may throw anything, which must not hide the timeout.
            return $"{state}";
        }

        string text = Encoding.UTF8.GetString(yaml.WrittenSpan).TrimEnd();
        return text.Length > LengthMax ? $"{text[..LengthMax]}…" : text;
    }

    /// <summary>Without managedFields, which kubectl hides too.</summary>
    public static byte[] JsonOf(KubernetesObject value)
    {
        KubernetesObject shown = value.Clone();
        shown.Metadata.ManagedFields = null;
        var json = new PooledBuffer();
        ObjectJson.Write(new JsonWriter(json), shown);
        byte[] bytes = json.Written.ToArray();
        json.Release();
        return bytes;
    }

    private sealed class ObjectConverter : JsonConverter<KubernetesObject>
    {
        public override bool CanConvert(Type typeToConvert) => typeToConvert.IsAssignableTo(typeof(KubernetesObject));

        public override KubernetesObject Read(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, KubernetesObject value, JsonSerializerOptions options) =>
            writer.WriteRawValue(JsonOf(value));
    }
}
