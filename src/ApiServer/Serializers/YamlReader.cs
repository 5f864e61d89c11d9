using System.Text;
using Keelson.Client.Yaml;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Serializers;

/// <summary>Converts YAML to JSON as Kubernetes does. Duplicate names are kept for the JSON parser to report.</summary>
internal static class YamlReader
{
    /// <summary>Limit of the result: through aliases a short text can describe a huge document.</summary>
    private const int BytesMax = 16 * 1024 * 1024;

    /// <param name="mustEnd">Whether text after the first document is an error. Kubernetes ignores it.</param>
    /// <exception cref="ObjectFormatException">The text is not valid YAML, or exceeds the limits.</exception>
    public static void CopyTo(JsonWriter json, ReadOnlySpan<byte> yaml, bool mustEnd = false)
    {
        string text = Decode(yaml);
        // SharpYaml reads NUL as the end of the text; go-yaml refuses control characters.
        if (text.AsSpan().ContainsAnyInRange('\0', '\b'))
        {
            throw new ObjectFormatException("yaml: control characters are not allowed");
        }

        Read(text, parser =>
        {
            Write(json, parser.Parse(), parser, depth: 0);
            if (mustEnd && parser.FindExcess() is { } line)
            {
                throw new FormatException($"yaml: line {line}: expected --- before another object");
            }
        });
    }

    /// <summary>
    /// One message for each key that a mapping repeats, with the line of its value, as go-yaml words it (v2,
    /// decode.go). Only JSON that has duplicates is worth this second reading.
    /// </summary>
    public static List<string> DuplicateKeys(ReadOnlySpan<byte> yaml)
    {
        List<string> duplicates = [];
        Read(Decode(yaml), parser =>
        {
            parser.OnDuplicate = (key, line) => duplicates.Add(
                $"line {line}: key {(key.IsText ? GoStrings.Quote(key.Text) : key.Text)} already set in map");
            parser.Parse();
        });
        return duplicates;
    }

    /// <summary>What go-yaml makes of <see cref="DuplicateKeys"/> when they are an error.</summary>
    public static string ErrorOf(List<string> duplicates) =>
        $"yaml: unmarshal errors:\n  {string.Join("\n  ", duplicates)}";

    private static void Read(string text, Action<YamlParser<YamlScalar>> read)
    {
        try
        {
            read(new(text, JsonObjectReader.DepthMax, YamlScalar.Of,
                static key => key is { IsText: false, Text: "null" } ? null : key.Text));
        }
        catch (FormatException exception)
        {
            int? line = (exception.InnerException as SharpYaml.YamlException)?.Start.Line + 1;
            throw new ObjectFormatException(exception.Message) { Line = line };
        }
    }

    /// <summary>
    /// The encoding is UTF-8 unless a byte order mark says otherwise; editors on Windows write one (YAML 1.1, section
    /// 5.2).
    /// </summary>
    private static string Decode(ReadOnlySpan<byte> yaml)
    {
        try
        {
            var strict = new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);
            using var reader = new StreamReader(new MemoryStream(yaml.ToArray()), strict);
            return reader.ReadToEnd();
        }
        catch (DecoderFallbackException)
        {
            throw new ObjectFormatException("yaml: invalid UTF-8");
        }
    }

    private static void Write(JsonWriter json, YamlNode<YamlScalar>? node, YamlParser<YamlScalar> parser, int depth)
    {
        parser.Step(depth);
        if (json.Output.Length > BytesMax)
        {
            throw new ObjectFormatException("yaml: document contains excessive aliasing");
        }

        if (node?.Children is null)
        {
            if (node is { Scalar.IsText: true })
            {
                json.Text(node.Scalar.Text);
            }
            else
            {
                json.Raw(Encoding.UTF8.GetBytes(node?.Scalar.Text ?? "null"));
            }

            return;
        }

        json.Raw(node.IsMapping ? "{"u8 : "["u8);
        foreach ((string name, YamlNode<YamlScalar> value) in node.Children)
        {
            if (node.IsMapping)
            {
                json.Property(name);
            }
            else
            {
                json.Separate();
            }

            Write(json, value, parser, depth + 1);
        }

        json.Raw(node.IsMapping ? "}"u8 : "]"u8);
    }
}
