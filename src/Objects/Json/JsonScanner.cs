using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Text.Json;

namespace Keelson.Objects.Json;

/// <summary>
/// Splits JSON that is known to be valid into its values. It checks no grammar, and takes commas and colons for white
/// space, which makes it several times as fast as the runtime's reader.
/// </summary>
internal ref struct JsonScanner(ReadOnlySpan<byte> json)
{
    private readonly ReadOnlySpan<byte> _json = json;
    private int _position;

    /// <summary>What is not consumed yet.</summary>
    public readonly ReadOnlySpan<byte> Rest => _json[_position..];

    /// <summary>Consumes a value whose length is known.</summary>
    public void Skip(int length) => _position += length;

    /// <summary>Advances to the next token, and returns its first byte.</summary>
    /// <exception cref="JsonException">There is none.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public byte Peek()
    {
        ReadOnlySpan<byte> text = _json;
        for (int position = _position; position < text.Length; position++)
        {
            if (text[position] is > (byte)' ' and not ((byte)',' or (byte)':') and var first)
            {
                _position = position;
                return first;
            }
        }

        throw Truncated();
    }

    /// <summary>Consumes the next token if it is this bracket.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRead(char bracket)
    {
        bool isNext = Peek() == bracket;
        _position += isNext ? 1 : 0;
        return isNext;
    }

    /// <summary>Enters an object or an array. Any other value, such as null, is consumed.</summary>
    public bool TryEnter(char bracket) => TryRead(bracket) || ReadRaw().IsEmpty;

    /// <summary>Consumes the string or name that <see cref="Peek"/> found, and returns it unescaped.</summary>
    public ReadOnlySpan<byte> ReadText()
    {
        ReadOnlySpan<byte> rest = _json[(_position + 1)..];
        int length = FindQuoteOrEscape(rest);
        if (length < 0 || rest[length] != '"')
        {
            return ReadEscapedText();
        }

        _position += length + 2;
        return rest[..length];
    }

    /// <summary>Consumes a whole value, and returns it as it is written.</summary>
    public ReadOnlySpan<byte> ReadRaw()
    {
        byte first = Peek();
        ReadOnlySpan<byte> rest = _json[_position..];
        int length = first switch
        {
            (byte)'{' or (byte)'[' => JsonExtent.LengthOf(rest),
            (byte)'"' => LengthOfText(rest),
            _ => LengthOfLiteral(rest),
        };
        _position += length;
        return rest[..length];
    }

    /// <summary>Most strings end within one vector, which saves the call of the runtime's search.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int FindQuoteOrEscape(ReadOnlySpan<byte> text)
    {
        if (text.Length >= Vector128<byte>.Count)
        {
            var block = Vector128.Create(text);
            uint found = (Vector128.Equals(block, Vector128.Create((byte)'"'))
                | Vector128.Equals(block, Vector128.Create((byte)'\\'))).ExtractMostSignificantBits();
            if (found != 0)
            {
                return BitOperations.TrailingZeroCount(found);
            }
        }

        return text.IndexOfAny((byte)'"', (byte)'\\');
    }

    private static int LengthOfText(ReadOnlySpan<byte> text)
    {
        for (int end = 1; end < text.Length && FindQuoteOrEscape(text[end..]) is >= 0 and var plain; end += 2)
        {
            end += plain;
            if (text[end] == '"')
            {
                return end + 1;
            }
        }

        throw Truncated();
    }

    private static int LengthOfLiteral(ReadOnlySpan<byte> text)
    {
        int length = 1;
        while (length < text.Length && text[length] is > (byte)' ' and not ((byte)',' or (byte)'}' or (byte)']'))
        {
            length++;
        }

        return length;
    }

    private static JsonException Truncated() => new("unexpected end of JSON input");

    private ReadOnlySpan<byte> ReadEscapedText()
    {
        var reader = new Utf8JsonReader(ReadRaw());
        reader.Read();
        byte[] text = new byte[reader.ValueSpan.Length];
        return text.AsSpan(0, reader.CopyString(text));
    }
}
