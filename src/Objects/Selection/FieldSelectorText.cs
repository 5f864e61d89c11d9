using System.Text;

namespace Keelson.Objects.Selection;

/// <summary>
/// Parses field selectors: <c>metadata.name=a,status.phase!=Failed</c>. Commas, equals signs and backslashes in values
/// are escaped by a backslash (apimachinery, fields/selector.go).
/// </summary>
internal static class FieldSelectorText
{
    /// <summary>All requirements must hold; none for an empty text or a bare operator.</summary>
    /// <exception cref="FormatException">The selector is invalid; the message says why.</exception>
    public static IReadOnlyList<FieldRequirement> Parse(string text)
    {
        List<FieldRequirement> requirements = [];
        for (int start = 0, end; start < text.Length; start = end + 1)
        {
            end = EndOfTerm(text, start);
            if (text[start..end] is not ("" or "=" or "==" or "!=") and var term)
            {
                requirements.Add(ParseOne(term, text));
            }
        }

        return requirements;
    }

    /// <summary>Selects one object. The names of some kinds can have the characters that a selector uses.</summary>
    internal static string OfName(string name) =>
        $"metadata.name={name.Replace(@"\", @"\\").Replace(",", @"\,").Replace("=", @"\=")}";

    private static int EndOfTerm(string text, int index)
    {
        while (index < text.Length && text[index] != ',')
        {
            index += text[index] == '\\' ? 2 : 1;
        }

        return Math.Min(index, text.Length);
    }

    private static FieldRequirement ParseOne(string term, string selector)
    {
        int sign = term.IndexOf('=', StringComparison.Ordinal);
        if (sign < 0)
        {
            throw new FormatException($"invalid selector: '{selector}'; can't understand '{term}'");
        }

        return term.AsSpan(0, sign) is [.. var field, '!']
            ? new FieldRequirement(field.ToString(), Unescape(term[(sign + 1)..]), IsEqual: false)
            : new FieldRequirement(
                term[..sign], Unescape(term[(sign + (term.AsSpan(sign) is ['=', '=', ..] ? 2 : 1))..]), IsEqual: true);
    }

    private static string Unescape(string value)
    {
        var text = new StringBuilder(value.Length);
        for (int index = 0; index < value.Length; index++)
        {
            text.Append(value.AsSpan(index) switch
            {
                ['\\', '\\' or ',' or '=', ..] => value[++index],
                ['\\', var other, ..] => throw Error($"invalid escape sequence: \\{other}"),
                ['\\'] => throw Error("invalid escape sequence: \\"),
                ['=', ..] => throw Error($"unescaped character in value: {(int)'='}"),
                _ => value[index],
            });
        }

        return text.ToString();
    }

    private static FormatException Error(string why) => new($"invalid field selector: {why}");
}
