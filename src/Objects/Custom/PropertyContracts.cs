using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Objects.Custom;

/// <summary>The contracts of the properties of a program's classes.</summary>
internal static class PropertyContracts
{
    private static readonly ConditionalWeakTable<JsonPropertyInfo, JsonTypeInfo> Converted = [];

    /// <summary>How a property's value is read and written, by its own converter if it has one.</summary>
    public static JsonTypeInfo InfoOf(JsonPropertyInfo property) => property.CustomConverter is null
        ? property.Options.GetTypeInfo(property.PropertyType)
        : Converted.GetValue(property, static own =>
        {
            var options = new JsonSerializerOptions(own.Options);
            options.Converters.Insert(0, own.CustomConverter!);
            options.MakeReadOnly();
            return options.GetTypeInfo(own.PropertyType);
        });
}
