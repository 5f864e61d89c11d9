using System.Text;

namespace Keelson.Cel.Syntax;

/// <summary>The values of literals of strings and bytes.</summary>
internal static class Escapes
{
    private const string Letters = "abfnrtv\"'\\?`";
    private const string Meanings = "\a\b\f\n\r\t\v\"'\\?`";

    /// <returns>-1 if no escape begins with the character.</returns>
    public static int DigitsAfter(char letter) => letter switch
    {
        'x' or 'X' or (>= '0' and <= '3') => 2,
        'u' => 4,
        'U' => 8,
        _ => Letters.Contains(letter, StringComparison.Ordinal) ? 0 : -1,
    };

    /// <returns>An error for an escape that has no meaning in this kind of literal.</returns>
    public static CelValue ValueOf(Token token)
    {
        bool isBytes = token.Kind == TokenKind.Bytes;
        ReadOnlySpan<char> text = token.Text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        text = text[(isBytes ? 1 : 0)..];
        bool isRaw = text[0] is 'r' or 'R';
        text = text[(isRaw ? 1 : 0)..];
        text = text.Length >= 6 && text[0] == text[1] ? text[3..^3] : text[1..^1];
        List<byte> bytes = [];
        while (!isRaw && text.IndexOf('\\') is >= 0 and var slash)
        {
            bytes.AddRange(Encoding.UTF8.GetBytes(text[..slash].ToString()));
            ReadOnlySpan<char> escape = text.Slice(slash + 1, 1 + DigitsAfter(text[slash + 1]));
            text = text[(slash + 1 + escape.Length)..];
            uint code = CodeOf(escape);
            if (isBytes ? escape.Length > 3 : !Rune.IsValid(code))
            {
                return new CelError(isBytes ? "unable to unescape string" : "invalid unicode code point");
            }

            bytes.AddRange(isBytes ? [(byte)code] : Encoding.UTF8.GetBytes(new Rune(code).ToString()));
        }

        bytes.AddRange(Encoding.UTF8.GetBytes(text.ToString()));
        return isBytes ? new CelBytes([.. bytes]) : new CelString(Encoding.UTF8.GetString([.. bytes]));
    }

    private static uint CodeOf(ReadOnlySpan<char> escape) =>
        escape.Length == 1 ? Meanings[Letters.IndexOf(escape[0], StringComparison.Ordinal)]
        : char.IsAsciiDigit(escape[0]) ? Convert.ToUInt32(escape.ToString(), 8)
        : uint.Parse(escape[1..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
}
