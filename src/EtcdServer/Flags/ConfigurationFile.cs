using Keelson.Base.Codec;
using SharpYaml;
using SharpYaml.Events;
using Kinds = Keelson.EtcdServer.Flags.ConfigurationScalar.Kinds;

namespace Keelson.EtcdServer.Flags;

/// <summary>
/// etcd's configuration file: YAML whose keys are the flags' names, its durations as nanoseconds, the TLS flags
/// grouped under client-transport-security and peer-transport-security (etcd 3.5, etcd.conf.yml.sample).
/// </summary>
/// <remarks>
/// The YAML is read event by event and aliases are refused, so no input can expand. Deeper nesting is skipped.
/// </remarks>
internal sealed class ConfigurationFile
{
    private const int CharactersMax = 1 << 20;

    private readonly List<string> _errors = [];
    private readonly List<string> _warnings = [];

    private ConfigurationFile()
    {
    }

    public Dictionary<Flag, FlagValue> Values { get; } = [];

    public IReadOnlyList<string> Errors => _errors;

    public IReadOnlyList<string> Warnings => _warnings;

    public static ConfigurationFile Parse(string text)
    {
        var file = new ConfigurationFile();
        if (text.Length > CharactersMax)
        {
            file._errors.Add($"the configuration file has {text.Length} characters, at most {CharactersMax} are read");
            return file;
        }

        // SharpYaml takes NUL as the end; go-yaml refuses control characters.
        if (text.AsSpan().ContainsAnyInRange('\0', '\b'))
        {
            file._errors.Add("the configuration file has control characters: it is not text");
            return file;
        }

        try
        {
            file.Read(new EventReader(Parser.CreateParser(new StringReader(text))));
        }
        catch (YamlException exception)
        {
            file._errors.Add(
                $"the configuration file is not what was expected at line {exception.Start.Line + 1}, "
                + $"column {exception.Start.Column + 1}: {exception.Message}{ExplainTab(text)}");
        }

        return file;
    }

    /// <summary>Explains a tab, because the YAML parser's own message names an invisible character.</summary>
    private static string ExplainTab(string text)
    {
        string[] lines = text.Split('\n');
        int line = Array.FindIndex(lines, static line => line[..^line.TrimStart().Length].Contains('\t'));
        return line < 0 ? "" : $"; line {line + 1} begins with a tab: YAML is indented with spaces";
    }

    private void Read(EventReader reader)
    {
        reader.Expect<StreamStart>();
        if (reader.Allow<DocumentStart>() is null)
        {
            return;
        }

        if (reader.Allow<Scalar>() is { } scalar && ConfigurationScalar.Of(scalar).Kind == Kinds.Null)
        {
            return;
        }

        ReadFields(reader, group: "");
    }

    /// <summary>
    /// Go's JSON has the fields sorted and matches names case-insensitively, so the last one wins: name wins over NAME.
    /// </summary>
    private void ReadFields(EventReader reader, string group)
    {
        var fields = new SortedDictionary<string, ConfigurationScalar>(StringComparer.Ordinal);
        var names = new HashSet<string>(StringComparer.Ordinal);
        reader.Expect<MappingStart>();
        while (reader.Allow<MappingEnd>() is null)
        {
            Scalar name = reader.Expect<Scalar>();
            if (ConfigurationScalar.Of(name).Kind == Kinds.Null)
            {
                _errors.Add($"the configuration file has a key without a name at line {name.Start.Line + 1}");
            }

            if (!names.Add(name.Value))
            {
                _errors.Add($"the configuration file has {name.Value} twice, again at line {name.Start.Line + 1}");
            }

            string inner = group.Length == 0 ? GroupNamed(name.Value) : "";
            if (inner.Length > 0 && reader.Accept<MappingStart>())
            {
                ReadFields(reader, inner);
            }
            else
            {
                fields[name.Value] = ReadValue(reader);
            }
        }

        foreach ((string name, ConfigurationScalar value) in fields)
        {
            Set(group, name, value);
        }
    }

