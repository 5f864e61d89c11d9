using Keelson.Base.Codec;

namespace Keelson.Etcd.Messages;

/// <summary>
/// Encodes parts of frequent responses without message objects. Each method appends its fields.
/// </summary>
internal static class ResponseWriter
{
    private const int RangeMore = 3;
    private const int RangeCount = 4;
    private const int SmallBytesMax = 2 * (1 + ProtoSize.VarintBytesMax);

    /// <summary>Writes the header, which is the first field of every response.</summary>
    public static void Header(IBufferWriter<byte> response, in AnswerHeader header)
    {
        var writer = new ProtoWriter(response.GetSpan(AnswerHeader.FieldBytesMax));
        header.WriteField(ref writer);
        response.Advance(writer.Position);
    }

    /// <summary>Writes the fields of a RangeResponse that follow the key-value pairs.</summary>
    public static void RangeEnd(IBufferWriter<byte> response, bool more, long count)
    {
        var writer = new ProtoWriter(response.GetSpan(SmallBytesMax));
        writer.Bool(RangeMore, more);
        writer.Int64(RangeCount, count);
        response.Advance(writer.Position);
    }
}
