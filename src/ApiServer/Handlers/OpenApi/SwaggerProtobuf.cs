using System.Text;
using System.Text.Json;
using Keelson.ApiServer.Handlers.Discovery;
using Keelson.Client.Yaml;
using Keelson.Objects.Json;
using Keelson.Objects.Protobuf;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>
/// Encodes the OpenAPI 2 document as protobuf (gnostic, openapiv2/OpenAPIv2.proto). Before kubectl creates objects that
/// cannot be patched, such as reviews, it requests the document in this form only.
/// </summary>
internal sealed class SwaggerProtobuf(ProtoBuffer output)
{
    public const string ContentType = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";

    /// <summary>The media type that older clients send.</summary>
    private const string OldContentType = "application/com.github.proto-openapi.spec.v2@v1.0+protobuf";

    /// <summary>The numbers of a path's operations in its message.</summary>
    private static readonly Dictionary<string, int> MethodFields = new(StringComparer.Ordinal)
    {
        ["get"] = 2,
        ["put"] = 3,
        ["post"] = 4,
        ["delete"] = 5,
        ["options"] = 6,
        ["head"] = 7,
        ["patch"] = 8,
    };

    /// <summary>The first fields of a schema, in the order of their numbers.</summary>
    private static readonly string[] SchemaScalars =
    [
        "$ref", "format", "title", "description", "", "multipleOf", "maximum", "exclusiveMaximum", "minimum",
        "exclusiveMinimum", "maxLength", "minLength", "pattern", "maxItems", "minItems", "uniqueItems", "maxProperties",
        "minProperties",
    ];

    public static bool Is(string mediaType) => mediaType is ContentType or OldContentType;

    public static JsonDocument Parse(CachedDocument document) =>
        JsonDocument.Parse(document.Content, new() { MaxDepth = 2 * JsonObjectReader.DepthMax });

    public void Write(JsonElement document)
    {
        Text(1, document.GetProperty("swagger"));
        JsonElement about = document.GetProperty("info");
        Nest(2, () =>
        {
            Text(1, about.GetProperty("title"));
            Text(2, about.GetProperty("version"));
        });
        WriteSections(document);
        Nest(12, () => WriteNamed(1, document.GetProperty("security")[0], scopes => Texts(1, scopes)));
        Nest(13, () => WriteNamed(1, document.GetProperty("securityDefinitions"), WriteApiKey));
    }

    public void WriteSections(JsonElement document)
    {
        Nest(8, () => WriteNamed(2, document.GetProperty("paths"), WritePath));
        Nest(9, () => WriteNamed(1, document.GetProperty("definitions"), WriteSchema));
        Nest(10, () => WriteNamed(1, document.GetProperty("parameters"), WriteParameter));
    }

    private void WriteApiKey(JsonElement scheme) => Nest(2, () =>
    {
        Text(1, scheme.GetProperty("type"));
        Text(2, scheme.GetProperty("name"));
        Text(3, scheme.GetProperty("in"));
        Text(4, scheme.GetProperty("description"));
    });

    private void WritePath(JsonElement path)
    {
        foreach (JsonProperty part in path.EnumerateObject())
        {
            switch (part.Name)
            {
                case var method when MethodFields.TryGetValue(method, out int field):
                    Nest(field, () => WriteOperation(part.Value));
                    break;
                default:
                    WriteParameters(9, part.Value);
                    break;
            }
        }
    }

    private void WriteOperation(JsonElement operation)
    {
        foreach (JsonProperty part in operation.EnumerateObject())
        {
            switch (part.Name)
            {
                case "tags":
                    Texts(1, part.Value);
                    break;
                case "description":
                    Text(3, part.Value);
                    break;
                case "operationId":
                    Text(5, part.Value);
                    break;
                case "produces":
                    Texts(6, part.Value);
                    break;
                case "consumes":
                    Texts(7, part.Value);
                    break;
                case "parameters":
                    WriteParameters(8, part.Value);
                    break;
                case "responses":
                    Nest(9, () => WriteNamed(1, part.Value, response => Nest(1, () => WriteResponse(response))));
                    break;
                case "schemes":
                    Texts(10, part.Value);
                    break;
                default:
                    WriteExtension(13, part);
                    break;
            }
        }
    }

    private void WriteResponse(JsonElement response)
    {
        Text(1, response.GetProperty("description"));
        if (response.TryGetProperty("schema", out JsonElement schema))
        {
            Nest(2, () => Nest(1, () => WriteSchema(schema)));
        }
    }

