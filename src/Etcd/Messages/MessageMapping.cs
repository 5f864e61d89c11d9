using System.Diagnostics;
using Google.Protobuf;
using Keelson.Base.Codec;
using Keelson.Base.Identity;

namespace Keelson.Etcd.Messages;

/// <summary>
/// Converts between the types of <see cref="IKeyValueStore"/> and the protobuf message classes, without copying keys
/// and values.
/// </summary>
internal static class MessageMapping
{
    /// <summary>Keelson's own field of a RangeRequest. Other servers skip it as unknown.</summary>
    private const int BytesMaxField = 10_001;

    public static RangeRequest ToMessage(RangeCommand query)
    {
        RangeRequest message = ToEtcdMessage(query);
        if (query.BytesMax > 0)
        {
            Span<byte> field = stackalloc byte[2 * ProtoSize.VarintBytesMax];
            var writer = new ProtoWriter(field);
            writer.Int64(BytesMaxField, query.BytesMax);
            message.MergeFrom(field[..writer.Position]);
        }

        return message;
    }

    private static RangeRequest ToEtcdMessage(RangeCommand query) => new()
    {
        Key = Wrap(query.Keys.Key),
        RangeEnd = Wrap(query.Keys.RangeEnd),
        Limit = query.Limit,
        Revision = query.Revision.Value,
        Serializable = query.Serializable,
        KeysOnly = query.KeysOnly,
        CountOnly = query.CountOnly,
        SortOrder = query.SortOrder,
        SortTarget = query.SortTarget,
        MaxCreateRevision = query.CreateRevisionMax.Value,
    };

    public static PutRequest ToMessage(PutCommand command) => new()
    {
        Key = Wrap(command.Key),
        Value = Wrap(command.Value),
        Lease = command.Lease.Value,
        PrevKv = command.ReturnPrevious,
    };

    public static DeleteRangeRequest ToMessage(DeleteRangeCommand command) => new()
    {
        Key = Wrap(command.Keys.Key),
        RangeEnd = Wrap(command.Keys.RangeEnd),
        PrevKv = command.ReturnPrevious,
    };

    public static TxnRequest ToMessage(TxnCommand command)
    {
        var message = new TxnRequest();
        message.Compare.AddRange(command.Compares.Select(ToMessage));
        message.Success.AddRange(command.Success.Select(ToMessage));
        message.Failure.AddRange(command.Failure.Select(ToMessage));
        return message;
    }

    public static WatchRequest ToMessage(WatchCommand query) => new()
    {
        CreateRequest = new WatchCreateRequest
        {
            Key = Wrap(query.Keys.Key),
            RangeEnd = Wrap(query.Keys.RangeEnd),
            StartRevision = query.Start.Value,
            PrevKv = query.ReturnPrevious,
            ProgressNotify = query.ProgressNotify,
        },
    };

    public static ResponseHeader ToMessage(AnswerHeader header) => new()
    {
        ClusterId = header.Cluster.Value,
        MemberId = header.Member.Value,
        Revision = header.Revision.Value,
        RaftTerm = (ulong)header.Term.Value,
    };

    /// <summary>Copies the key and the value, so that the message outlives the reply.</summary>
    public static KeyValue ToMessage(StoredValue value) => new()
    {
        Key = ByteString.CopyFrom(value.Key.Span),
        Value = ByteString.CopyFrom(value.Value.Span),
        CreateRevision = value.CreateRevision.Value,
        ModRevision = value.ModRevision.Value,
        Version = value.Version,
        Lease = value.Lease.Value,
    };

    public static AnswerHeader FromMessage(ResponseHeader? header) => header is null
        ? default
        : new AnswerHeader(
            new ClusterId(header.ClusterId),
            new MemberId(header.MemberId),
            new Revision(header.Revision),
            new Term(unchecked((long)header.RaftTerm)));

    public static LeaseReply FromMessage(LeaseGrantResponse response) =>
        new(FromMessage(response.Header), new LeaseId(response.ID), response.TTL);

    public static LeaseReply FromMessage(LeaseKeepAliveResponse response) =>
        new(FromMessage(response.Header), new LeaseId(response.ID), response.TTL);

    public static LeaseReply FromMessage(LeaseTimeToLiveResponse response) =>
        new(FromMessage(response.Header), new LeaseId(response.ID), response.TTL)
        {
            GrantedTtlSeconds = response.GrantedTTL,
            Keys = [.. response.Keys.Select(static key => key.Memory)],
        };

    public static LeaseListReply FromMessage(LeaseLeasesResponse response) =>
        new(FromMessage(response.Header), [.. response.Leases.Select(static lease => new LeaseId(lease.ID))]);

    private static RequestOp ToMessage(TxnOperation operation) => operation switch
    {
        TxnOperation.Range range => new RequestOp { RequestRange = ToMessage(range.Query) },
        TxnOperation.Put put => new RequestOp { RequestPut = ToMessage(put.Command) },
        TxnOperation.DeleteRange delete => new RequestOp { RequestDeleteRange = ToMessage(delete.Command) },
        TxnOperation.Txn txn => new RequestOp { RequestTxn = ToMessage(txn.Command) },
        _ => throw new UnreachableException(),
    };

    private static Compare ToMessage(TxnCompare compare)
    {
        var message = new Compare
        {
            Key = Wrap(compare.Keys.Key),
            RangeEnd = Wrap(compare.Keys.RangeEnd),
            Target = compare.Target,
            Result = compare.Relation,
        };
        switch (compare.Target)
        {
            case Compare.Types.CompareTarget.Version:
                message.Version = compare.Number;
                break;
            case Compare.Types.CompareTarget.Create:
                message.CreateRevision = compare.Number;
                break;
            case Compare.Types.CompareTarget.Mod:
                message.ModRevision = compare.Number;
                break;
            case Compare.Types.CompareTarget.Lease:
                message.Lease = compare.Number;
                break;
            case Compare.Types.CompareTarget.Value:
                message.Value = Wrap(compare.Value);
                break;
            default:
                throw new UnreachableException();
        }

        return message;
    }

    private static ByteString Wrap(ReadOnlyMemory<byte> bytes) => UnsafeByteOperations.UnsafeWrap(bytes);
}
