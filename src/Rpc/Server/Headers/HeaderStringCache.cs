using System.Text;

namespace Keelson.Rpc.Server.Headers;

/// <summary>
/// A cache of header strings. Clients that do not use the dynamic table send the same strings with each call.
/// </summary>
internal sealed class HeaderStringCache
{
    private const int Slots = 32;
    private const int LengthMax = 128;

    private readonly string?[] _texts = new string?[Slots];

    public string Get(ReadOnlySpan<byte> text)
    {
        if (text.Length is 0 or > LengthMax)
        {
            return Encoding.UTF8.GetString(text);
        }

        ref string? known = ref _texts[(text[^1] + (text[text.Length / 2] * 3) + (text.Length * 7)) % Slots];
        return known is not null && Ascii.Equals(text, known) ? known : known = Encoding.UTF8.GetString(text);
    }
}
