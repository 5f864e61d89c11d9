using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using Keelson.Objects.Patches;
using Step = System.Func<
    Keelson.Objects.Patches.DocumentNode, System.Collections.Generic.IEnumerable<Keelson.Objects.Patches.DocumentNode>>;

namespace Keelson.Objects.Custom;

/// <summary>Reads a <see cref="JsonPath"/>.</summary>
internal sealed partial class JsonPathText(string text)
{
    private static readonly SearchValues<char> NameEnds = SearchValues.Create(" \t\r\n.,[]$@{}");

    private int _at;

    /// <summary>Null if the text is no path.</summary>
    public JsonPath? ReadAll()
    {
        List<Step> steps = [];
        // A brace closes the path, and only the first one of several counts.
        while (_at < text.Length && text[_at] != '}')
        {
            if (text[_at] is '$' or '@' or ' ')
            {
                _at++;
            }
            else if (ReadStep() is { } step)
            {
                steps.Add(step);
            }
            else
            {
                return null;
            }
        }

        return new JsonPath(steps);
    }

    /// <summary>Reads the text as a template, whose braces hold paths, words and literals. Null if it is one.</summary>
    public string? FindTemplateError()
    {
        while ((_at = text.IndexOf('{', _at) + 1) > 0)
        {
            while (!Take("}"))
            {
                int start = _at;
                _at += Operand().Match(text, _at).Length;
                if (_at == start && ReadStep() is null)
                {
                    return DescribeError(text[start..]);
                }
            }
        }

        return null;
    }

    private static string DescribeError(string rest) => rest switch
    {
        [] or ['\r' or '\n', ..] => "unclosed action",
        ['"' or '\'', ..] => "unterminated quoted string",
        ['+' or '-' or (>= '0' and <= '9'), ..] =>
            $"cannot parse number {rest[..^rest.AsSpan(1).TrimStart(".0123456789").Length]}",
        ['[', '?', '(', ..] => rest.Contains(")]", StringComparison.Ordinal) ? "invalid filter" : "unterminated filter",
        ['[', ..] => rest.Contains(']') ? $"invalid array index {rest[1..rest.IndexOf(']')]}" : "unterminated array",
        [var other, ..] =>
            $"unrecognized character in action: U+{(int)other:X4}{(char.IsControl(other) ? "" : $" '{other}'")}",
    };

    /// <summary>A space, the root or current value, a string, a number or a word.</summary>
    [GeneratedRegex("""\G([ @$]|(["']).*?(?<!\\)\2|[+-]?(?>[0-9]+\.?[0-9]*)(?!\.)|[\p{L}_][^ \t\r\n.,\[\]$@{}]*)""")]
    private static partial Regex Operand();

    private static Step Member(string name) =>
        value => (value as DocumentObject)?.Find(name) is { } member ? [member] : [];

    /// <summary>For Kubernetes a dot separates names even in quotes. A key with the dot is found here too.</summary>
    private static Step Quoted(string key, string[] names) => value =>
        ((value as DocumentObject)?.Find(key) ?? names.Aggregate(
            (DocumentNode?)value, static (owner, name) => (owner as DocumentObject)?.Find(name))) is { } member
            ? [member]
            : [];

    private static IEnumerable<DocumentNode> Children(DocumentNode value) => value switch
    {
        DocumentObject members => members.Members.Values,
        DocumentList list => list.Elements,
        _ => [],
    };

    private static IEnumerable<DocumentNode> Descend(DocumentNode value) =>
        value is DocumentScalar ? [] : Children(value).SelectMany(Descend).Prepend(value);

    /// <summary>Parses the content of brackets: a name, an index, a slice, or several of them.</summary>
    private static Step? ReadBrackets(string choice)
    {
        Step?[] all = [.. choice.Split(',', StringSplitOptions.TrimEntries).Select(static item => item switch
        {
            "*" => ReadSlice(":"),
            "" => ReadSlice("0"),
            ['\'', .. var name, '\''] => Quoted(name.Replace("\\", "", StringComparison.Ordinal), name.Split('.')),
            _ => ReadSlice(item),
        })];
        return all.Contains(null) ? null : value => all.SelectMany(step => step!(value));
    }

    private static Step? ReadSlice(string slice)
    {
        string[] parts = slice.Split(':');
        int?[] numbers = [.. parts.Select(static part =>
            int.TryParse(part, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int number)
                ? number
                : (int?)null)];
        if (parts.Length > 3 || numbers is [null] or [_, _, <= 0]
            || parts.Where((part, index) => part.Length > 0 && numbers[index] is null).Any())
        {
            return null;
        }

        return value => value is DocumentList { Elements: var elements } ? Slice(elements, numbers) : [];
    }

    /// <summary>Negative numbers count from the end.</summary>
    private static IEnumerable<DocumentNode> Slice(List<DocumentNode> elements, int?[] numbers)
    {
        long first = numbers[0] is { } from ? from + (from < 0 ? elements.Count : 0) : 0;
        long end = numbers.Length == 1 ? first + 1
            : numbers[1] is { } to ? to + (to < 0 ? elements.Count : 0)
            : elements.Count;
        int stride = numbers is [_, _, { } third] ? third : 1;
        for (long index = first; first >= 0 && end <= elements.Count && index < end; index += stride)
        {
            yield return elements[(int)index];
        }
    }

    private Step? ReadStep()
    {
        if (Take(".."))
        {
            // The name after a descent has no dot of its own.
            _at -= _at < text.Length && !NameEnds.Contains(text[_at]) ? 1 : 0;
            return Descend;
        }

        return Take(".") ? ReadName()
            : Take("[?(") ? ReadUntil(")]") is { } condition ? JsonPathFilter.Read(condition) : null
            : Take("[") && ReadUntil("]") is { } choice ? ReadBrackets(choice)
            : null;
    }

    private Step ReadName()
    {
        var name = new StringBuilder();
        for (; _at < text.Length && !NameEnds.Contains(text[_at]); _at++)
        {
            _at += text[_at] == '\\' && _at + 1 < text.Length ? 1 : 0;
            name.Append(text[_at]);
        }

        return name.ToString() switch
        {
            "" => static value => [value],
            "*" => Children,
            var plain => Member(plain),
        };
    }

    /// <summary>The text up to the first terminator outside of quotes; null if there is none.</summary>
    private string? ReadUntil(string end)
    {
        int start = _at;
        for (char quote = '\0'; _at < text.Length; _at++)
        {
            if (quote == '\0' && Take(end))
            {
                return text[start..(_at - end.Length)];
            }

            if (quote == '\0' && text[_at] is '"' or '\'')
            {
                quote = text[_at];
            }
            else if (quote == text[_at])
            {
                quote = '\0';
            }
        }

        return null;
    }

    private bool Take(string expected)
    {
        bool isThere = text.AsSpan(_at).StartsWith(expected, StringComparison.Ordinal);
        _at += isThere ? expected.Length : 0;
        return isThere;
    }
}
