using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Objects.Custom;

/// <summary>
/// System.Text.Json's generated code assigns every init-only property, a missing one with zero, and so overwrites
/// <c>{ get; init; } = 4</c>. This adds the initial values to the JSON beforehand. The generated code names the
/// constructors, so they survive trimming.
/// </summary>
internal static class PropertyInitializers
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

    public static void Apply(JsonNode? json, JsonTypeInfo info)
    {
        if (Nullable.GetUnderlyingType(info.Type) is { } inner && info.Kind != JsonTypeInfoKind.None)
        {
            info = info.Options.GetTypeInfo(inner);
        }

        if (info.Kind == JsonTypeInfoKind.Object && json is JsonObject fields)
        {
            ApplyToObject(fields, DerivedOf(fields, info));
        }
        else if (info.ElementType is { } type && info.Kind != JsonTypeInfoKind.None)
        {
            IEnumerable<JsonNode?>? values = (json as JsonObject)?.Select(static pair => pair.Value);
            foreach (JsonNode? item in values ?? json as JsonArray ?? [])
            {
                Apply(item, info.Options.GetTypeInfo(type));
            }
        }
    }

    private static JsonTypeInfo DerivedOf(JsonObject json, JsonTypeInfo info) => info.PolymorphismOptions is { } family
        && json[family.TypeDiscriminatorPropertyName] is { } name
        && family.DerivedTypes.FirstOrDefault(type => $"{type.TypeDiscriminator}" == $"{name}").DerivedType is { } type
            ? info.Options.GetTypeInfo(type) : info;

    private static void ApplyToObject(JsonObject json, JsonTypeInfo info)
    {
        JsonPropertyInfo[] properties = [.. info.Properties.Where(static property => property.Get is not null)];
        foreach (JsonPropertyInfo property in properties.Where(
            property => json[property.Name] is JsonObject or JsonArray))
        {
            Apply(json[property.Name], InfoOf(property));
        }

        JsonPropertyInfo[] missing = Array.FindAll(properties, property =>
            property is { AssociatedParameter.IsMemberInitializer: true, IsRequired: false }
            && !json.ContainsKey(property.Name));
        if (missing.Length == 0 || info.ConstructorAttributeProvider is not ConstructorInfo constructor)
        {
            return;
        }

        // Initializers may depend on the arguments.
        object?[] arguments = new object?[constructor.GetParameters().Length];
        foreach (JsonPropertyInfo property in properties)
        {
            if (property.AssociatedParameter is { IsMemberInitializer: false } parameter)
            {
                arguments[parameter.Position] =
                    json[property.Name]?.Deserialize(InfoOf(property)) ?? parameter.DefaultValue;
            }
        }

        AddInitialValues(json, missing, constructor.Invoke(arguments));
    }

    private static void AddInitialValues(JsonObject json, JsonPropertyInfo[] missing, object fresh)
    {
        foreach (JsonPropertyInfo property in missing)
        {
            try
            {
                if (property.Get!(fresh) is { } value)
                {
                    json[property.Name] = JsonSerializer.SerializeToNode(value, InfoOf(property));
                }
            }
            catch (InvalidOperationException) when (property.PropertyType.IsValueType)
            {
                // The zero of JsonElement or ImmutableArray has no JSON, and is what the property gets anyway.
            }
        }
    }
}
