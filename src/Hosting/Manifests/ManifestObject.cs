using System.Buffers;
using System.Text.Json;
using Keelson.Client;
using Keelson.Hosting.Text;

namespace Keelson.Hosting.Manifests;

/// <summary>One object of a YAML or JSON text.</summary>
/// <param name="Source">Where its document begins, for messages.</param>
internal sealed record ManifestObject(string Source, JsonElement Json)
{
    private const string ListSuffix = "List";

    private static readonly string[] ServerFields =
    [
        "uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds",
        "managedFields", "selfLink",
    ];

    public string ApiVersion => TextAt("apiVersion") is [_, ..] own ? own : TypeInList.ApiVersion;

    public string Kind => TextAt("kind") is [_, ..] own ? own : TypeInList.Kind;

    public string Name => TextAt("metadata", "name");

    public string Namespace => TextAt("metadata", "namespace");

    /// <summary>Other objects may need it.</summary>
    public bool GoesFirst => Kind is "Namespace" or "CustomResourceDefinition";

    private (string ApiVersion, string Kind) TypeInList { get; init; } = ("", "");

    /// <summary>Reads a file, or those of a directory, as <c>kubectl apply -f</c> does.</summary>
    public static List<ManifestObject> Load(string path) =>
        [.. YamlDocument.FilesAt(path).SelectMany(static file => Parse(TextFile.Read(file), file))];

    /// <param name="adviceForText">Ends the error for a document that is only a text.</param>
    /// <exception cref="FormatException">A document is not YAML, or no object.</exception>
    public static List<ManifestObject> Parse(string text, string file, string adviceForText = "") =>
    [
        .. from document in ManifestText.Split(text, file)
           from manifest in new ManifestObject($"{file}:{document.Line}", document.Json).Flatten(adviceForText)
           select manifest,
    ];

    /// <summary>
    /// What is applied. An object that was exported has the fields that its former cluster gave it, and an apply would
    /// take them for preconditions. Nulls are left out, as by kubectl: in a map they would become empty texts.
    /// </summary>
    public byte[] ToPatch()
    {
        var output = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(output, new JsonWriterOptions { MaxDepth = ManifestText.DepthMax }))
        {
            json.WriteStartObject();
            json.WriteString("apiVersion", ApiVersion);
            json.WriteString("kind", Kind);
            json.WriteStartObject("metadata");
            Copy(At("metadata"), ServerFields, json);
            json.WriteEndObject();
            Copy(Json, ["apiVersion", "kind", "metadata"], json);
            json.WriteEndObject();
        }

        return output.WrittenSpan.ToArray();
    }

    public override string ToString() => $"{Source}: {Kind} {new ObjectKey(Namespace, Name)}";

    private static void Copy(JsonElement parent, string[] skipped, Utf8JsonWriter json)
    {
        foreach (JsonProperty field in parent.EnumerateObject())
        {
            if (field.Value.ValueKind != JsonValueKind.Null && !skipped.Contains(field.Name))
            {
                json.WritePropertyName(field.Name);
                Copy(field.Value, json);
            }
        }
    }

    private static void Copy(JsonElement value, Utf8JsonWriter json)
    {
        if (value.ValueKind == JsonValueKind.Object)
        {
            json.WriteStartObject();
            Copy(value, [], json);
            json.WriteEndObject();
        }
        else if (value.ValueKind == JsonValueKind.Array)
        {
            json.WriteStartArray();
            value.EnumerateArray().ToList().ForEach(item => Copy(item, json));
            json.WriteEndArray();
        }
        else
        {
            json.WriteRawValue(value.GetRawText(), skipInputValidation: true);
        }
    }

    private IEnumerable<ManifestObject> Flatten(string adviceForText)
    {
        if (Json.ValueKind == JsonValueKind.Null)
        {
            return [];
        }

        if (Kind.EndsWith(ListSuffix, StringComparison.Ordinal))
        {
            if (At("items") is { ValueKind: JsonValueKind.Array } items)
            {
                return items.EnumerateArray().SelectMany(item => ItemOf(item).Flatten(adviceForText));
            }

            if (At("items").ValueKind == JsonValueKind.Null)
            {
                return [];
            }
        }

        string? missing = ApiVersion.Length == 0 ? "apiVersion"
            : Kind.Length == 0 ? "kind"
            : Name.Length == 0 ? "metadata.name" : null;
        return missing is null ? [this] : throw new FormatException(Json.ValueKind == JsonValueKind.String
            ? $"{Source}: expected an object, found the text \"{Json}\"{adviceForText}"
            : $"{Source}: expected an object with {missing}");
    }

    /// <summary>The items of a list such as ConfigMapList need not repeat their type.</summary>
    private ManifestObject ItemOf(JsonElement item) =>
        new(Source, item) { TypeInList = (ApiVersion, Kind[..^ListSuffix.Length]) };

    private string TextAt(params string[] path) => At(path) is { ValueKind: JsonValueKind.String } at ? $"{at}" : "";

    private JsonElement At(params string[] path) => path.Aggregate(Json, static (parent, name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out JsonElement at) ? at : default);
}
