using Keelson.Hosting.Text;

namespace Keelson.Tools.Units;

/// <summary>Text in a unit that systemd reads back as it was given, within one setting (systemd.syntax(7)).</summary>
internal sealed class UnitValue
{
    private readonly string _text;

    private UnitValue(string text) => _text = text.Any(char.IsControl)
        ? throw new FormatException($"a unit cannot have control characters, as in {text.ReplaceLineEndings(" ")}")
        : text.Replace("%", "%%", StringComparison.Ordinal);

    /// <summary>A word of a list.</summary>
    /// <exception cref="FormatException">No unit can hold it.</exception>
    public static UnitValue Word(string word) => new(ShellLine.IsPlain(word)
        ? word
        : $"\"{string.Concat(word.Select(static c => c is '\\' or '"' ? $"\\{c}" : $"{c}"))}\"");

    /// <summary>
    /// A path that is a whole setting, which takes no quotes. A slash protects a directory's last character: a space
    /// would be trimmed, and a backslash would join the next line to this one.
    /// </summary>
    /// <exception cref="FormatException">No unit can hold it.</exception>
    public static UnitValue Path(string path) => new(path is [.., '\\' or ' '] ? $"{path}/" : path);

    public override string ToString() => _text;
}
