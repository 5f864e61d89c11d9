using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Codecs;
using Keelson.Objects.Custom;
using Keelson.Objects.Json;

namespace Keelson.Objects;

/// <summary>What a program's class says about its kind.</summary>
internal sealed class KindClass
{
    private readonly JsonSerializerOptions _options;
    private readonly Type _spec;
    private readonly Type _status;

    /// <exception cref="InvalidOperationException">The class lacks its attribute, or that has a mistake.</exception>
    public KindClass(Type type, Type spec, Type status, JsonValueReader<ApiDocument> read)
    {
        CustomKindAttribute names = type.GetCustomAttribute<CustomKindAttribute>()
            ?? throw new InvalidOperationException($"{type.Name} needs the attribute [CustomKind<TJson>]");
        if (names.ApiVersion.Split('/') is not [{ Length: > 0 } group, { Length: > 0 } version])
        {
            throw new InvalidOperationException(
                $"{type.Name}: expected GROUP/VERSION, such as example.com/v1, found \"{names.ApiVersion}\"");
        }

        (_spec, _status) = (spec, status);
        _options = new JsonSerializerOptions
        {
            TypeInfoResolver = names.CreateContext(),
            Converters = { new BuiltInConverters() },
            // Servers sort fields by name, a type discriminator too.
            AllowOutOfOrderMetadataProperties = true,
            PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            MaxDepth = JsonObjectReader.DepthMax,
        };
        _options.MakeReadOnly();
        if (Array.Find([spec, status], part => !_options.TryGetTypeInfo(part, out _)) is { } missing)
        {
            throw new InvalidOperationException(
                $"{type.Name}: its JsonSerializerContext needs [JsonSerializable(typeof({missing.Name}))]");
        }

        Description = new KindDescription(
            read, _ => throw new ObjectFormatException($"{type.Name} has no protobuf encoding"), static () => [])
        {
            Group = group,
            Version = version,
            Name = type.Name,
            Plural = names.Plural.Length > 0 ? names.Plural : PluralOf(type.Name.ToLowerInvariant()),
            ShortNames = names.ShortName.Length > 0 ? [names.ShortName] : [],
            Categories = [],
            IsNamespaced = !names.IsClusterScoped,
            Verbs = [],
            Subresources = ["status"],
            Table = PartialObjectMetadata.OwnTable,
            Shape = "",
        };
    }

    public KindDescription Description { get; }

    public JsonTypeInfo InfoOf(Type part) => _options.GetTypeInfo(part);

    /// <summary>Reads a spec or a status.</summary>
    /// <exception cref="ObjectFormatException">The class cannot hold it.</exception>
    public object? Read(RawJson json, Type part)
    {
        try
        {
            return JsonSerializer.Deserialize(json.Utf8.Span, InfoOf(part));
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // The program's constructors, setters and converters may throw anything.
            Exception cause = exception is TargetInvocationException { InnerException: { } inner } ? inner : exception;
            string? path = (cause as JsonException)?.Path?.TrimStart('$');
            throw new ObjectFormatException($"{(part == _spec ? "spec" : "status")}{path}: {cause.Message}");
        }
    }

    public CustomResourceDefinition Define()
    {
        var schemas = new ClassSchemas(_options);
        var schema = new JSONSchemaProps
        {
            Type = "object",
            Required = ["spec"],
            Properties = new() { ["spec"] = schemas.Of(_spec, ".spec"), ["status"] = schemas.Of(_status, ".status") },
        };
        var version = new CustomResourceDefinitionVersion
        {
            Name = Description.Version,
            Served = true,
            Storage = true,
            Schema = new() { OpenAPIV3Schema = schema },
            Subresources = new() { Status = new() },
            // A kind with its own columns gets no default Age column, so add it.
            AdditionalPrinterColumns =
                [.. schemas.Columns, new() { Name = "Age", Type = "date", JsonPath = ".metadata.creationTimestamp" }],
        };
        return new CustomResourceDefinition
        {
            Metadata = { Name = $"{Description.Plural}.{Description.Group}" },
            Spec =
            {
                Group = Description.Group,
                Scope = Description.IsNamespaced ? "Namespaced" : "Cluster",
                Names =
                {
                    Kind = Description.Name,
                    Plural = Description.Plural,
                    ShortNames = [.. Description.ShortNames],
                },
                Versions = [version],
            },
        };
    }

    private static string PluralOf(string name) => name switch
    {
        [.., 's' or 'x' or 'z'] or [.., 'c' or 's', 'h'] => $"{name}es",
        [.., not ('a' or 'e' or 'o' or 'u'), 'y'] => $"{name[..^1]}ies",
        _ => $"{name}s",
    };
}
