using SharpYaml;
using SharpYaml.Events;

namespace Keelson.Client.Yaml;

/// <summary>
/// Reads the first document of a text as a tree. Duplicate keys are kept, and the merge key <c>&lt;&lt;</c> copies the
/// entries of other mappings. An alias shares its anchor's node, so whoever walks the tree must bound that walk.
/// </summary>
/// <param name="resolve">Called once for each scalar.</param>
/// <param name="nameOf">Null if the scalar cannot be a key.</param>
internal sealed class YamlParser<TScalar>(
    string text, int depthMax, Func<Scalar, TScalar> resolve, Func<TScalar, string?> nameOf)
{
    /// <summary>Limit of nodes that are read, merged or walked. The longest request body has a third of it.</summary>
    private const int StepsMax = 5_000_000;

    // SharpYaml's default is 64 levels. This class checks the depth itself.
    private readonly EventReader _events = new(Parser.CreateParser(new StringReader(text), 2 * depthMax));
    private readonly Dictionary<string, YamlNode<TScalar>> _anchors = [];
    private int _steps;

    /// <summary>Receives each key that a mapping repeats, with the line of its value.</summary>
    public Action<TScalar, int>? OnDuplicate { get; set; }

    /// <summary>Null if the text has no document.</summary>
    /// <exception cref="FormatException">The text is not valid YAML, or exceeds the limits.</exception>
    public YamlNode<TScalar>? Parse()
    {
        try
        {
            _events.Expect<StreamStart>();
            return _events.Allow<DocumentStart>() is null ? null : Read(depth: 0);
        }
        catch (YamlException exception)
        {
            throw new FormatException($"yaml: line {exception.Start.Line + 1}: {exception.Message}", exception);
        }
    }

    /// <summary>After <see cref="Parse"/>: the line of what follows the document; null if nothing does.</summary>
    public int? FindExcess()
    {
        try
        {
            _events.Allow<DocumentEnd>();
            return _events.Accept<StreamEnd>() ? null : _events.Parser.Current?.Start.Line + 1;
        }
        catch (YamlException exception)
        {
            return exception.Start.Line + 1;
        }
    }

    /// <summary>Counts a node against the limits.</summary>
    public void Step(int depth)
    {
        if (depth > depthMax || ++_steps > StepsMax)
        {
            throw new FormatException(depth > depthMax
                ? $"yaml: nested deeper than {depthMax} levels"
                : "yaml: document contains excessive aliasing");
        }
    }

    private YamlNode<TScalar> Read(int depth)
    {
        Step(depth);
        if (_events.Allow<AnchorAlias>() is { } alias)
        {
            return _anchors.GetValueOrDefault(alias.Value)
                ?? throw new YamlException(alias.Start, alias.End, $"unknown anchor '{alias.Value}' referenced");
        }

        NodeEvent begin = _events.Allow<NodeEvent>() ?? throw new FormatException("yaml: a value is missing");
        int line = begin.Start.Line + 1;
        YamlNode<TScalar> node = begin switch
        {
            Scalar scalar => new(resolve(scalar), null, IsMapping: false, line),
            SequenceStart => new(default, ReadSequence(depth + 1), IsMapping: false, line),
            _ => new(default, ReadMapping(depth + 1), IsMapping: true, line),
        };
        // The anchor is registered after its node, so that a node cannot contain itself.
        if (!string.IsNullOrEmpty(begin.Anchor))
        {
            _anchors[begin.Anchor] = node;
        }

        return node;
    }

    private List<(string, YamlNode<TScalar>)> ReadSequence(int depth)
    {
        List<(string, YamlNode<TScalar>)> elements = [];
        while (_events.Allow<SequenceEnd>() is null)
        {
            elements.Add(("", Read(depth)));
        }

        return elements;
    }

    private List<(string, YamlNode<TScalar>)> ReadMapping(int depth)
    {
        List<(string Name, YamlNode<TScalar>)> entries = [];
        List<YamlNode<TScalar>> merged = [];
        HashSet<string>? seen = OnDuplicate is null ? null : [];
        while (_events.Allow<MappingEnd>() is null)
        {
            bool isMerge = _events.Peek<Scalar>() is { Value: "<<", Style: ScalarStyle.Plain };
            Mark position = _events.Parser.Current?.Start ?? default;
            YamlNode<TScalar> key = Read(depth);
            int line = (_events.Parser.Current?.Start.Line ?? 0) + 1;
            YamlNode<TScalar> value = Read(depth);
            if (isMerge)
            {
                merged.Add(value);
                continue;
            }

            string name = (key.Children is null ? nameOf(key.Scalar!) : null)
                ?? throw new YamlException(position, position, "a name must be a text, a number, true or false");
            entries.Add((name, value));
            if (seen?.Add(name) == false)
            {
                OnDuplicate!(key.Scalar!, line);
            }
        }

        return merged.Count == 0 ? entries : [.. entries, .. Merge(merged, [.. entries.Select(entry => entry.Name)])];
    }

    /// <summary>The mapping's own names win, then those that were merged first.</summary>
    private IEnumerable<(string, YamlNode<TScalar>)> Merge(List<YamlNode<TScalar>> merged, HashSet<string> names)
    {
        foreach ((_, YamlNode<TScalar> source) in merged.SelectMany(
            static node => node is { IsMapping: false, Children: { } several } ? several : [("", node)]))
        {
            if (!source.IsMapping)
            {
                throw new FormatException("yaml: map merge requires map or sequence of maps as the value");
            }

            foreach ((string name, YamlNode<TScalar> value) in source.Children!)
            {
                Step(depth: 0);
                if (names.Add(name))
                {
                    yield return (name, value);
                }
            }
        }
    }
}
