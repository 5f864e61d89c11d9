using System.Text;
using Keelson.Base.Codec;
using Microsoft.Extensions.Primitives;

namespace Keelson.Rpc.Server.Headers;

/// <summary>
/// Writes the headers of responses without a dynamic table: those of gRPC are a few dozen bytes, and searching a table
/// for each costs more than it saves.
/// </summary>
internal static class HeaderEncoder
{
    private const int LengthBits = 7;
    private const int LiteralBits = 4;
    private const int IntegerBytesMax = 6;

    /// <summary>Tells the client that its table of this server's headers stays empty (RFC 7541, section 4.2).</summary>
    private const byte EmptyTable = 0x20;

    public static void WriteEmptyTable(PooledBuffer block) => Write(block, EmptyTable);

    public static void WriteStatus(PooledBuffer block, int status)
    {
        if (status == 200)
        {
            Write(block, 0x80 | StaticTable.StatusOK);
            return;
        }

        WriteInteger(block, 0, LiteralBits, StaticTable.Status);
        WriteText(block, status.ToString(CultureInfo.InvariantCulture), Encoding.Latin1);
    }

    public static void Write(PooledBuffer block, HeaderList headers, Encoding encoding)
    {
        foreach ((string name, StringValues values) in headers.Fields)
        {
            foreach (string? value in values)
            {
                if (name.Equals("Content-Type", StringComparison.OrdinalIgnoreCase))
                {
                    WriteInteger(block, 0, LiteralBits, StaticTable.ContentType);
                }
                else
                {
                    Write(block, 0);
                    WriteName(block, name);
                }

                WriteText(block, value ?? "", encoding);
            }
        }
    }

    /// <summary>Names are in lower case (RFC 9113, section 8.2).</summary>
    private static void WriteName(PooledBuffer block, string name)
    {
        WriteInteger(block, 0, LengthBits, name.Length);
        Span<byte> target = block.GetSpan(name.Length);
        for (int index = 0; index < name.Length; index++)
        {
            target[index] = (byte)char.ToLowerInvariant(name[index]);
        }

        block.Advance(name.Length);
    }

    private static void WriteText(PooledBuffer block, string text, Encoding encoding)
    {
        int length = encoding.GetByteCount(text);
        WriteInteger(block, 0, LengthBits, length);
        block.Advance(encoding.GetBytes(text, block.GetSpan(length)));
    }

    /// <summary>Writes an integer into the last bits of a byte and those that follow.</summary>
    private static void WriteInteger(PooledBuffer block, byte first, int bits, int value)
    {
        int mask = (1 << bits) - 1;
        if (value < mask)
        {
            Write(block, (byte)(first | value));
            return;
        }

        Span<byte> target = block.GetSpan(IntegerBytesMax);
        int length = 1;
        target[0] = (byte)(first | mask);
        for (value -= mask; value >= 0x80; value >>= 7)
        {
            target[length++] = (byte)((value & 0x7f) | 0x80);
        }

        target[length++] = (byte)value;
        block.Advance(length);
    }

    private static void Write(PooledBuffer block, byte value)
    {
        block.GetSpan(1)[0] = value;
        block.Advance(1);
    }
}