    private void WriteParameters(int field, JsonElement parameters)
    {
        foreach (JsonElement parameter in parameters.EnumerateArray())
        {
            Nest(field, parameter.TryGetProperty("$ref", out JsonElement reference)
                ? () => Nest(2, () => Text(1, reference))
                : () => Nest(1, () => WriteParameter(parameter)));
        }
    }

    private void WriteParameter(JsonElement parameter)
    {
        JsonElement location = parameter.GetProperty("in");
        bool Has(string name) => parameter.TryGetProperty(name, out JsonElement flag) && flag.GetBoolean();
        if (location.ValueEquals("body"))
        {
            Nest(1, () =>
            {
                Text(2, parameter.GetProperty("name"));
                Text(3, location);
                output.Bool(4, Has("required"));
                Nest(5, () => WriteSchema(parameter.GetProperty("schema")));
            });
            return;
        }

        bool isQuery = location.ValueEquals("query");
        Nest(2, () => Nest(isQuery ? 3 : 4, () =>
        {
            output.Bool(1, Has("required"));
            Text(2, location);
            TextIfAny(3, parameter, "description");
            Text(4, parameter.GetProperty("name"));
            Text(isQuery ? 6 : 5, parameter.GetProperty("type"));
            output.Bool(isQuery ? 20 : 19, Has("uniqueItems"));
        }));
    }

    private void WriteSchema(JsonElement schema)
    {
        foreach (JsonProperty part in schema.EnumerateObject())
        {
            switch (part.Name)
            {
                case var name when SchemaScalars.IndexOf(name) is >= 0 and var index:
                    WriteScalar(index + 1, part.Value);
                    break;
                case "enum":
                    WriteAll(20, part.Value);
                    break;
                case "additionalProperties" when part.Value.ValueKind != JsonValueKind.Object:
                    Nest(21, () => output.Varint(2, part.Value.GetBoolean() ? 1UL : 0));
                    break;
                case "required":
                    Texts(19, part.Value);
                    break;
                case "additionalProperties":
                    Nest(21, () => Nest(1, () => WriteSchema(part.Value)));
                    break;
                case "type":
                    Nest(22, () => Text(1, part.Value));
                    break;
                case "items":
                    Nest(23, () => Nest(1, () => WriteSchema(part.Value)));
                    break;
                case "properties":
                    Nest(25, () => WriteNamed(1, part.Value, WriteSchema));
                    break;
                case "externalDocs":
                    Nest(29, () =>
                    {
                        TextIfAny(1, part.Value, "description");
                        TextIfAny(2, part.Value, "url");
                    });
                    break;
                case "example":
                    Nest(30, () => WriteYaml(part.Value));
                    break;
                default:
                    WriteExtension(31, part);
                    break;
            }
        }
    }

    private void WriteScalar(int field, JsonElement value)
    {
        const int LastDouble = 9;
        switch (value.ValueKind)
        {
            case JsonValueKind.String:
                Text(field, value);
                break;
            case JsonValueKind.Number when field <= LastDouble:
                output.Fixed64(field, value.GetDouble());
                break;
            case JsonValueKind.Number:
                output.Int64(field, value.GetInt64());
                break;
            default:
                output.Bool(field, value.GetBoolean());
                break;
        }
    }

    private void WriteAll(int field, JsonElement values)
    {
        foreach (JsonElement value in values.EnumerateArray())
        {
            Nest(field, () => WriteYaml(value));
        }
    }

    private void WriteYaml(JsonElement value) => Nest(2, () => YamlWriter.Write(output, value));

    private void WriteExtension(int field, JsonProperty extension) => Nest(field, () =>
    {
        output.Bytes(1, Encoding.UTF8.GetBytes(extension.Name));
        Nest(2, () => WriteYaml(extension.Value));
    });

    private void WriteNamed(int field, JsonElement values, Action<JsonElement> writeValue)
    {
        foreach (JsonProperty value in values.EnumerateObject())
        {
            Nest(field, () =>
            {
                output.Bytes(1, Encoding.UTF8.GetBytes(value.Name));
                Nest(2, () => writeValue(value.Value));
            });
        }
    }

    private void Nest(int field, Action writeFields)
    {
        int mark = output.BeginMessage(field);
        writeFields();
        output.EndMessage(mark);
    }

    private void Text(int field, JsonElement value) =>
        output.Bytes(field, Encoding.UTF8.GetBytes(value.GetString() ?? ""));

    private void TextIfAny(int field, JsonElement parent, string name)
    {
        if (parent.TryGetProperty(name, out JsonElement value))
        {
            Text(field, value);
        }
    }

    private void Texts(int field, JsonElement values)
    {
        foreach (JsonElement value in values.EnumerateArray())
        {
            Text(field, value);
        }
    }
}
