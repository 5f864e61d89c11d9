using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.Objects;

// JsonSerializer sees these properties instead of the typed ones. A converter cannot do their work: classes do not
// inherit one (dotnet/runtime#47892), and generated contexts refuse an attribute that derives from JsonConverter's
// (dotnet/runtime#89199). Generated contexts also need the properties to be public.
public abstract partial class CustomResource<TSelf, TSpec, TStatus>
{
    [JsonPropertyName("kind"), JsonPropertyOrder(1), EditorBrowsable(EditorBrowsableState.Never)]
    public string? SerializedKind
    {
        get => Kind.Name;
        set => Expect(Kind.Name, value);
    }

    [JsonPropertyName("apiVersion"), JsonPropertyOrder(2), EditorBrowsable(EditorBrowsableState.Never)]
    public string? SerializedApiVersion
    {
        get => Kind.ApiVersion;
        set => Expect(Kind.ApiVersion, value);
    }

    [JsonPropertyName("metadata"), JsonPropertyOrder(3), EditorBrowsable(EditorBrowsableState.Never)]
    public ObjectMeta? SerializedMetadata
    {
        get => Metadata;
        set => Metadata = value ?? new();
    }

    [JsonPropertyName("spec"), JsonPropertyOrder(4), EditorBrowsable(EditorBrowsableState.Never)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RawJson? SerializedSpec
    {
        get => Write(Spec);
        set => Spec = Deserialize<TSpec>(value)!;
    }

    [JsonPropertyName("status"), JsonPropertyOrder(5), EditorBrowsable(EditorBrowsableState.Never)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RawJson? SerializedStatus
    {
        get => Write(Status);
        set => Status = Deserialize<TStatus>(value);
    }

    private static void Expect(string expected, string? found)
    {
        if (!string.IsNullOrEmpty(found) && found != expected)
        {
            throw new JsonException($"expected {expected}, found {found}");
        }
    }

    private static T? Deserialize<T>(RawJson? part)
        where T : class
    {
        try
        {
            return Read<T>(part);
        }
        catch (ObjectFormatException exception)
        {
            throw new JsonException(exception.Message, exception);
        }
    }
}
