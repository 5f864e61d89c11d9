namespace Keelson.Kinds.Parsing;

/// <summary>Parses a description file (docs/kinds.md specifies the language).</summary>
internal sealed class DescriptionParser
{
    private const int MemberIndent = 2;
    private const int MemberTextIndent = 4;

    private readonly string _path;
    private readonly List<DescribedType> _types = [];
    private GroupVersion? _groupVersion;
    private SourceLine _line;

    /// <summary>The member that following documentation lines belong to.</summary>
    private IDocumented? _member;

    private DescriptionParser(string path)
    {
        _path = path;
    }

    /// <exception cref="DescriptionException">The file is invalid.</exception>
    public static IReadOnlyList<DescribedType> Parse(string path, IReadOnlyList<string> lines)
    {
        var parser = new DescriptionParser(path);
        for (int index = 0; index < lines.Count; index++)
        {
            string text = lines[index].Trim();
            if (text.Length > 0)
            {
                parser._line = new SourceLine(index + 1, lines[index].IndexOf(text, StringComparison.Ordinal), text);
                parser.Read();
            }
        }

        return parser._types;
    }

    private void Read()
    {
        switch (_line.Indent)
        {
            case 0 when _line.IsDocumentation:
                break;
            case 0:
                ReadHeading();
                break;
            case MemberIndent when _types.Count > 0 && _line.IsDocumentation:
                Document(_types[^1]);
                break;
            case MemberIndent when _types.Count > 0:
                ReadMember(_types[^1]);
                break;
            case MemberTextIndent when _line.IsDocumentation && _member is not null:
                Document(_member);
                break;
            default:
                throw Error("expected a heading, a member two spaces in, or a member's text (#) four spaces in");
        }
    }

    private void ReadHeading()
    {
        _member = null;
        switch (_line.Words)
        {
            case ["group", var name] when GroupVersion.TryParse(name) is { } groupVersion:
                _groupVersion = groupVersion;
                break;
            case ["type", var name]:
                Begin(name, isKind: false, resource: null);
                break;
            case ["kind", var name]:
                Begin(name, isKind: true, resource: null);
                break;
            case ["kind", var name, var plural, .. var shortNames]:
                Begin(name, isKind: true, new ResourceNames(plural, shortNames));
                break;
            default:
                throw Error("expected \"group NAME/VERSION\", \"type NAME\" or \"kind NAME PLURAL SHORT-NAME...\"");
        }
    }

    private void Begin(string name, bool isKind, ResourceNames? resource) => _types.Add(new DescribedType
    {
        Path = _path,
        Line = _line.Number,
        GroupVersion = _groupVersion ?? throw Error("expected \"group NAME/VERSION\" first"),
        Name = name,
        IsKind = isKind,
        Resource = resource,
    });

    private void ReadMember(DescribedType type)
    {
        string[] words = _line.Words;
        if (char.IsAsciiDigit(words[0][0]))
        {
            DescribedField field = ReadField(words);
            type.Fields.Add(field);
            _member = field;
        }
        else if (words[0] == ColumnParser.Word)
        {
            DescribedColumn column = ColumnParser.Parse(_line) ?? throw Error(ColumnParser.Expectation);
            type.Columns.Add(column);
            _member = column;
        }
        else
        {
            ReadOption(type, words);
            _member = null;
        }
    }

    private void ReadOption(DescribedType type, string[] words)
    {
        switch (words)
        {
            case ["json-by-hand"]:
                type.HasJsonByHand = true;
                break;
            case ["atomic"]:
                type.IsAtomic = true;
                break;
            case ["defaults", var name]:
                type.DefaultsByHand = name;
                break;
            case ["older", var name]:
                type.OlderByHand = name;
                break;
            case ["since", var version] when type.Resource is not null:
                type.Since = ReadMinor(version);
                break;
            case ["details", .. var names]:
                type.Details.AddRange(names);
                break;
            case ["shape", var text] when int.TryParse(text, CultureInfo.InvariantCulture, out int shape):
                type.Shape = shape;
                break;
            case ["cluster"] when type.Resource is not null:
                type.Resource.IsClusterScoped = true;
                break;
            case ["opt-in"] when type.Resource is not null:
                type.Resource.IsOptIn = true;
                break;
            case ["stored", var name] when type.Resource is not null:
                type.Resource.StoredAs = name;
                break;
            case ["select", .. var names] when type.Resource is not null:
                type.Resource.Selectable.AddRange(names.Select(ReadSelectable));
                break;
            case ["categories", .. var names] when type.Resource is not null:
                type.Resource.Categories = names;
                break;
            case ["verbs", .. var names] when type.Resource is not null:
                type.Resource.Verbs = names;
                break;
            case ["subresources", .. var names] when type.Resource is not null:
                type.Resource.Subresources = names;
                break;
            default:
                throw Error(
                    "expected a field (\"NUMBER NAME TYPE\"), \"column\", \"json-by-hand\", \"atomic\", "
                    + "\"defaults CLASS\", \"older CLASS\", \"details FIELD...\" or \"shape NUMBER\"; of a kind with a "
                    + "plural also \"cluster\", \"since VERSION\", \"categories\", \"verbs\", \"subresources\", "
                    + "\"select\", \"opt-in\" or \"stored KIND\"");
        }
    }

