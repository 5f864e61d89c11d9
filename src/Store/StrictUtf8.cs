using System.Text;

namespace Keelson.Store;

/// <summary>
/// Refuses text with a lone surrogate. .NET writes U+FFFD for each one, so that different keys would become the same
/// one.
/// </summary>
internal static class StrictUtf8
{
    private static readonly UTF8Encoding Strict =
        new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <exception cref="ArgumentException">The text has a lone surrogate.</exception>
    public static byte[] Encode(string text)
    {
        try
        {
            return Strict.GetBytes(text);
        }
        catch (EncoderFallbackException half)
        {
            throw new ArgumentException(
                $"expected whole characters, found half of a surrogate pair (U+{(int)half.CharUnknown:X4}) at index "
                + $"{half.Index}: cut text between characters (StringInfo finds them), or pass bytes",
                nameof(text),
                half);
        }
    }
}
