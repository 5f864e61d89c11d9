using System.Text;
using System.Text.Unicode;
using Keelson.Objects.Json;
using SharpYaml;
using SharpYaml.Events;

namespace Keelson.ApiServer.Representations;

/// <summary>
/// Converts YAML to JSON as Kubernetes does. Only the first document is read. Duplicate names are kept for the JSON
/// parser to report. The merge key <c>&lt;&lt;</c> copies the entries of another mapping.
/// </summary>
/// <remarks>
/// Through aliases a short text can describe a huge document, so the number of steps and the size of the result are
/// limited.
/// </remarks>
internal sealed class YamlReader
{
    /// <summary>Limit of nodes that are read, written or merged. The longest allowed body has a third of it.</summary>
    private const int StepsMax = 5_000_000;

    /// <summary>Limit of the result.</summary>
    private const int BytesMax = 16 * 1024 * 1024;

    private const string MergeKey = "<<";

    private readonly EventReader _events;
    private readonly Dictionary<string, YamlTree> _anchors = [];
    private readonly List<string>? _duplicates;
    private int _steps;

    private YamlReader(string text, List<string>? duplicates = null)
    {
        _duplicates = duplicates;
        // The parser's default is 64 levels. This reader checks the depth itself.
        _events = new EventReader(Parser.CreateParser(new StringReader(text), 2 * JsonObjectReader.DepthMax));
    }

    /// <exception cref="ObjectFormatException">The text is not valid YAML, or exceeds the limits.</exception>
    public static void CopyTo(JsonWriter json, ReadOnlySpan<byte> yaml)
    {
        string text = Decode(yaml);
        // SharpYaml reads NUL as the end of the text; go-yaml refuses control characters.
        if (text.AsSpan().ContainsAnyInRange('\0', '\b'))
        {
            throw new ObjectFormatException("yaml: control characters are not allowed");
        }

        var reader = new YamlReader(text);
        try
        {
            reader.Write(json, reader.ReadDocument(), depth: 0);
        }
        catch (YamlException exception)
        {
            throw Unreadable(exception);
        }
    }

    /// <summary>
    /// One message for each key that a mapping repeats, with the line of its value, as go-yaml words it (v2,
    /// decode.go). Only JSON that has duplicates is worth this second reading.
    /// </summary>
    public static List<string> DuplicateKeys(ReadOnlySpan<byte> yaml)
    {
        List<string> duplicates = [];
        try
        {
            new YamlReader(Decode(yaml), duplicates).ReadDocument();
        }
        catch (YamlException exception)
        {
            throw Unreadable(exception);
        }

        return duplicates;
    }

    /// <summary>What go-yaml makes of <see cref="DuplicateKeys"/> when they are an error.</summary>
    public static string ErrorOf(List<string> duplicates) =>
        $"yaml: unmarshal errors:\n  {string.Join("\n  ", duplicates)}";

    private static ObjectFormatException Unreadable(YamlException exception) =>
        new($"yaml: line {exception.Start.Line + 1}: {exception.Message}");

    /// <summary>
    /// The encoding is UTF-8 unless a byte order mark says otherwise; editors on Windows write one (YAML 1.1, section
    /// 5.2).
    /// </summary>
    private static string Decode(ReadOnlySpan<byte> yaml)
    {
        ReadOnlySpan<byte> utf8Mark = [0xef, 0xbb, 0xbf];
        if (yaml is [0xff, 0xfe, ..])
        {
            return Encoding.Unicode.GetString(yaml[2..]);
        }

        if (yaml is [0xfe, 0xff, ..])
        {
            return Encoding.BigEndianUnicode.GetString(yaml[2..]);
        }

        ReadOnlySpan<byte> text = yaml.StartsWith(utf8Mark) ? yaml[utf8Mark.Length..] : yaml;
        return Utf8.IsValid(text)
            ? Encoding.UTF8.GetString(text)
            : throw new ObjectFormatException("yaml: invalid UTF-8");
    }

    private YamlTree ReadDocument()
    {
        _events.Expect<StreamStart>();
        if (_events.Allow<DocumentStart>() is null)
        {
            return new YamlTree(new YamlScalar("null", IsText: false));
        }

        return Read(depth: 0);
    }

    private YamlTree Read(int depth)
    {
        Step(depth);
        if (_events.Allow<AnchorAlias>() is { } alias)
        {
            return _anchors.TryGetValue(alias.Value, out YamlTree? known)
                ? known
                : throw new YamlException(alias.Start, alias.End, $"unknown anchor '{alias.Value}' referenced");
        }

        if (_events.Peek<NodeEvent>() is not { } begin)
        {
            throw new ObjectFormatException("yaml: a value is missing");
        }

        YamlTree node = begin switch
        {
            MappingStart => ReadMapping(depth),
            SequenceStart => ReadSequence(depth),
            _ => new YamlTree(YamlScalar.Of(_events.Expect<Scalar>())),
        };
        // The anchor is registered after its node, so that a node cannot contain itself.
        if (!string.IsNullOrEmpty(begin.Anchor))
        {
            _anchors[begin.Anchor] = node;
        }

        return node;
    }

