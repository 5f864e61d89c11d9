using Keelson.Client.Yaml;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Text;
using SharpYaml;

namespace Keelson.Tools.Settings;

/// <summary>A key of the <see cref="ConfigFile"/> and its value. Scalars stay as written: 1.10 is not 1.1.</summary>
/// <param name="Values">The scalar, the items of a list, or the pairs of a mapping as KEY=VALUE.</param>
internal sealed record ConfigSetting(string File, int Line, string Key, IReadOnlyList<string> Values)
{
    private const int DepthMax = 8;

    public string Flag => $"--{Key}";

    public string Place => $"{File}:{Line}";

    /// <param name="path">An absolute path.</param>
    /// <exception cref="FormatException">The file cannot be read, or is no mapping of simple values.</exception>
    public static ConfigSetting[] ReadAll(string path)
    {
        string text = ReadText(path);
        string[] lines = text.Split('\n');
        YamlNode<string>? root = Parse(text, path);
        if (root is null or { Scalar: "" })
        {
            return [];
        }

        // The parser would ignore a second document.
        int start = Array.FindIndex(lines, root.Line, static line => line.StartsWith("---", StringComparison.Ordinal));
        if (start >= 0)
        {
            throw new FormatException($"{path}:{start + 1}: expected one document, and found the start of another");
        }

        ConfigSetting[] entries = root.IsMapping
            ? [.. root.Children!.Select(child => Of(path, lines, child.Name, child.Value))]
            : throw new FormatException($"{path}:{root.Line}: expected lines such as `max-pods: 250`");
        return entries.GroupBy(static entry => entry.Key).FirstOrDefault(static same => same.Count() > 1) is { } twice
            ? throw twice.ElementAt(1).Error($"{twice.Key} is already set in line {twice.First().Line}")
            : entries;
    }

    public FormatException Error(string message) => new($"{Place}: {message}");

    /// <summary>A relative path begins at the file's directory.</summary>
    /// <param name="path">Null if the flag takes no path.</param>
    /// <param name="isRepeated">Whether each value gets its own flag. Otherwise commas separate the values.</param>
    /// <exception cref="FormatException">A path needs a shell.</exception>
    public FlagSet ToFlags(PathKind? path, bool isRepeated = false)
    {
        try
        {
            return
            [
                .. from value in isRepeated ? Values : [string.Join(',', Values)]
                   let flag = new GivenFlag(Flag, value)
                   select path?.MakeAbsolute(flag, Path.GetDirectoryName(File)!) ?? flag,
            ];
        }
        catch (FormatException exception)
        {
            throw Error(exception.Message);
        }
    }

    private static string ReadText(string path)
    {
        try
        {
            return Directory.Exists(path) ? throw new IOException($"{path} is a directory") : TextFile.Read(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new FormatException(
                $"the configuration cannot be read: {exception.Message.TrimEnd('.')}. {ConfigFile.Flag} names another "
                + "file, or none if it is empty",
                exception);
        }
    }

    private static YamlNode<string>? Parse(string text, string path)
    {
        try
        {
            return new YamlParser<string>(
                text,
                DepthMax,
                static scalar => scalar is { Style: ScalarStyle.Plain, Value: "~" or "null" } ? "" : scalar.Value,
                static name => name).Parse();
        }
        catch (FormatException exception)
        {
            throw new FormatException($"{path}: {exception.Message}", exception);
        }
    }

    private static ConfigSetting Of(string path, string[] lines, string key, YamlNode<string> value)
    {
        // The parser knows the value's line, and a list begins below its key.
        int line = Array.FindLastIndex(
            lines, Math.Min(value.Line, lines.Length) - 1, text => text.StartsWith(key, StringComparison.Ordinal));
        var entry = new ConfigSetting(path, line < 0 ? value.Line : line + 1, key, [value.Scalar ?? ""]);
        return value.Children is not { } children ? entry
            : children.Exists(static child => child.Value.Children is not null)
                ? throw entry.Error($"{key} takes a value, a list of values or a mapping of them")
            : entry with
            {
                Values = [.. children.Select(child => (value.IsMapping ? $"{child.Name}=" : "") + child.Value.Scalar)],
            };
    }
}
