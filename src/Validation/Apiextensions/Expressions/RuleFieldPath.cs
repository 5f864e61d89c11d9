using System.Text;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions.Expressions;

/// <summary>
/// The fieldPath of a rule, such as .labels['a.b'], which says where a failure is reported (apiextensions-apiserver,
/// pkg/apiserver/schema/cel/validation.go).
/// </summary>
internal static class RuleFieldPath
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

    private static string? TakeStep(ref ReadOnlySpan<char> path)
    {
        if (path is ['.', _, ..])
        {
            int end = path[1..].IndexOfAny(".[]") is >= 0 and var length ? 1 + length : path.Length;
            string plain = path[1..end].ToString();
            path = path[end..];
            return plain.Length == 0 ? null : plain;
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
