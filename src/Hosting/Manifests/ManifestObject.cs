using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Keelson.ApiServer.Serializers;
using Keelson.Base.Codec;
using Keelson.Objects.Json;

namespace Keelson.Testing.Manifests;

/// <summary>One object of a YAML or JSON text.</summary>
/// <param name="Source">Where its document begins, for messages.</param>
internal sealed partial record ManifestObject(string Source, JsonElement Json)
{
    public string ApiVersion => TextAt("apiVersion");

    public string Kind => TextAt("kind");

    public string Name => TextAt("metadata", "name");

    public string Namespace => TextAt("metadata", "namespace");

    /// <summary>Reads a file, or those of a directory, as <c>kubectl apply -f</c> does.</summary>
    public static List<ManifestObject> Load(string path)
    {
        IEnumerable<string> files = !Directory.Exists(path) ? [path] : Directory.EnumerateFiles(path)
            .Where(static file => Path.GetExtension(file) is ".yaml" or ".yml" or ".json")
            .Order(StringComparer.Ordinal);
        return [.. files.SelectMany(static file => Parse(File.ReadAllText(file), file))];
    }

    /// <exception cref="FormatException">A document is not YAML, or no object.</exception>
    public static List<ManifestObject> Parse(string text, string file)
    {
        List<ManifestObject> found = [];
        int line = 1;
        foreach (string document in DocumentStart().Split(text))
        {
            string source = $"{file}:{line}";
            found.AddRange(new ManifestObject(source, ToJson(document, source)).Flatten());
            line += document.AsSpan().Count('\n');
        }

        return found;
    }

    public override string ToString() => $"{Source}: {Kind} {new ObjectKey(Namespace, Name)}";

    private static JsonElement ToJson(string yaml, string source)
    {
        var json = new PooledBuffer();
        try
        {
            YamlReader.CopyTo(new JsonWriter(json), Encoding.UTF8.GetBytes(yaml));
            // The reader has limited the depth, and schemas exceed the default.
            return JsonElement.Parse(json.Written, new JsonDocumentOptions { MaxDepth = int.MaxValue });
        }
        catch (ObjectFormatException exception)
        {
            throw new FormatException($"the document at {source}: {exception.Message}", exception);
        }
        finally
        {
            json.Release();
        }
    }

    /// <summary>YAML allows no such line within a document, not even in a quoted text.</summary>
    [GeneratedRegex(@"^(?=---(?:\s|$))", RegexOptions.Multiline)]
    private static partial Regex DocumentStart();

    private IEnumerable<ManifestObject> Flatten()
    {
        if (Json.ValueKind == JsonValueKind.Null)
        {
            return [];
        }

        if (Kind.EndsWith("List", StringComparison.Ordinal) && At("items") is { ValueKind: JsonValueKind.Array } items)
        {
            return items.EnumerateArray().SelectMany(item => new ManifestObject(Source, item).Flatten());
        }

        string? missing = ApiVersion.Length == 0 ? "apiVersion"
            : Kind.Length == 0 ? "kind"
            : Name.Length == 0 ? "metadata.name" : null;
        return missing is null ? [this] : throw new FormatException(Json.ValueKind == JsonValueKind.String
            ? $"{Source}: expected an object, found the text \"{Json}\"; ApplyFilesAsync takes paths"
            : $"{Source}: expected an object with {missing}");
    }

    private string TextAt(params string[] path) => At(path) is { ValueKind: JsonValueKind.String } at ? $"{at}" : "";

    private JsonElement At(params string[] path) => path.Aggregate(Json, static (parent, name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out JsonElement at) ? at : default);
}
