using System.Text.Json;
using System.Text.Json.Nodes;

namespace Keelson.Objects.Custom;

/// <summary>
/// Earlier packages stored a <see cref="Quantity"/> or <see cref="IntOrString"/> as an object of its C# properties.
/// </summary>
internal static class LegacyScalars
{
    /// <summary>The same JSON with those objects in the API's form.</summary>
    public static JsonNode? Convert(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => FindScalar(value) ?? new JsonObject(
            value.EnumerateObject().DistinctBy(static one => one.Name)
                .Select(static one => KeyValuePair.Create(one.Name, Convert(one.Value)))),
        JsonValueKind.Array => new JsonArray([.. value.EnumerateArray().Select(Convert)]),
        _ => JsonValue.Create(value),
    };

    private static JsonNode? FindScalar(JsonElement value)
    {
        if (NumberOf(value, "milliValue") is { } milli && NumberOf(value, "value") is { } whole)
        {
            var format = (QuantityFormat)Math.Clamp(NumberOf(value, "format") ?? 0, 0, 2);
            // The thousandths of a very large value were cut off.
            bool isWhole = Find(value, "isWhole").ValueKind == JsonValueKind.True;
            return (isWhole ? Quantity.Of(whole, format) : Quantity.OfMilli(milli, format)).ToString();
        }

        return Find(value, "text") is { ValueKind: JsonValueKind.String } text && NumberOf(value, "number") is 0
            ? text.GetString()
            : (JsonNode?)NumberOf(value, "number");
    }

    private static long? NumberOf(JsonElement value, string name) =>
        Find(value, name) is { ValueKind: JsonValueKind.Number } found && found.TryGetInt64(out long number)
            ? number
            : null;

    private static JsonElement Find(JsonElement value, string name) => value.EnumerateObject()
        .FirstOrDefault(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;
}
