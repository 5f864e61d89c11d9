using System.Text.Json;
using Keelson.Client.Yaml;
using SharpYaml;
using SharpYaml.Events;

namespace Keelson.Client.Connections;

/// <summary>
/// A value of a YAML document: a scalar, a mapping or a sequence. Reading it as another type is an error, since a
/// setting that is mistaken for missing may leave a program with more rights than it should have.
/// </summary>
internal sealed class ConfigNode(YamlNode<Scalar>? node)
{
    private const int DepthMax = 32;

    public bool IsMissing => node is null or { Scalar: { Style: ScalarStyle.Plain, Value: "null" or "~" or "" } };

    /// <summary>Empty if the value is missing.</summary>
    /// <exception cref="FormatException">The value has another form; the message says where.</exception>
    public string Text => IsMissing ? "" : node?.Scalar?.Value ?? throw Mismatch("a text");

    /// <inheritdoc cref="Text"/>
    public IReadOnlyList<ConfigNode> Items => IsMissing ? []
        : IsList ? node!.Children!.ConvertAll(static item => new ConfigNode(item.Value))
        : throw Mismatch("a list");

    /// <inheritdoc cref="Text"/>
    public IReadOnlyDictionary<string, ConfigNode> Fields => field ??= IsMissing ? []
        : IsMapping ? node!.Children!.GroupBy(static entry => entry.Name)
            .ToDictionary(static same => same.Key, static same => new ConfigNode(same.Last().Value))
        : throw Mismatch("fields");

    /// <summary>False if the value is missing.</summary>
    /// <exception cref="FormatException">The value has another form; the message says where.</exception>
    public bool IsTrue => !IsMissing && (AsBoolean ?? throw Mismatch("true or false"));

    private bool IsMapping => node is { IsMapping: true };

    private bool IsList => node is { IsMapping: false, Children: not null };

    /// <summary>Accepts the boolean words of YAML 1.1, which kubectl reads.</summary>
    private bool? AsBoolean => node?.Scalar?.Value.ToUpperInvariant() switch
    {
        "TRUE" or "YES" or "Y" or "ON" => true,
        "FALSE" or "NO" or "N" or "OFF" => false,
        _ => null,
    };

    /// <summary>The field with this name; a node without a value if the field is missing.</summary>
    public ConfigNode this[string name] => Fields.GetValueOrDefault(name) ?? new(null);

    /// <exception cref="FormatException">The text is no YAML; the message says where.</exception>
    public static ConfigNode Parse(string yaml) =>
        new(new YamlParser<Scalar>(yaml, DepthMax, static scalar => scalar, static key => key.Value).Parse());

    /// <exception cref="FormatException">Aliases make the JSON larger than a program's environment can be.</exception>
    public void WriteTo(Utf8JsonWriter json)
    {
        const int BytesMax = 128 * 1024;
        if (json.BytesCommitted + json.BytesPending > BytesMax)
        {
            throw Mismatch($"at most {BytesMax} bytes");
        }

        if (IsMapping)
        {
            json.WriteStartObject();
            foreach ((string name, ConfigNode value) in Fields)
            {
                json.WritePropertyName(name);
                value.WriteTo(json);
            }

            json.WriteEndObject();
        }
        else if (IsList)
        {
            json.WriteStartArray();
            Items.ToList().ForEach(item => item.WriteTo(json));
            json.WriteEndArray();
        }
        else
        {
            WriteScalarTo(json);
        }
    }

    private void WriteScalarTo(Utf8JsonWriter json)
    {
        bool isPlain = node?.Scalar?.Style == ScalarStyle.Plain;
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
        string found = IsMapping ? "fields" : IsList ? "a list" : "a text";
        return new FormatException($"yaml: line {node?.Line}: expected {expected}, found {found}");
    }
}
