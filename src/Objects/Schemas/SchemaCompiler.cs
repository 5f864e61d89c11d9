using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Patches;

namespace Keelson.Objects.Schemas;

/// <summary>
/// Turns the schemas of definitions into <see cref="Schema"/>s. Compiled parts are cached and shared: versions of a
/// kind are mostly equal, and many kinds contain a pod template. Not thread-safe.
/// </summary>
internal sealed class SchemaCompiler
{
    /// <summary>The cache is cleared beyond this size: its entries may belong to deleted definitions.</summary>
    private const int KnownMax = 100_000;

    private readonly HashSet<Schema> _known = new(SchemaEquality.Instance);

    /// <summary>Takes any schema; what is not structural in it is left out.</summary>
    public Schema Compile(JSONSchemaProps source)
    {
        if (_known.Count > KnownMax)
        {
            _known.Clear();
        }

        return Share(source);
    }

    private static SchemaType TypeOf(JSONSchemaProps source) => source.Type switch
    {
        _ when source.XKubernetesIntOrString => SchemaType.IntOrString,
        "object" => SchemaType.Object,
        "array" => SchemaType.Array,
        "string" => SchemaType.String,
        "integer" => SchemaType.Integer,
        "number" => SchemaType.Number,
        "boolean" => SchemaType.Boolean,
        _ => SchemaType.Any,
    };

    private static DocumentNode Read(RawJson? value) =>
        value is null ? DocumentScalar.Null : SchemaReader.Read(value.Utf8.Span, Schema.Anything);

    private Schema Share(JSONSchemaProps source)
    {
        Schema schema = Build(source);
        if (_known.TryGetValue(schema, out Schema? known))
        {
            return known;
        }

        _known.Add(schema);
        return schema;
    }

    private Schema? ShareIfAny(JSONSchemaProps? source) => source is null ? null : Share(source);

    private Schema[] ShareAll(List<JSONSchemaProps>? all) => all is { Count: > 0 } ? [.. all.Select(Share)] : [];

    private Schema Build(JSONSchemaProps source)
    {
        IReadOnlyDictionary<string, Schema> properties = source.Properties is { Count: > 0 } named
            ? named.ToDictionary(static pair => pair.Key, pair => Share(pair.Value))
            : Schema.Anything.Properties;
        Schema? values = ShareIfAny(source.AdditionalProperties?.Schema);
        Schema? items = ShareIfAny(source.Items?.Schema);
        Schema[] below = [.. properties.Values.Append(values).Append(items).OfType<Schema>()];
        return new Schema
        {
            Type = TypeOf(source),
            Format = source.Format,
            IsNullable = source.Nullable,
            Default = source.Default is null ? null : Read(source.Default),
            Properties = properties,
            Values = values,
            AllowsOthers = source.AdditionalProperties?.Allows,
            Items = items,
            ListType = source.XKubernetesListType switch
            {
                "set" => ListType.Set,
                "map" => ListType.Map,
                _ => ListType.Atomic,
            },
            ListKeys = source.XKubernetesListMapKeys?.ToArray() ?? [],
            IsAtomic = source.XKubernetesMapType == "atomic",
            PreservesUnknown = source.XKubernetesPreserveUnknownFields == true,
            IsEmbedded = source.XKubernetesEmbeddedResource,
            Limits = BuildLimits(source),
            Rules = source.XKubernetesValidations?.ToArray() ?? [],
            HasRules = source.XKubernetesValidations is { Count: > 0 } || below.Any(static schema => schema.HasRules),
            HasDefaults = below.Any(static schema => schema.HasDefaults || schema.Default is not null),
        };
    }

    private SchemaLimits BuildLimits(JSONSchemaProps source)
    {
        var limits = new SchemaLimits
        {
            Minimum = source.Minimum,
            Maximum = source.Maximum,
            ExclusiveMinimum = source.ExclusiveMinimum,
            ExclusiveMaximum = source.ExclusiveMaximum,
            MultipleOf = source.MultipleOf,
            MinLength = source.MinLength,
            MaxLength = source.MaxLength,
            Pattern = source.Pattern,
            MinItems = source.MinItems,
            MaxItems = source.MaxItems,
            MinProperties = source.MinProperties,
            MaxProperties = source.MaxProperties,
            Required = source.Required?.ToArray() ?? [],
            Enum = source.Enum?.Select(Read).ToArray() ?? [],
            AllOf = ShareAll(source.AllOf),
            AnyOf = ShareAll(source.AnyOf),
            OneOf = ShareAll(source.OneOf),
            Not = ShareIfAny(source.Not),
        };
        return limits == SchemaLimits.None ? SchemaLimits.None : limits;
    }
}
