using System.Buffers;
using System.Text;

namespace Keelson.ApiServer.Serializers;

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
        .. Enumerable.Range(0x7f, 0x21).Select(static code => (char)code), '\u2028', '\u2029', '\ufeff',
    ]);

    /// <param name="indent">Indentation of further lines.</param>
    public static string Format(string text, int indent)
    {
        bool isBlock = text.Contains('\n', StringComparison.Ordinal) && text[0] is not ('\n' or ' ')
            && !text.AsSpan().ContainsAny(Unprintable);
        return isBlock ? FormatLines(text, Math.Max(indent, 2)) : FormatInLine(text);
    }

    /// <summary>Formats a string on a single line, as names must be.</summary>
    public static string FormatInLine(string text) =>
        text.Contains('\n', StringComparison.Ordinal) || text.AsSpan().ContainsAny(Unprintable)
            || !YamlScalar.IsTextWithoutQuotes(text) ? Escape(text)
        : IsPlain(text) ? text
        : $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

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
        foreach (char each in text)
        {
            _ = each switch
            {
                '"' or '\\' => escaped.Append('\\').Append(each),
                '\n' => escaped.Append("\\n"),
                '\r' => escaped.Append("\\r"),
                '\t' => escaped.Append("\\t"),
                _ when Unprintable.Contains(each) => escaped.Append(null, $"\\u{(int)each:x4}"),
                _ => escaped.Append(each),
            };
        }

        return escaped.Append('"').ToString();
    }
}