    private SelectableName ReadSelectable(string word)
    {
        (string name, string[] paths) = WordText.Parse(word);
        return new SelectableName(_line.Number, name, paths.Length > 0 ? paths : [name]);
    }

    private DescribedField ReadField(string[] words)
    {
        if (words.Length < 3 || !int.TryParse(words[0], CultureInfo.InvariantCulture, out int number))
        {
            throw Error("expected \"NUMBER NAME TYPE\" or \"NUMBER inline TYPE\"");
        }

        string type = words[2];
        Presence presence = type[^1] switch
        {
            '!' => Presence.Always,
            '?' => Presence.Optional,
            _ => Presence.Plain,
        };
        if (presence != Presence.Plain)
        {
            type = type[..^1];
        }

        FieldShape shape = type.StartsWith("[]", StringComparison.Ordinal) ? FieldShape.List
            : type.StartsWith("map[string]", StringComparison.Ordinal) ? FieldShape.Map
            : FieldShape.Single;
        var field = new DescribedField
        {
            Line = _line.Number,
            Number = number,
            Name = words[1] == "inline" ? "" : words[1],
            IsInline = words[1] == "inline",
            Shape = shape,
            Type = type[(type.IndexOf(']', StringComparison.Ordinal) + 1)..],
            Presence = presence,
            // A field that is always written is also required.
            IsRequired = presence == Presence.Always,
        };
        return words[3..].Aggregate(field, ReadAttribute);
    }

    private DescribedField ReadAttribute(DescribedField field, string word)
    {
        (string name, string[] arguments) = WordText.Parse(word);
        return (name, arguments) switch
        {
            ("default", [_, ..]) => field with { Default = string.Join(',', arguments) },
            ("milli", []) => field with { IsRoundedToMilli = true },
            ("off", []) => field with { IsDisabled = true },
            ("new", [var version]) => field with { KnownSince = ReadMinor(version) },
            ("feature", [var feature]) => field with { Feature = feature },
            ("nonempty", []) => field with { Checks = field.Checks with { IsNeeded = true } },
            ("enum", [_, ..]) => field with { Checks = field.Checks with { Allowed = arguments } },
            ("min", [var min]) => field with { Checks = field.Checks with { Minimum = ReadNumber(min) } },
            ("max", [var max]) => field with { Checks = field.Checks with { Maximum = ReadNumber(max) } },
            ("positive", []) => field with { Checks = field.Checks with { Minimum = 1, IsPositive = true } },
            ("unchecked", []) => field with { IsUnchecked = true },
            ("omitzero", []) => field with { OmitsZero = true },
            ("required", []) => field with { IsRequired = true },
            ("optional", []) => field with { IsRequired = false },
            ("values", [_, ..]) => field with { PublishedValues = arguments },
            ("open", []) => field with { PublishedValues = [] },
            ("published", []) => field with { IsDefaultPublished = true },
            ("always", []) => field with { IsAlwaysWritten = true },
            ("replace", []) => field with { Merging = field.Merging with { IsReplaced = true } },
            ("merge", []) => field with { Merging = field.Merging with { PatchKey = "" } },
            ("merge", [var key]) => field with { Merging = field.Merging with { PatchKey = key } },
            ("retain", []) => field with { Merging = field.Merging with { RetainsKeys = true } },
            ("keys", [_, ..]) => field with { Merging = field.Merging with { ListKeys = arguments } },
            ("set", []) => field with { Merging = field.Merging with { IsSet = true } },
            ("atomic", []) => field with { Merging = field.Merging with { IsAtomic = true } },
            _ => throw Error(
                $"\"{word}\" says nothing about a field: expected default(VALUE), milli, off, nonempty, "
                + "new(VERSION), feature(NAME), enum(VALUE,...), min(NUMBER), max(NUMBER), positive, unchecked, "
                + "omitzero, always, required, optional, values(VALUE,...), open, published, merge, merge(KEY), "
                + "retain, replace, keys(KEY,...), set or atomic"),
        };
    }

    private int ReadMinor(string version) => version.Split('.') is ["1", var minor]
        ? (int)ReadNumber(minor)
        : throw Error("expected a version such as 1.36");

    private long ReadNumber(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out long number)
        ? number
        : throw Error($"\"{text}\" is no whole number");

    private void Document(IDocumented subject)
    {
        string text = _line.Text.TrimStart('#', ' ');
        subject.Documentation = subject.Documentation.Length == 0 ? text : $"{subject.Documentation} {text}";
    }

    private DescriptionException Error(string message) =>
        new(_path, _line.Number, $"{message}, found \"{_line.Text}\"");
}
