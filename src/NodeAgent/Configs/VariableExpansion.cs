using System.Text;

namespace Keelson.NodeAgent.Configs;

/// <summary>
/// Replaces <c>$(NAME)</c> by the value of a variable. <c>$$</c> is a dollar sign, and what has no value stays
/// (kubernetes, third_party/forked/golang/expansion/expand.go).
/// </summary>
internal static class VariableExpansion
{
    public static string Expand(string text, Func<string, string?> valueOf)
    {
        if (!text.Contains('$', StringComparison.Ordinal))
        {
            return text;
        }

        var result = new StringBuilder(text.Length);
        int next = 0;
        while (next < text.Length)
        {
            int dollar = text.IndexOf('$', next);
            if (dollar < 0 || dollar == text.Length - 1)
            {
                break;
            }

            result.Append(text, next, dollar - next);
            next = dollar + Replace(text, dollar, valueOf, result);
        }

        return result.Append(text, next, text.Length - next).ToString();
    }

    /// <summary>Returns how many characters the reference has.</summary>
    private static int Replace(string text, int dollar, Func<string, string?> valueOf, StringBuilder result)
    {
        int end = text[dollar + 1] == '(' ? text.IndexOf(')', dollar) : -1;
        if (end < 0)
        {
            // "$$" is one dollar sign; "$x" and an unclosed "$(" are copied unchanged.
            result.Append(text[dollar] == text[dollar + 1] ? "$" : text.Substring(dollar, 2));
            return 2;
        }

        string reference = text[dollar..(end + 1)];
        result.Append(valueOf(reference[2..^1]) ?? reference);
        return reference.Length;
    }
}
