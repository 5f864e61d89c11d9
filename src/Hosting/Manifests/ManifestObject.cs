using System.Text.Json;
using System.Text.RegularExpressions;
using Keelson.Client;
using Keelson.Hosting.Text;

namespace Keelson.Hosting.Manifests;

/// <summary>One object of a YAML or JSON text.</summary>
/// <param name="Source">Where its document begins, for messages.</param>
internal sealed partial record ManifestObject(string Source, JsonElement Json)
{
    public string ApiVersion => TextAt("apiVersion");

    public string Kind => TextAt("kind");

    public string Name => TextAt("metadata", "name");

    public string Namespace => TextAt("metadata", "namespace");

    /// <summary>Other objects may need it.</summary>
    public bool GoesFirst => Kind is "Namespace" or "CustomResourceDefinition";

    /// <summary>Reads a file, or those of a directory, as <c>kubectl apply -f</c> does.</summary>
    public static List<ManifestObject> Load(string path) =>
        [.. YamlDocument.FilesAt(path).SelectMany(static file => Parse(File.ReadAllText(file), file))];

    /// <param name="adviceForText">Ends the error for a document that is only a text.</param>
    /// <exception cref="FormatException">A document is not YAML, or no object.</exception>
    public static List<ManifestObject> Parse(string text, string file, string adviceForText = "")
    {
        List<ManifestObject> found = [];
        int line = 1;
        foreach (string document in DocumentStart().Split(text))
        {
            string source = $"{file}:{line}";
            found.AddRange(new ManifestObject(source, YamlDocument.ToJson(document, source)).Flatten(adviceForText));
            line += document.AsSpan().Count('\n');
        }

        return found;
    }

    public override string ToString() => $"{Source}: {Kind} {new ObjectKey(Namespace, Name)}";

    /// <summary>YAML allows no such line within a document, not even in a quoted text.</summary>
    [GeneratedRegex(@"^(?=---(?:\s|$))", RegexOptions.Multiline)]
    private static partial Regex DocumentStart();

    private IEnumerable<ManifestObject> Flatten(string adviceForText)
    {
        if (Json.ValueKind == JsonValueKind.Null)
        {
            return [];
        }

        if (Kind.EndsWith("List", StringComparison.Ordinal) && At("items") is { ValueKind: JsonValueKind.Array } items)
        {
            return items.EnumerateArray().SelectMany(item => new ManifestObject(Source, item).Flatten(adviceForText));
        }

        string? missing = ApiVersion.Length == 0 ? "apiVersion"
            : Kind.Length == 0 ? "kind"
            : Name.Length == 0 ? "metadata.name" : null;
        return missing is null ? [this] : throw new FormatException(Json.ValueKind == JsonValueKind.String
            ? $"{Source}: expected an object, found the text \"{Json}\"{adviceForText}"
            : $"{Source}: expected an object with {missing}");
    }

    private string TextAt(params string[] path) => At(path) is { ValueKind: JsonValueKind.String } at ? $"{at}" : "";

    private JsonElement At(params string[] path) => path.Aggregate(Json, static (parent, name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out JsonElement at) ? at : default);
}
