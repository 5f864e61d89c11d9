using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Keelson.Store.Collections.Json;

/// <summary>
/// Stores an enum by its members' names, because their numbers change when a programmer inserts one. It also reads the
/// numbers that earlier releases have stored. An enum that names its own converter is left to that.
/// </summary>
internal sealed class EnumNames : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) =>
        typeToConvert.IsEnum && !typeToConvert.IsDefined(typeof(JsonConverterAttribute), inherit: false);

    [UnconditionalSuppressMessage(
        "AOT", "IL3050", Justification = "A generated context has compiled the converter of each enum that it knows.")]
    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        new JsonStringEnumConverter().CreateConverter(typeToConvert, options);
}
