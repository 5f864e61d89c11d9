using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Keelson.Hosting.Text;

namespace Keelson.Hosting.Manifests;

/// <summary>
/// Splits a text into documents as kubectl does: YAML at its markers, and JSON between its values (apimachinery,
/// pkg/util/yaml: YAMLOrJSONDecoder). Nothing but comments may be left over.
/// </summary>
internal static partial class ManifestText
{
    /// <summary>The server has a lower limit.</summary>
    public const int DepthMax = 1000;

    /// <returns>Each document, and its first line.</returns>
    /// <exception cref="FormatException">The text is neither YAML nor JSON; the message has the line.</exception>
    public static IEnumerable<(int Line, JsonElement Json)> Split(string text, string file)
    {
        int line = 1;
        // Each of several files that were joined may begin with a byte order mark.
        foreach (string document in DocumentBoundary().Split(text.Replace("\n\uFEFF", "\n", StringComparison.Ordinal)))
        {
            List<(int Line, JsonElement Json)> values = ReadJson(document) ?? [(1, ReadYaml(document, file, line))];
            foreach ((int within, JsonElement json) in values)
            {
                yield return (line + within - 1, json);
            }

            line += document.AsSpan().Count('\n');
        }
    }

    /// <summary>Null unless the text is a series of JSON objects.</summary>
    private static List<(int Line, JsonElement Json)>? ReadJson(string text)
    {
        if (text.AsSpan().TrimStart() is not ['{', ..])
        {
            return null;
        }

        byte[] bytes = Encoding.UTF8.GetBytes(text);
        var reader = new Utf8JsonReader(bytes, new() { AllowMultipleValues = true, MaxDepth = DepthMax });
        List<(int, JsonElement)> values = [];
        try
        {
            for (int line = 1, counted = 0; reader.Read();)
            {
                line += bytes.AsSpan(counted..(int)reader.TokenStartIndex).Count((byte)'\n');
                counted = (int)reader.TokenStartIndex;
                values.Add((line, JsonElement.ParseValue(ref reader)));
            }

            return values;
        }
        catch (JsonException)
        {
            // YAML's flow style begins alike, and its parser names the line of an error.
            return null;
        }
    }

    private static JsonElement ReadYaml(string document, string file, int line)
    {
        string source = $"{file}:{line}";
        // kubectl ends every line, and takes a comment that touches the marker.
        document = EndMarker().Replace(document, "") + (document.EndsWith('\n') ? "" : "\n");
        if (document.StartsWith("---#", StringComparison.Ordinal))
        {
            document = document.Insert("---".Length, " ");
        }

        try
        {
            return YamlDocument.ToJson(document, source, mustEnd: true);
        }
        catch (FormatException) when (line > 1)
        {
            // This fails again, now with the line of the file in the parser's message.
            return YamlDocument.ToJson(new string('\n', line - 1) + document, source, mustEnd: true);
        }
    }

    /// <summary>YAML allows no such line within a document, not even in a quoted text.</summary>
    [GeneratedRegex(@"^(?=---(?:\s|#|$))|(?<=^\.\.\.[ \t\r]*\n)", RegexOptions.Multiline)]
    private static partial Regex DocumentBoundary();

    [GeneratedRegex(@"^\.\.\.\s*\z", RegexOptions.Multiline)]
    private static partial Regex EndMarker();
}
