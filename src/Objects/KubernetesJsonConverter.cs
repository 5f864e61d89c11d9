using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Objects.Custom;

namespace Keelson.Objects;

/// <summary>
/// Gives the built-in kinds and their parts the API's JSON in <see cref="JsonSerializer"/>. They all name it in an
/// attribute, so it needs no registration; it is public for the code of generated contexts.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class KubernetesJsonConverter : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => Find(typeToConvert) is not null;

    public override JsonConverter? CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        Find(typeToConvert);

    private static JsonConverter? Find(Type type)
    {
        if (type.Assembly != typeof(Scheme).Assembly)
        {
            return null;
        }

        ITableConverter? described = BuiltInConverters.Find(type);
        return type.IsAssignableTo(typeof(ApiDocument))
            ? new DocumentConverter(type, described?.Table)
            : (JsonConverter?)described;
    }
}