    private static string GroupNamed(string name) => name.ToLowerInvariant() switch
    {
        ConfigurationFields.ClientGroup => ConfigurationFields.ClientGroup,
        ConfigurationFields.PeerGroup => ConfigurationFields.PeerGroup,
        _ => "",
    };

    private static ConfigurationScalar ReadValue(EventReader reader)
    {
        if (reader.Accept<MappingStart>())
        {
            reader.Skip();
            return new ConfigurationScalar(Kinds.Group, "{...}");
        }

        if (reader.Allow<SequenceStart>() is null)
        {
            return ConfigurationScalar.Of(reader.Expect<Scalar>());
        }

        var items = new List<ConfigurationScalar>();
        while (reader.Allow<SequenceEnd>() is null)
        {
            if (reader.Accept<Scalar>())
            {
                items.Add(ConfigurationScalar.Of(reader.Expect<Scalar>()));
            }
            else
            {
                reader.Skip();
                items.Add(new ConfigurationScalar(Kinds.Group, "..."));
            }
        }

        return ConfigurationScalar.Of(items);
    }

    private void Set(string group, string name, ConfigurationScalar value)
    {
        if (value.Kind == Kinds.Unreadable)
        {
            _errors.Add($"invalid value for {name} in the configuration file: {value.Text}");
            return;
        }

        // Go's JSON decoder matches keys case-insensitively (encoding/json, Unmarshal).
        if (ConfigurationFields.Find(group, name.ToLowerInvariant()) is not { } flag)
        {
            SetUnknown(group, name, value);
        }
        else if (value.Explain(flag) is { } expectation)
        {
            _errors.Add($"invalid value \"{value.Text}\" for {name} in the configuration file: {expectation}");
        }
        else if (value.Text.Length == 0 && (value.Kind == Kinds.Null || !MayBeEmpty(flag)))
        {
            // Without a value the default stays.
        }
        else if (ParseValue(flag, AddFormerUnit(flag, value), out string error) is { } parsed)
        {
            Values[flag] = parsed;
        }
        else
        {
            _errors.Add($"invalid value \"{value.Text}\" for {name} in the configuration file: {error}");
        }
    }

    /// <summary>
    /// Release 0.5 demanded nanoseconds for our durations too, and its files must still start. Nobody means a number
    /// with nine zeros in another unit; any other number is refused.
    /// </summary>
    private string AddFormerUnit(Flag flag, ConfigurationScalar value)
    {
        if (flag.Kind != FlagKind.OwnDuration || value.Kind != Kinds.Number
            || !value.Text.EndsWith("000000000", StringComparison.Ordinal)
            || !GoDuration.TryParse($"{value.Text}ns", out TimeSpan duration))
        {
            return value.Text;
        }

        string text = GoDuration.Format(duration);
        _warnings.Add($"{flag.Name} in the configuration file has no unit, and is taken as {text}: write that");
        return text;
    }

    private void SetUnknown(string group, string name, ConfigurationScalar value)
    {
        if (group.Length == 0 && GroupNamed(name).Length > 0)
        {
            if (value.Kind != Kinds.Null)
            {
                _errors.Add($"{name} in the configuration file: expected fields below it");
            }

            return;
        }

        string hint = group.Length == 0 && FlagTable.Find(name.ToLowerInvariant()) is { } flag
            && ConfigurationFields.GroupOf(flag) is { Length: > 0 } right
                ? $": it is read below {right}"
                : "";
        string path = group.Length == 0 ? name : $"{group}: {name}";
        _warnings.Add($"unrecognized key \"{path}\" in the configuration file{hint}");
    }

    /// <summary>Empty is a real value for these: an empty name is valid, and an empty token gives other ids.</summary>
    private static bool MayBeEmpty(Flag flag) => flag.Name is "name" or "initial-cluster-token";

    private static FlagValue? ParseValue(Flag flag, string text, out string error)
    {
        bool isNanoseconds = flag.Kind == FlagKind.Duration
            && long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out _);
        FlagValue? value = FlagValue.Parse(flag.Kind, isNanoseconds ? text + "ns" : text, out error);
        if (flag.Kind == FlagKind.Unsigned && text.StartsWith('-'))
        {
            error = "expected a number that is not negative";
        }

        return value;
    }
}
