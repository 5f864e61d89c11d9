using Keelson.Base.Codec;

namespace Keelson.Rpc.Server.Headers;

/// <summary>Reads the headers of a connection's requests (HPACK, RFC 7541).</summary>
internal sealed class HeaderDecoder
{
    private const int IndexedBits = 7;
    private const int IncrementalBits = 6;
    private const int SizeUpdateBits = 5;
    private const int LiteralBits = 4;
    private const int LengthBits = 7;
    private const int IntegerMax = 1 << 28;

    private readonly DynamicTable _table = new();
    private readonly HeaderStringCache _texts = new();

    /// <exception cref="Http2Exception">The block is malformed, so the tables of both sides may differ now.</exception>
    public void Decode(ReadOnlySpan<byte> block, RequestHead head)
    {
        bool isFirst = true;
        while (!block.IsEmpty)
        {
            byte first = block[0];
            if ((first & 0x80) != 0)
            {
                head.Add(Find(ReadInteger(ref block, IndexedBits)));
            }
            else if ((first & 0xc0) == 0x40)
            {
                HeaderField field = ReadLiteral(ref block, IncrementalBits);
                _table.Add(field);
                head.Add(field);
            }
            else if ((first & 0xe0) == 0x20)
            {
                Require(isFirst && _table.TryResize(ReadInteger(ref block, SizeUpdateBits)));
                continue;
            }
            else
            {
                head.Add(ReadLiteral(ref block, LiteralBits));
            }

            isFirst = false;
        }
    }

    private static void Require(bool holds)
    {
        if (!holds)
        {
            throw new Http2Exception(Http2Error.Compression, "malformed headers");
        }
    }

    /// <summary>Reads an integer that begins in the last bits of a byte (RFC 7541, section 5.1).</summary>
    private static int ReadInteger(ref ReadOnlySpan<byte> block, int bits)
    {
        Require(!block.IsEmpty);
        int mask = (1 << bits) - 1;
        int value = block[0] & mask;
        int next = 1;
        if (value == mask)
        {
            int shift = 0;
            byte part;
            do
            {
                Require(next < block.Length && shift < 28);
                part = block[next++];
                value += (part & 0x7f) << shift;
                shift += 7;
                Require(value is >= 0 and < IntegerMax);
            }
            while ((part & 0x80) != 0);
        }

        block = block[next..];
        return value;
    }

    private HeaderField Find(int index)
    {
        Require(index > 0 && index <= StaticTable.Count + _table.Count);
        return index <= StaticTable.Count ? StaticTable.Get(index) : _table.Get(index - StaticTable.Count - 1);
    }

    private HeaderField ReadLiteral(ref ReadOnlySpan<byte> block, int bits)
    {
        int index = ReadInteger(ref block, bits);
        string name = index == 0 ? ReadText(ref block) : Find(index).Name;
        return new HeaderField(name, ReadText(ref block));
    }

    private string ReadText(ref ReadOnlySpan<byte> block)
    {
        Require(!block.IsEmpty);
        bool isCompressed = (block[0] & 0x80) != 0;
        int length = ReadInteger(ref block, LengthBits);
        Require(length <= block.Length);
        ReadOnlySpan<byte> text = block[..length];
        block = block[length..];
        return isCompressed ? DecodeHuffman(text) : _texts.Get(text);
    }

    private string DecodeHuffman(ReadOnlySpan<byte> encoded)
    {
        const int StackBytesMax = 512;
        int lengthMax = HuffmanCode.DecodedMax(encoded.Length);
        byte[]? rented = lengthMax > StackBytesMax ? BytePool.Rent(lengthMax) : null;
        Span<byte> text = rented ?? stackalloc byte[StackBytesMax];
        int length = HuffmanCode.Decode(encoded, text);
        Require(length >= 0);
        string result = _texts.Get(text[..length]);
        if (rented is not null)
        {
            BytePool.Return(rented);
        }

        return result;
    }
}
