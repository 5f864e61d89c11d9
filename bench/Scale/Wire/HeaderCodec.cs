using System.Buffers;
using System.Text;
using Keelson.Base.Codec;

namespace Keelson.Bench.Scale.Wire;

/// <summary>As much of HPACK (RFC 7541) as one connection of a played node needs.</summary>
/// <param name="common">The headers of every request; pseudo-headers first.</param>
internal sealed class HeaderCodec((string Name, string Value)[] common)
{
    private const int StaticEntries = 61;
    private const byte Indexed = 0x80, Remembered = 0x40, Literal = 0, EmptyTable = 0x20, Huffman = 0x80;
    private const int LengthPrefixMax = 127;

    private bool _hasSentCommon;

    /// <summary>Entries 8 to 14 of the static table.</summary>
    private static ReadOnlySpan<int> StaticCodes => [200, 204, 206, 304, 400, 404, 500];

    /// <summary>The server must have been told that it has no dynamic table.</summary>
    public static int ReadStatus(ReadOnlySpan<byte> block)
    {
        block = block.TrimStart(EmptyTable);
        return block[0] >= Indexed ? StaticCodes[block[0] - Indexed - 8]
            : block[1] >= Huffman ? ReadDigits(block.Slice(2, block[1] - Huffman))
            : int.Parse(block.Slice(2, 3), provider: null);
    }

    public void Write(PooledBuffer block, Exchange exchange)
    {
        Write(block, Literal, ":method", exchange.Method.Method);
        Write(block, Literal, ":path", exchange.Path);
        for (int index = 0; index < common.Length; index++)
        {
            if (_hasSentCommon)
            {
                block.Write([(byte)(Indexed | (StaticEntries + common.Length - index))]);
            }
            else
            {
                Write(block, Remembered, common[index].Name, common[index].Value);
            }
        }

        _hasSentCommon = true;
        if (exchange.Content is var (type, bytes))
        {
            Write(block, Literal, "content-type", type);
            Write(block, Literal, "content-length", $"{bytes.Length}");
        }
    }

    /// <summary>
    /// The Huffman codes of 0 to 2 are their values in five bits; those of 3 to 9 are 25 to 31 in six.
    /// </summary>
    private static int ReadDigits(ReadOnlySpan<byte> coded)
    {
        uint bits = (uint)((coded[0] << 24) | (coded[1] << 16) | (coded.Length > 2 ? coded[2] << 8 : 0));
        uint code = 0;
        for (int digit = 0; digit < 3; digit++)
        {
            bool isShort = bits >> 27 <= 2;
            code = (code * 10) + (isShort ? bits >> 27 : (bits >> 26) - 22);
            bits <<= isShort ? 5 : 6;
        }

        return (int)code;
    }

    private static void Write(PooledBuffer block, byte kind, string name, string value)
    {
        block.Write([kind]);
        Write(block, name);
        Write(block, value);
    }

    private static void Write(PooledBuffer block, string text)
    {
        block.Write([(byte)Math.Min(text.Length, LengthPrefixMax)]);
        for (int rest = text.Length - LengthPrefixMax; rest >= 0; rest = rest < 0x80 ? -1 : rest >> 7)
        {
            block.Write([(byte)(rest < 0x80 ? rest : (rest & 0x7F) | 0x80)]);
        }

        Encoding.ASCII.GetBytes(text, block);
    }
}
