using System.Text;

namespace Keelson.Store.Indexes.Layout;

/// <summary>The source of an index's selector, without what cannot change its results.</summary>
internal static class SelectorSource
{
    private const string Parameter = "item";

    /// <summary>One line, in which a lambda's parameter has the same name in every program.</summary>
    public static string Normalize(string source)
    {
        string text = string.Join(' ', source.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        int arrow = text.IndexOf("=>", StringComparison.Ordinal);
        string head = arrow < 0 ? "" : text[..arrow];
        // A call that takes a lambda leaves a parenthesis open.
        if (head.AsSpan().Count('(') != head.AsSpan().Count(')') || WordsOf(head).LastOrDefault() is not { } parameter)
        {
            return text;
        }

        var result = new StringBuilder($"{Parameter} => ");
        string body = text[(arrow + 2)..].TrimStart();
        int copied = 0;
        foreach ((int start, int end) in FindWords(body))
        {
            if (body[start..end] == parameter && (start == 0 || body[start - 1] is not ('.' or '"' or '\'')))
            {
                result.Append(body, copied, start - copied).Append(Parameter);
                copied = end;
            }
        }

        return result.Append(body, copied, body.Length - copied).ToString();
    }

    /// <summary>The identifiers, keywords and numbers.</summary>
    public static IEnumerable<string> WordsOf(string text)
    {
        // LINQ over tuples is not precompiled, and every start comes here.
        foreach ((int start, int end) in FindWords(text))
        {
            yield return text[start..end];
        }
    }

    private static bool IsOfWord(char letter) => char.IsLetterOrDigit(letter) || letter == '_';

    private static IEnumerable<(int Start, int End)> FindWords(string text)
    {
        for (int start = 0, end = 0; end <= text.Length; end++)
        {
            if (end == text.Length || !IsOfWord(text[end]))
            {
                if (end > start)
                {
                    yield return (start, end);
                }

                start = end + 1;
            }
        }
    }
}
