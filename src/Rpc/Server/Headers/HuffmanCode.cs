namespace Keelson.Rpc.Server.Headers;

/// <summary>
/// Decodes the Huffman code of HTTP/2's headers (RFC 7541, appendix B). The code is canonical: symbols of the same
/// length have consecutive codes in their own order, so the lengths describe all of it.
/// </summary>
internal static class HuffmanCode
{
    private const int LengthMin = 5;
    private const int LengthMax = 30;
    private const int Symbols = 257;
    private const int EndOfString = 256;

    /// <summary>For each length, the first value of the next 32 bits that belongs to a longer code.</summary>
    private static readonly ulong[] Limits = new ulong[LengthMax + 1];

    /// <summary>For each length, what is added to a code to get its index in <see cref="Sorted"/>.</summary>
    private static readonly int[] Offsets = new int[LengthMax + 1];

    /// <summary>The symbols by length, then by value.</summary>
    private static readonly short[] Sorted = new short[Symbols];

    static HuffmanCode()
    {
        int code = 0;
        int index = 0;
        for (int length = 1; length <= LengthMax; length++)
        {
            code <<= 1;
            Offsets[length] = index - code;
            for (short symbol = 0; symbol < Symbols; symbol++)
            {
                if (Lengths[symbol] == length)
                {
                    Sorted[index++] = symbol;
                    code++;
                }
            }

            Limits[length] = (ulong)code << (32 - length);
        }
    }

    private static ReadOnlySpan<byte> Lengths =>
    [
        13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28,
        28, 28, 28, 28, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 28,
        6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6,
        5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12, 10,
        13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7,
        7, 7, 7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6,
        15, 5, 6, 5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5,
        6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28,
        20, 22, 20, 20, 22, 22, 22, 23, 22, 23, 23, 23, 23, 23, 24, 23,
        24, 24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24,
        22, 21, 20, 22, 22, 23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23,
        21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23,
        26, 26, 20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25,
        19, 21, 26, 27, 27, 26, 27, 24, 21, 21, 26, 26, 28, 27, 27, 27,
        20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25, 25, 24, 24, 26, 23,
        26, 27, 26, 26, 27, 27, 27, 27, 27, 28, 27, 27, 27, 27, 27, 26,
        30,
    ];

    /// <summary>The most bytes that a text of this encoded length can have.</summary>
    public static int DecodedMax(int encodedLength) => (encodedLength * 8 / LengthMin) + 1;

    /// <summary>Returns the length of the text; negative if it is malformed.</summary>
    public static int Decode(ReadOnlySpan<byte> encoded, Span<byte> text)
    {
        ulong bits = 0;
        int count = 0;
        int next = 0;
        int written = 0;
        while (true)
        {
            for (; count <= 56 && next < encoded.Length; count += 8)
            {
                bits |= (ulong)encoded[next++] << (56 - count);
            }

            uint head = (uint)(bits >> 32);
            int length = LengthMin;
            while (head >= Limits[length])
            {
                length++;
            }

            if (length > count)
            {
                // The last byte is padded with ones, a prefix of the end-of-string symbol.
                return count < 8 && bits == ~(ulong.MaxValue >> count) ? written : -1;
            }

            int symbol = Sorted[(int)(head >> (32 - length)) + Offsets[length]];
            if (symbol == EndOfString)
            {
                return -1;
            }

            text[written++] = (byte)symbol;
            bits <<= length;
            count -= length;
        }
    }
}
