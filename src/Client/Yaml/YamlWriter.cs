using System.Buffers;
using System.Text;
using System.Text.Json;
using Keelson.Objects.Json;

namespace Keelson.Client.Yaml;

/// <summary>Writes JSON as YAML in block style with sorted names, as sigs.k8s.io/yaml does.</summary>
internal sealed class YamlWriter
{
    private const int IndentWidth = 2;

    /// <summary>
    /// Parsers look for the colon only this far after the beginning of a name (YAML 1.1, section 4.3.1).
    /// </summary>
    private const int SimpleNameMax = 1000;

    private static readonly JsonDocumentOptions Options = new() { MaxDepth = JsonObjectReader.OuterOptions.MaxDepth };

    private readonly StringBuilder _text = new();

    private YamlWriter()
    {
    }

    /// <summary>Writes a value and ends its last line. The indentation is that of all lines but the first.</summary>
    /// <exception cref="ObjectFormatException">It is no JSON, or the result is too large.</exception>
    public static void Write(IBufferWriter<byte> output, ReadOnlyMemory<byte> json, int indent = 0)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(json, Options);
            Write(output, document.RootElement, indent);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            throw new ObjectFormatException(exception.Message);
        }
    }

    public static void Write(IBufferWriter<byte> output, JsonElement value, int indent = 0)
    {
        var writer = new YamlWriter();
        writer.Write(value, indent);
        writer.Finish(output);
    }

    /// <summary>Writes some entries of the outermost mapping.</summary>
    public static void WriteEntries(IBufferWriter<byte> output, IEnumerable<JsonProperty> entries)
    {
        var writer = new YamlWriter();
        writer.WriteMapping([.. entries], indent: 0);
        writer.Finish(output);
    }

    private void Finish(IBufferWriter<byte> output) => Encoding.UTF8.GetBytes(_text.Append('\n').ToString(), output);

    /// <summary>Writes a value at the current position; further lines are indented.</summary>
    private void Write(JsonElement value, int indent)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object when value.EnumerateObject().Any():
                WriteMapping([.. value.EnumerateObject()], indent);
                break;
            case JsonValueKind.Array when value.GetArrayLength() > 0:
                WriteSequence(value, indent);
                break;
            case JsonValueKind.String:
                _text.Append(YamlText.Format(value.GetString() ?? "", indent));
                break;
            default:
                _text.Append(value.GetRawText());
                break;
        }
    }

    private void WriteMapping(JsonProperty[] properties, int indent)
    {
        Array.Sort(properties, static (left, right) => string.CompareOrdinal(left.Name, right.Name));
        for (int index = 0; index < properties.Length; index++)
        {
            if (index > 0)
            {
                BeginLine(indent);
            }

            WriteName(properties[index].Name, indent);
            WriteAfterName(properties[index].Value, indent);
        }
    }

    private void WriteName(string name, int indent)
    {
        string text = YamlText.FormatInLine(name);
        if (text.Length > SimpleNameMax)
        {
            _text.Append("? ");
            _text.Append(text);
            BeginLine(indent);
        }
        else
        {
            _text.Append(text);
        }

        _text.Append(':');
    }

    /// <summary>A nested block begins on the next line. The dashes of a sequence stand below its name.</summary>
    private void WriteAfterName(JsonElement value, int indent)
    {
        bool isMapping = value.ValueKind == JsonValueKind.Object && value.EnumerateObject().Any();
        bool isSequence = value.ValueKind == JsonValueKind.Array && value.GetArrayLength() > 0;
        int inner = isSequence ? indent : indent + IndentWidth;
        if (isMapping || isSequence)
        {
            BeginLine(inner);
        }
        else
        {
            _text.Append(' ');
        }

        Write(value, inner);
    }

    private void WriteSequence(JsonElement value, int indent)
    {
        bool isFirst = true;
        foreach (JsonElement element in value.EnumerateArray())
        {
            if (!isFirst)
            {
                BeginLine(indent);
            }

            isFirst = false;
            _text.Append("- ");
            Write(element, indent + IndentWidth);
        }
    }

    private void BeginLine(int indent)
    {
        IndentedSize.Check(_text.Length);
        _text.Append('\n').Append(' ', indent);
    }
}
