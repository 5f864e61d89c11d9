using Keelson.Base.Codec;

namespace Keelson.Etcd.Messages;

/// <summary>
/// Encodes the responses of frequent calls without message objects. Each method appends one or more fields, in the
/// order of the calls. Key-value pairs are stored in encoded form and copied as they are.
/// </summary>
internal static class ResponseWriter
{
    private const int RangeKeyValues = 2;
    private const int RangeMore = 3;
    private const int RangeCount = 4;
    private const int PutPrevious = 2;
    private const int DeleteDeleted = 2;
    private const int DeletePrevious = 3;
    private const int TxnSucceeded = 2;
    private const int TxnResponses = 3;
    private const int KeepAliveId = 2;
    private const int KeepAliveTtl = 3;
    private const int SmallBytesMax = 2 * (1 + ProtoSize.VarintBytesMax);

    /// <summary>Writes the header, which is the first field of every response.</summary>
    public static void Header(IBufferWriter<byte> response, in AnswerHeader header)
    {
        var writer = new ProtoWriter(response.GetSpan(AnswerHeader.FieldBytesMax));
        header.WriteField(ref writer);
        response.Advance(writer.Position);
    }

    /// <summary>Writes a key-value pair of a RangeResponse: an encoded mvccpb.KeyValue.</summary>
    public static void RangeKeyValue(IBufferWriter<byte> response, ReadOnlySpan<byte> keyValue) =>
        Message(response, RangeKeyValues, keyValue);

    /// <summary>Writes the fields of a RangeResponse that follow the key-value pairs.</summary>
    public static void RangeEnd(IBufferWriter<byte> response, bool more, long count)
    {
        var writer = new ProtoWriter(response.GetSpan(SmallBytesMax));
        writer.Bool(RangeMore, more);
        writer.Int64(RangeCount, count);
        response.Advance(writer.Position);
    }

    public static void PutPreviousKeyValue(IBufferWriter<byte> response, ReadOnlySpan<byte> keyValue) =>
        Message(response, PutPrevious, keyValue);

    public static void DeletedCount(IBufferWriter<byte> response, long deleted)
    {
        var writer = new ProtoWriter(response.GetSpan(SmallBytesMax));
        writer.Int64(DeleteDeleted, deleted);
        response.Advance(writer.Position);
    }

    public static void DeletedKeyValue(IBufferWriter<byte> response, ReadOnlySpan<byte> keyValue) =>
        Message(response, DeletePrevious, keyValue);

    public static void TxnOutcome(IBufferWriter<byte> response, bool succeeded)
    {
        var writer = new ProtoWriter(response.GetSpan(SmallBytesMax));
        writer.Bool(TxnSucceeded, succeeded);
        response.Advance(writer.Position);
    }

    /// <summary>Writes the response of an operation in a transaction: an encoded etcdserverpb.ResponseOp.</summary>
    public static void TxnResponse(IBufferWriter<byte> response, ReadOnlySpan<byte> responseOp) =>
        Message(response, TxnResponses, responseOp);

    /// <summary>Writes a complete LeaseKeepAliveResponse. A TTL of 0 means that the lease does not exist.</summary>
    public static void LeaseKeepAlive(
        IBufferWriter<byte> response, in AnswerHeader header, long leaseId, long ttlSeconds)
    {
        Header(response, header);
        var writer = new ProtoWriter(response.GetSpan(SmallBytesMax));
        writer.Int64(KeepAliveId, leaseId);
        writer.Int64(KeepAliveTtl, ttlSeconds);
        response.Advance(writer.Position);
    }

    /// <summary>Writes a field that contains bytes. An empty field is written too.</summary>
    private static void Message(IBufferWriter<byte> response, int field, ReadOnlySpan<byte> bytes)
    {
        int size = ProtoSize.Message(field, bytes.Length);
        var writer = new ProtoWriter(response.GetSpan(size));
        writer.BeginMessage(field, bytes.Length);
        writer.Raw(bytes);
        response.Advance(size);
    }
}
