using System.Text;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>Percent-encoded text of URLs and forms.</summary>
internal static class PercentEncoding
{
    private const int EscapeLength = 3;

    /// <summary>False when an escape is incomplete; <paramref name="error"/> then says so as Go does.</summary>
    /// <param name="error">Go's words for what is wrong (net/url, EscapeError).</param>
    /// <param name="plusIsSpace">As in forms and queries, but not in paths.</param>
    public static bool TryDecode(ReadOnlySpan<byte> text, out byte[] decoded, out string error, bool plusIsSpace)
    {
        var bytes = new byte[text.Length];
        int length = 0;
        decoded = [];
        error = "";
        for (int index = 0; index < text.Length; index++)
        {
            byte value = text[index];
            if (value == '%')
            {
                ReadOnlySpan<byte> escape = text[index..Math.Min(index + EscapeLength, text.Length)];
                if (escape.Length < EscapeLength
                    || !byte.TryParse(
                        escape[1..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value))
                {
                    error = $"invalid URL escape \"{Encoding.UTF8.GetString(escape)}\"";
                    return false;
                }

                index += EscapeLength - 1;
            }
            else if (value == '+' && plusIsSpace)
            {
                value = (byte)' ';
            }

            bytes[length++] = value;
        }

        decoded = bytes[..length];
        return true;
    }
}
