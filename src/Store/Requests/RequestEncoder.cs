using Keelson.Base.Codec;

namespace Keelson.Store.Requests;

/// <summary>Encodes the types of the embedding API as etcd's request messages.</summary>
internal static class RequestEncoder
{
    public static void Put(ProtoBuffer target, Bytes key, Bytes value, PutOptions? options)
    {
        target.Bytes(1, key.Span);
        target.Bytes(2, value.Span);
        target.Int64(3, options?.Lease.Value ?? 0);
        target.Bool(4, options?.ReturnPrevious ?? false);
    }

    /// <summary>A put as a RequestOp. It is measured first, so that no length is inserted before its value.</summary>
    public static void PutOperation(
        ProtoBuffer target, int field, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, PutOptions? options)
    {
        int bytes = ProtoSize.Bytes(1, key.Length) + ProtoSize.Bytes(2, value.Length);
        if (options is not null)
        {
            bytes += ProtoSize.Int64(3, options.Lease.Value) + ProtoSize.Bool(4, options.ReturnPrevious);
        }

        var writer = new ProtoWriter(target.Message(field, ProtoSize.Message((int)OperationKind.Put, bytes)));
        writer.BeginMessage((int)OperationKind.Put, bytes);
        writer.Bytes(1, key);
        writer.Bytes(2, value);
        if (options is not null)
        {
            writer.Int64(3, options.Lease.Value);
            writer.Bool(4, options.ReturnPrevious);
        }
    }

    public static void Range(ProtoBuffer target, RangeQuery query)
    {
        target.Bytes(1, query.Keys.Start.Span);
        target.Bytes(2, query.Keys.End.Span);
        target.Int64(3, query.Limit);
        target.Int64(4, query.Revision?.Value ?? 0);
        target.Int64(5, (long)(query.IsDescending ? SortOrder.Descend : SortOrder.None));
        target.Bool(8, query.KeysOnly);
        target.Bool(9, query.CountOnly);
    }

    public static void DeleteRange(ProtoBuffer target, KeyRange keys) =>
        Keys(target, keys.Start.Span, keys.End.Span);

    /// <summary>The keys of a range, a deletion or a compare, which have the same fields for them.</summary>
    public static void Keys(ProtoBuffer target, ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd)
    {
        target.Bytes(1, key);
        target.Bytes(2, rangeEnd);
    }

    public static void LeaseGrant(ProtoBuffer target, long id, long ttlSeconds)
    {
        target.Int64(1, ttlSeconds);
        target.Int64(2, id);
    }

    public static void LeaseId(ProtoBuffer target, long id) => target.Int64(1, id);

    public static void Compaction(ProtoBuffer target, long revision, bool physical)
    {
        target.Int64(1, revision);
        target.Bool(2, physical);
    }

    public static void Alarm(ProtoBuffer target, AlarmRequest request)
    {
        target.UInt64(1, (ulong)request.Action);
        target.UInt64(2, request.Member);
        target.UInt64(3, (ulong)request.Alarm);
    }
}
