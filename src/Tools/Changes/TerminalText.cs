using System.Globalization;
using System.Text;

namespace Keelson.Tools.Changes;

/// <summary>Keeps text from the cluster from moving the cursor, starting a line, or reordering what is shown.</summary>
internal static class TerminalText
{
    public static string Escape(string text)
    {
        var escaped = new StringBuilder(text.Length);
        foreach (Rune rune in text.EnumerateRunes())
        {
            escaped.Append(Rune.GetUnicodeCategory(rune) switch
            {
                _ when rune.Value == '\n' => "\\n",
                UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator
                    or UnicodeCategory.ParagraphSeparator => $"\\u{rune.Value:x4}",
                _ => rune.ToString(),
            });
        }

        return escaped.ToString();
    }
}
