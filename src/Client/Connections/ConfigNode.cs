using System.Text.Json;
using SharpYaml;
using SharpYaml.Events;

namespace Keelson.Client.Connections;

/// <summary>
/// A value of a YAML document: a scalar, a mapping or a sequence. Reading it as another type is an error, since a
/// setting that is mistaken for missing may leave a program with more rights than it should have.
/// </summary>
internal sealed class ConfigNode
{
    private const int DepthMax = 32;

    private static readonly ConfigNode Missing = new();

    private readonly Dictionary<string, ConfigNode>? _fields;
    private readonly List<ConfigNode>? _items;
    private readonly Scalar? _scalar;
    private readonly int _line;

    private ConfigNode(
        ParsingEvent? start = null, Dictionary<string, ConfigNode>? fields = null, List<ConfigNode>? items = null)
    {
        _scalar = start as Scalar;
        _line = (start?.Start.Line ?? 0) + 1;
        _fields = fields;
        _items = items;
    }

    public bool IsMissing => this == Missing;

    /// <summary>Empty if the value is missing.</summary>
    /// <exception cref="FormatException">It has another form; the message says where.</exception>
    public string Text => IsMissing ? "" : _scalar?.Value ?? throw Mismatch("a text");

    /// <inheritdoc cref="Text"/>
    public IReadOnlyList<ConfigNode> Items => IsMissing ? [] : _items ?? throw Mismatch("a list");

    /// <inheritdoc cref="Text"/>
    public IReadOnlyDictionary<string, ConfigNode> Fields => IsMissing ? [] : _fields ?? throw Mismatch("fields");

    /// <summary>False if the value is missing.</summary>
    /// <exception cref="FormatException">It has another form; the message says where.</exception>
    public bool IsTrue => !IsMissing && (AsBoolean ?? throw Mismatch("true or false"));

    /// <summary>Accepts the boolean words of YAML 1.1, which kubectl reads.</summary>
    private bool? AsBoolean => _scalar?.Value.ToUpperInvariant() switch
    {
        "TRUE" or "YES" or "Y" or "ON" => true,
        "FALSE" or "NO" or "N" or "OFF" => false,
        _ => null,
    };

    /// <summary>A field; one without a value if there is none.</summary>
    public ConfigNode this[string name] => Fields.GetValueOrDefault(name, Missing);

    /// <exception cref="FormatException">The text is no YAML; the message says where.</exception>
    public static ConfigNode Parse(string yaml)
    {
        try
        {
            var reader = new EventReader(Parser.CreateParser(new StringReader(yaml)));
            reader.Expect<StreamStart>();
            return reader.Allow<DocumentStart>() is null ? Missing : Read(reader, anchors: [], depth: 0);
        }
        catch (YamlException exception)
        {
            throw new FormatException($"yaml: line {exception.Start.Line + 1}: {exception.Message}", exception);
        }
    }

    /// <exception cref="FormatException">Aliases make it larger than a program's environment can be.</exception>
    public void WriteTo(Utf8JsonWriter json)
    {
        const int BytesMax = 128 * 1024;
        if (json.BytesCommitted + json.BytesPending > BytesMax)
        {
            throw Mismatch($"at most {BytesMax} bytes");
        }

        if (_fields is not null)
        {
            json.WriteStartObject();
            foreach ((string name, ConfigNode value) in _fields)
            {
                json.WritePropertyName(name);
                value.WriteTo(json);
            }

            json.WriteEndObject();
        }
        else if (_items is not null)
        {
            json.WriteStartArray();
            _items.ForEach(item => item.WriteTo(json));
            json.WriteEndArray();
        }
        else
        {
            WriteScalarTo(json);
        }
    }

    private static ConfigNode Read(EventReader reader, Dictionary<string, ConfigNode> anchors, int depth)
    {
        if (depth > DepthMax)
        {
            throw new FormatException("yaml: exceeded max depth");
        }

        if (reader.Allow<AnchorAlias>() is { } alias)
        {
            return anchors.GetValueOrDefault(alias.Value)
                ?? throw new FormatException($"yaml: unknown anchor '{alias.Value}' referenced");
        }

        NodeEvent start = reader.Expect<NodeEvent>();
        ConfigNode node = start switch
        {
            Scalar { Style: ScalarStyle.Plain, Value: "null" or "~" or "" } => Missing,
            Scalar => new ConfigNode(start),
            SequenceStart => new ConfigNode(start, items: ReadItems(reader, anchors, depth + 1)),
            _ => new ConfigNode(start, fields: ReadFields(reader, anchors, depth + 1)),
        };
        if (!string.IsNullOrEmpty(start.Anchor))
        {
            anchors[start.Anchor] = node;
        }

        return node;
    }

    private static List<ConfigNode> ReadItems(EventReader reader, Dictionary<string, ConfigNode> anchors, int depth)
    {
        List<ConfigNode> items = [];
        while (reader.Allow<SequenceEnd>() is null)
        {
            items.Add(Read(reader, anchors, depth));
        }

        return items;
    }

    private static Dictionary<string, ConfigNode> ReadFields(
        EventReader reader, Dictionary<string, ConfigNode> anchors, int depth)
    {
        Dictionary<string, ConfigNode> fields = [];
        while (reader.Allow<MappingEnd>() is null)
        {
            string name = reader.Expect<Scalar>().Value;
            fields[name] = Read(reader, anchors, depth);
        }

        // YAML's merge key: adds the fields of other mappings, unless this one has them itself.
        if (fields.Remove("<<", out ConfigNode? merged))
        {
            List<ConfigNode> others = merged._items ?? [merged];
            foreach ((string name, ConfigNode value) in others.SelectMany(static other => other.Fields))
            {
                fields.TryAdd(name, value);
            }
        }

        return fields;
    }

    private void WriteScalarTo(Utf8JsonWriter json)
    {
        bool isPlain = _scalar?.Style == ScalarStyle.Plain;
        if (IsMissing)
        {
            json.WriteNullValue();
        }
        else if (isPlain && AsBoolean is { } truth)
        {
            json.WriteBooleanValue(truth);
        }
        else if (isPlain && decimal.TryParse(Text, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal value))
        {
            json.WriteNumberValue(value);
        }
        else
        {
            json.WriteStringValue(Text);
        }
    }

    /// <summary>Without the value, which may be a secret.</summary>
    private FormatException Mismatch(string expected)
    {
        string found = _fields is not null ? "fields" : _items is not null ? "a list" : "a text";
        return new FormatException($"yaml: line {_line}: expected {expected}, found {found}");
    }
}
