using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Text.Json;

namespace Keelson.Objects.Json;

/// <summary>
/// Finds the end of an object or array by counting brackets outside strings, 64 bytes at a time. That is ten times
/// as fast as reading tokens, but checks nothing: it is for JSON that was checked before it was stored.
/// </summary>
internal static class JsonExtent
{
    private const int BlockBytes = 64;

    /// <summary>The only bit in which square and curly brackets differ.</summary>
    private const byte Curly = 0x20;

    /// <param name="json">Begins with an opening bracket.</param>
    /// <exception cref="JsonException">The bracket is not closed.</exception>
    public static int LengthOf(ReadOnlySpan<byte> json) =>
        FindLength(json) is > 0 and var length ? length : throw new JsonException("unexpected end of JSON input");

    /// <summary>The length of an object or array; 0 if its bracket is not closed.</summary>
    public static int FindLength(ReadOnlySpan<byte> json)
    {
        Span<byte> padded = stackalloc byte[BlockBytes];
        (int depth, ulong escapesNext, ulong inString) = (0, 0, 0);
        for (int start = 0; start < json.Length; start += BlockBytes)
        {
            scoped ReadOnlySpan<byte> block = json[start..];
            if (block.Length < BlockBytes)
            {
                padded.Clear();
                block.CopyTo(padded);
                block = padded;
            }

            ulong escaped = FindEscaped(Find(block, '\\'), ref escapesNext);
            inString = FindStrings((Find(block, '"') & ~escaped) ^ (inString >> (BlockBytes - 1)));
            (ulong opening, ulong closing) = (Find(block, '{', Curly) & ~inString, Find(block, '}', Curly) & ~inString);
            if (BitOperations.PopCount(closing) < depth)
            {
                depth += BitOperations.PopCount(opening) - BitOperations.PopCount(closing);
                continue;
            }

            for (ulong left = opening | closing; left != 0; left &= left - 1)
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

    /// <summary>A bit for each byte that is this character, once the ignored bit is set.</summary>
    /// <remarks>Wider vectors are not used, because the native program is compiled for any processor.</remarks>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong Find(ReadOnlySpan<byte> block, char character, byte ignored = 0)
    {
        ReadOnlySpan<Vector128<byte>> parts = MemoryMarshal.Cast<byte, Vector128<byte>>(block[..BlockBytes]);
        (Vector128<byte> wanted, Vector128<byte> bit) = (Vector128.Create((byte)character), Vector128.Create(ignored));
        return Vector128.Equals(parts[0] | bit, wanted).ExtractMostSignificantBits()
            | ((ulong)Vector128.Equals(parts[1] | bit, wanted).ExtractMostSignificantBits() << 16)
            | ((ulong)Vector128.Equals(parts[2] | bit, wanted).ExtractMostSignificantBits() << 32)
            | ((ulong)Vector128.Equals(parts[3] | bit, wanted).ExtractMostSignificantBits() << 48);
    }

    /// <summary>A bit for each byte that a backslash escapes.</summary>
    /// <param name="escapesNext">1 if a block escapes the first byte of the next: the previous, then this one.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong FindEscaped(ulong backslashes, ref ulong escapesNext)
    {
        ulong escaped = escapesNext;
        for (ulong left = backslashes; (left &= ~escaped) != 0; left &= left - 1)
        {
            escaped |= 2UL << BitOperations.TrailingZeroCount(left);
        }

        escapesNext = (backslashes & ~escaped) >> (BlockBytes - 1);
        return escaped;
    }

    /// <summary>A bit for each byte with an odd number of quotes up to it.</summary>
    private static ulong FindStrings(ulong quotes)
    {
        quotes ^= quotes << 1;
        quotes ^= quotes << 2;
        quotes ^= quotes << 4;
        quotes ^= quotes << 8;
        quotes ^= quotes << 16;
        return quotes ^ (quotes << 32);
    }
}
