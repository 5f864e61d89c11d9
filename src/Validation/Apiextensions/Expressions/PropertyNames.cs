using Keelson.Cel.Syntax;

namespace Keelson.Validation.Apiextensions.Expressions;

/// <summary>
/// How a rule names a property that is no identifier: a-b as a__dash__b (apiserver, pkg/cel/escaping.go).
/// </summary>
internal static class PropertyNames
{
    private static readonly (string Plain, string Escaped)[] Marks =
        [("__", "__underscores__"), (".", "__dot__"), ("-", "__dash__"), ("/", "__slash__")];

    /// <returns>Null if rules cannot name it.</returns>
    public static string? Escape(string name) =>
        name is [] or [>= '0' and <= '9', ..]
        || !name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '.' or '-' or '/') ? null
        : ReservedWords.Contains(name) ? $"__{name}__"
        : Marks.Aggregate(
            name, static (text, mark) => text.Replace(mark.Plain, mark.Escaped, StringComparison.Ordinal));

    /// <summary>Text that is not an escape is kept, so an unescaped reserved word also names its property.</summary>
    public static string Unescape(string field)
    {
        if (!field.Contains("__", StringComparison.Ordinal))
        {
            return field;
        }

        if (field is ['_', '_', .. var word, '_', '_'] && ReservedWords.Contains(word))
        {
            return word;
        }

        var name = new System.Text.StringBuilder();
        for (int offset = 0; offset < field.Length;)
        {
            (string? plain, string? escaped) = Array.Find(Marks, mark => field.AsSpan(offset).StartsWith(mark.Escaped));
            if (plain is null)
            {
                name.Append(field[offset]);
            }
            else
            {
                name.Append(plain);
            }

            offset += escaped?.Length ?? 1;
        }

        return name.ToString();
    }
}
