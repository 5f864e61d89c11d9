using System.Buffers.Binary;
using System.Text;

namespace Keelson.Objects.Protobuf;

/// <summary>
/// Writes fields as Go's generated code does: a field that is no pointer is always written, even if it is zero or empty
/// (proto2). As in <see cref="ProtoBuffer"/>, the field number comes first.
/// </summary>
internal static class ProtoFields
{
    /// <summary>UTF-8 needs at most so many bytes for a UTF-16 unit.</summary>
    private const int UnitBytesMax = 3;

    public static void Text(this ProtoBuffer output, int field, string value)
    {
        int bytesMax = UnitBytesMax * value.Length;
        if (bytesMax > sbyte.MaxValue)
        {
            Encoding.UTF8.GetBytes(value, output.Message(field, Encoding.UTF8.GetByteCount(value)));
            return;
        }

        // The length fits in one byte, so encode the text first and fill in its length afterwards.
        Span<byte> span = output.GetSpan(ProtoSize.VarintBytesMax + 1 + bytesMax);
        var writer = new ProtoWriter(span);
        writer.Tag(field, WireType.Length);
        int length = Encoding.UTF8.GetBytes(value, span[(writer.Position + 1)..]);
        span[writer.Position] = (byte)length;
        output.Advance(writer.Position + 1 + length);
    }

    public static void Fixed64(this ProtoBuffer output, int field, double value)
    {
        var writer = new ProtoWriter(output.GetSpan(ProtoSize.VarintBytesMax + sizeof(double)));
        writer.Tag(field, WireType.Fixed64);
        output.Advance(writer.Position);
        BinaryPrimitives.WriteDoubleLittleEndian(output.GetSpan(sizeof(double)), value);
        output.Advance(sizeof(double));
    }
}