    private YamlTree ReadSequence(int depth)
    {
        var elements = new List<KeyValuePair<string, YamlTree>>();
        _events.Expect<SequenceStart>();
        while (_events.Allow<SequenceEnd>() is null)
        {
            elements.Add(new("", Read(depth + 1)));
        }

        return new YamlTree(elements, IsMapping: false);
    }

    private YamlTree ReadMapping(int depth)
    {
        var entries = new List<KeyValuePair<string, YamlTree>>();
        var merged = new List<YamlTree>();
        HashSet<string>? seen = _duplicates is null ? null : [];
        _events.Expect<MappingStart>();
        while (_events.Allow<MappingEnd>() is null)
        {
            bool isMerge = _events.Peek<Scalar>() is { Value: MergeKey, Style: ScalarStyle.Plain };
            Mark position = _events.Parser.Current?.Start ?? default;
            YamlTree name = Read(depth + 1);
            int line = (_events.Parser.Current?.Start.Line ?? 0) + 1;
            YamlTree value = Read(depth + 1);
            if (isMerge)
            {
                merged.Add(value);
            }
            else if (name.Children is null && name.Scalar is not { IsText: false, Text: "null" })
            {
                entries.Add(new(name.Scalar.Text, value));
                if (seen?.Add(name.Scalar.Text) == false)
                {
                    string key = name.Scalar.IsText ? GoStrings.Quote(name.Scalar.Text) : name.Scalar.Text;
                    _duplicates?.Add($"line {line}: key {key} already set in map");
                }
            }
            else
            {
                throw new YamlException(position, position, "a name must be a text, a number, true or false");
            }
        }

        Merge(entries, merged);
        return new YamlTree(entries, IsMapping: true);
    }

    /// <summary>The mapping's own entries win, then those that were merged first.</summary>
    private void Merge(List<KeyValuePair<string, YamlTree>> entries, List<YamlTree> merged)
    {
        if (merged.Count == 0)
        {
            return;
        }

        var names = entries.Select(static entry => entry.Key).ToHashSet();
        foreach (YamlTree source in merged.SelectMany(static node => node.IsMapping ? [node] : Elements(node)))
        {
            if (!source.IsMapping)
            {
                throw new ObjectFormatException("yaml: map merge requires map or sequence of maps as the value");
            }

            foreach (KeyValuePair<string, YamlTree> entry in source.Children ?? [])
            {
                Step(depth: 0);
                if (names.Add(entry.Key))
                {
                    entries.Add(entry);
                }
            }
        }
    }

    private static IEnumerable<YamlTree> Elements(YamlTree node) => node.Children is null
        ? [node]
        : node.Children.Select(static element => element.Value);

    private void Write(JsonWriter json, YamlTree node, int depth)
    {
        Step(depth);
        if (json.Output.Length > BytesMax)
        {
            throw new ObjectFormatException("yaml: document contains excessive aliasing");
        }

        if (node.Children is null)
        {
            if (node.Scalar.IsText)
            {
                json.Text(node.Scalar.Text);
            }
            else
            {
                json.Raw(Encoding.UTF8.GetBytes(node.Scalar.Text));
            }

            return;
        }

        json.Raw(node.IsMapping ? "{"u8 : "["u8);
        foreach ((string name, YamlTree value) in node.Children)
        {
            if (node.IsMapping)
            {
                json.Property(name);
            }
            else
            {
                json.Separate();
            }

            Write(json, value, depth + 1);
        }

        json.Raw(node.IsMapping ? "}"u8 : "]"u8);
    }

    private void Step(int depth)
    {
        if (depth > JsonObjectReader.DepthMax)
        {
            throw new ObjectFormatException($"yaml: nested deeper than {JsonObjectReader.DepthMax} levels");
        }

        if (++_steps > StepsMax)
        {
            throw new ObjectFormatException("yaml: document contains excessive aliasing");
        }
    }

    /// <summary>A scalar has no children. The children of a sequence have empty names.</summary>
    private sealed record YamlTree(List<KeyValuePair<string, YamlTree>>? Children, bool IsMapping)
    {
        public YamlTree(YamlScalar scalar)
            : this(null, IsMapping: false)
        {
            Scalar = scalar;
        }

        public YamlScalar Scalar { get; }
    }
}
