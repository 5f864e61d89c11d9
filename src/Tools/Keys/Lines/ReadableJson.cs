using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Keelson.Store;

namespace Keelson.Tools.Keys.Lines;

/// <summary>JSON for people and grep. .NET stores É as <c>\u00C9</c>, and an apostrophe as <c>\u0027</c>.</summary>
internal static class ReadableJson
{
    private const int EscapeLength = 6;

    /// <summary>
    /// The same JSON with the characters in place of their escapes, where JSON allows that and a terminal only shows
    /// them. A value that is no JSON stays as it is.
    /// </summary>
    public static Bytes Of(Bytes value)
    {
        ReadOnlySpan<byte> rest = value.Span;
        if (rest.IndexOf(@"\u"u8) < 0 || !IsJson(rest))
        {
            return value;
        }

        var output = new ArrayBufferWriter<byte>(rest.Length);
        for (int next = rest.IndexOf((byte)'\\'); next >= 0; next = rest.IndexOf((byte)'\\'))
        {
            output.Write(rest[..next]);
            rest = rest[next..];
            if (ReadEscape(rest) is { Value: not ('"' or '\\') } rune && EscapedText.IsHarmless(rune))
            {
                output.Advance(rune.EncodeToUtf8(output.GetSpan(rune.Utf8SequenceLength)));
                rest = rest[(rune.Utf16SequenceLength * EscapeLength)..];
            }
            else
            {
                // The character behind a backslash begins no escape, even if it is a backslash.
                output.Write(rest[..2]);
                rest = rest[2..];
            }
        }

        output.Write(rest);
        return new Bytes(output.WrittenMemory);
    }

    private static Rune? ReadEscape(ReadOnlySpan<byte> json) => ReadUnit(json) switch
    {
        { } unit when Rune.TryCreate(unit, out Rune rune) => rune,
        { } high when ReadUnit(json[EscapeLength..]) is { } low && Rune.TryCreate(high, low, out Rune rune) => rune,
        _ => null,
    };

    private static char? ReadUnit(ReadOnlySpan<byte> json) => json.StartsWith(@"\u"u8)
        ? (char)ushort.Parse(json[2..EscapeLength], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)
        : null;

    private static bool IsJson(ReadOnlySpan<byte> value)
    {
        var reader = new Utf8JsonReader(value, new JsonReaderOptions { MaxDepth = int.MaxValue });
        try
        {
            return reader.Read() && reader.TrySkip() && !reader.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
