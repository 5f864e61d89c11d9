using System.Text;

namespace Keelson.Objects;

/// <summary>Formats strings as Go does (strconv.Quote).</summary>
internal static class GoStrings
{
    public static string Quote(string text)
    {
        var quoted = new StringBuilder(text.Length + 2).Append('"');
        foreach (char character in text)
        {
            Append(quoted, character);
        }

        return quoted.Append('"').ToString();
    }

    /// <summary>Allowed values of a field: "a", "b".</summary>
    public static string QuoteAll(ReadOnlySpan<string> texts)
    {
        var list = new StringBuilder();
        foreach (string text in texts)
        {
            list.Append(list.Length == 0 ? "" : ", ").Append(Quote(text));
        }

        return list.ToString();
    }

    private static void Append(StringBuilder quoted, char character)
    {
        int escape = "\a\b\f\n\r\t\v\"\\".IndexOf(character, StringComparison.Ordinal);
        if (escape >= 0)
        {
            quoted.Append('\\').Append("abfnrtv\"\\"[escape]);
        }
        else if (char.IsControl(character))
        {
            quoted.Append(CultureInfo.InvariantCulture, $"\\x{(int)character:x2}");
        }
        else
        {
            quoted.Append(character);
        }
    }
}
