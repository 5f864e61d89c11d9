using System.Numerics;
using System.Runtime.Intrinsics;
using System.Text.Json;

namespace Keelson.Objects.Json;

/// <summary>
/// Finds the end of an object or array by counting brackets outside strings, sixteen bytes at a time. That is ten times
/// as fast as reading tokens, but checks nothing: it is for JSON that was checked before it was stored.
/// </summary>
internal static class JsonExtent
{
    private const int BlockBytes = 16;

    /// <summary>The only bit in which square and curly brackets differ.</summary>
    private const byte Curly = 0x20;

    /// <param name="json">Begins with an opening bracket.</param>
    /// <exception cref="JsonException">The bracket is not closed.</exception>
    public static int LengthOf(ReadOnlySpan<byte> json) =>
        FindLength(json) is > 0 and var length ? length : throw new JsonException("unexpected end of JSON input");

    /// <summary>The length of an object or array; 0 if its bracket is not closed.</summary>
    public static int FindLength(ReadOnlySpan<byte> json)
    {
        (int depth, uint escaped, uint inString) = (0, 0, 0);
        for (int start = 0; start < json.Length; start += BlockBytes)
        {
            Vector128<byte> block = Load(json[start..]);
            escaped = FindEscaped(Find(block, '\\'), escaped >> BlockBytes);
            inString = FindStrings((Find(block, '"') & ~escaped) ^ ((inString >> (BlockBytes - 1)) & 1));
            block |= Vector128.Create(Curly);
            (uint opening, uint closing) = (Find(block, '{') & ~inString, Find(block, '}') & ~inString);
            if (BitOperations.PopCount(closing) < depth)
            {
                depth += BitOperations.PopCount(opening) - BitOperations.PopCount(closing);
                continue;
            }

            for (uint left = opening | closing; left != 0; left &= left - 1)
            {
                int index = BitOperations.TrailingZeroCount(left);
                depth += ((opening >> index) & 1) != 0 ? 1 : -1;
                if (depth == 0)
                {
                    return start + index + 1;
                }
            }
        }

        return 0;
    }

    /// <summary>Moves a reader from the first token of a value to its last.</summary>
    /// <param name="reader">May be replaced by one that begins at the closing bracket.</param>
    /// <param name="text">What the reader reads, before and afterwards.</param>
    /// <inheritdoc cref="LengthOf" path="/exception"/>
    public static void Skip(scoped ref Utf8JsonReader reader, scoped ref ReadOnlySpan<byte> text)
    {
        if (reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
        {
            Skip(ref reader, ref text, LengthOf(text[(int)reader.TokenStartIndex..]));
        }
    }

    /// <summary>Skips an object or array whose length is known.</summary>
    public static void Skip(scoped ref Utf8JsonReader reader, scoped ref ReadOnlySpan<byte> text, int length)
    {
        text = text[((int)reader.TokenStartIndex + length - 1)..];
        reader = new Utf8JsonReader(text, isFinalBlock: true, reader.CurrentState);
        reader.Read();
    }

    private static Vector128<byte> Load(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= BlockBytes ? Vector128.Create(bytes) : LoadLast(bytes);

    private static Vector128<byte> LoadLast(ReadOnlySpan<byte> bytes)
    {
        Span<byte> padded = stackalloc byte[BlockBytes];
        padded.Clear();
        bytes.CopyTo(padded);
        return Vector128.Create<byte>(padded);
    }

    /// <summary>A bit for each byte that is this character.</summary>
    private static uint Find(Vector128<byte> block, char character) =>
        Vector128.Equals(block, Vector128.Create((byte)character)).ExtractMostSignificantBits();

    /// <summary>A bit for each byte that a backslash escapes; the first of the next block may be one.</summary>
    private static uint FindEscaped(uint backslashes, uint escaped)
    {
        while ((backslashes &= ~escaped) != 0)
        {
            escaped |= 2u << BitOperations.TrailingZeroCount(backslashes);
            backslashes &= backslashes - 1;
        }

        return escaped;
    }

    /// <summary>A bit for each byte with an odd number of quotes up to it.</summary>
    private static uint FindStrings(uint quotes)
    {
        quotes ^= quotes << 1;
        quotes ^= quotes << 2;
        quotes ^= quotes << 4;
        return quotes ^ (quotes << 8);
    }
}
