using System.Buffers;
using System.Text;

namespace Keelson.Client.Yaml;

/// <summary>
/// Formats strings so that every YAML parser reads the same text. Plain where that is safe, as a literal block for
/// several lines, else in quotes: for words such as yes, 10 or 1:30, and for line ends that parsers would change.
/// </summary>
internal static class YamlText
{
    /// <summary>Characters with a special meaning at the beginning (YAML 1.1, section 5.3).</summary>
    private const string Indicators = "-?:,[]{}#&*!|>'\"%@`";

    /// <summary>Characters that must be escaped (YAML 1.1, section 5.1), and line ends that parsers change.</summary>
    private static readonly SearchValues<char> Unprintable = SearchValues.Create(
    [
        .. Enumerable.Range(0, ' ').Select(static code => (char)code).Where(static code => code != '\n'),
        .. Enumerable.Range(0x7f, 0x21).Select(static code => (char)code), '\u2028', '\u2029',
        '\ufffe', '\uffff',
    ]);

    /// <param name="indent">Indentation of further lines.</param>
    public static string Format(string text, int indent)
    {
        bool isBlock = text.Contains('\n', StringComparison.Ordinal) && text[0] is not ('\n' or ' ')
            && !NeedsEscapes(text);
        return isBlock ? FormatLines(text, Math.Max(indent, 2)) : FormatInLine(text);
    }

    /// <summary>Formats a string on a single line, as names must be.</summary>
    public static string FormatInLine(string text) =>
        text.Contains('\n', StringComparison.Ordinal) || NeedsEscapes(text)
            || !YamlScalar.IsTextWithoutQuotes(text) ? Escape(text)
        : IsPlain(text) ? text
        : $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    private static bool NeedsEscapes(string text) => text.AsSpan().ContainsAny(Unprintable)
        || (!Ascii.IsValid(text) && text.EnumerateRunes().Any(IsHidden));

    /// <summary>YAML allows most of these, but they hide or reorder text for whoever reads it.</summary>
    private static bool IsHidden(Rune rune) => Rune.GetUnicodeCategory(rune) == UnicodeCategory.Format;

    private static bool IsPlain(string text) =>
        !Indicators.Contains(text[0], StringComparison.Ordinal)
        && text[0] != ' ' && text[^1] is not (' ' or ':')
        && !text.Contains(": ", StringComparison.Ordinal)
        && !text.Contains(" #", StringComparison.Ordinal)
        && !text.StartsWith("...", StringComparison.Ordinal);

    /// <summary>A literal block. Its header says how many line ends belong to the text.</summary>
    private static string FormatLines(string text, int indent)
    {
        string end = !text.EndsWith('\n') ? "-" : text.EndsWith("\n\n", StringComparison.Ordinal) ? "+" : "";
        var block = new StringBuilder($"|{end}");
        string[] lines = text.Split('\n');
        // The writer ends every value with a line end, which counts as the text's last one.
        int count = end == "-" ? lines.Length : lines.Length - 1;
        foreach (string line in lines.Take(count))
        {
            block.Append('\n').Append(' ', line.Length > 0 ? indent : 0).Append(line);
        }

        return block.ToString();
    }

    private static string Escape(string text)
    {
        var escaped = new StringBuilder("\"");
        foreach (Rune each in text.EnumerateRunes())
        {
            _ = each.Value switch
            {
                '"' or '\\' => escaped.Append('\\').Append((char)each.Value),
                '\n' => escaped.Append("\\n"),
                '\r' => escaped.Append("\\r"),
                '\t' => escaped.Append("\\t"),
                > char.MaxValue when IsHidden(each) => escaped.Append(null, $"\\U{each.Value:x8}"),
                > char.MaxValue => escaped.Append(each),
                var code when Unprintable.Contains((char)code) || IsHidden(each) =>
                    escaped.Append(null, $"\\u{code:x4}"),
                var code => escaped.Append((char)code),
            };
        }

        return escaped.Append('"').ToString();
    }
}
