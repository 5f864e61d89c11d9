using System.Text;
using System.Text.RegularExpressions;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions.Expressions;

/// <summary>
/// The fieldPath of a rule, such as .labels['a.b'], which says where a failure is reported (apiextensions-apiserver,
/// pkg/apiserver/schema/cel/validation.go).
/// </summary>
internal static partial class RuleFieldPath
{
    /// <returns>As errors show it, labels[a.b]; null if it is malformed or leads to no field of the schema.</returns>
    public static string? Resolve(ReadOnlySpan<char> path, Schema schema)
    {
        var shown = new StringBuilder();
        while (!path.IsEmpty)
        {
            if (TakeStep(ref path) is not { } name || schema.Member(name) is not { } member)
            {
                return null;
            }

            shown.Append(schema.Values is not null ? $"[{name}]" : shown.Length > 0 ? $".{name}" : name);
            schema = member;
        }

        return shown.ToString();
    }

    /// <summary>A text in quotes, a delimiter, or a name. After a dot each is a name, quotes included.</summary>
    [GeneratedRegex(@"'.*?(?<!\\)'|'.*|[.\[\]]|[^.\[\]]+", RegexOptions.Singleline)]
    public static partial Regex Token();

    private static string? TakeStep(ref ReadOnlySpan<char> path)
    {
        if (path is ['.', _, ..])
        {
            Regex.ValueMatchEnumerator tokens = Token().EnumerateMatches(path[1..]);
            string plain = path.Slice(1, tokens.MoveNext() ? tokens.Current.Length : 0).ToString();
            path = path[(1 + plain.Length)..];
            return plain;
        }

        var name = new StringBuilder();
        for (int index = 2; path is ['[', '\'', ..] && index < path.Length - 1; index++)
        {
            if (path[index] == '\'')
            {
                bool isClosed = path[index + 1] == ']';
                path = path[(index + 2)..];
                return isClosed ? name.ToString() : null;
            }

            int escape = path[index] == '\\'
                ? "abfnrtv'\\".IndexOf(path[++index], StringComparison.Ordinal)
                : int.MaxValue;
            if (escape < 0)
            {
                return null;
            }

            name.Append(escape == int.MaxValue ? path[index] : "\a\b\f\n\r\t\v'\\"[escape]);
        }

        return null;
    }
}
