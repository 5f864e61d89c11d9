using Google.Protobuf;
using Grpc.Core;
using Keelson.Base.Codec;
using Keelson.Etcd.Messages;

namespace Keelson.Etcd;

/// <summary>The unary methods of <see cref="IKeyValueStore"/>.</summary>
internal static class EtcdMethods
{
    public static readonly EtcdMethod<RangeCommand, RangeReply> Range =
        new("KV", "Range", MessageMapping.ToMessage, static message => ReplyReader.ReadRange(message))
        {
            IsRead = true,
        };

    /// <summary>
    /// <see cref="Range"/> for a page, whose memory is reused after the reply was disposed of. A new array for each
    /// page would be a large object, and every few of those start a collection of the whole heap.
    /// </summary>
    public static readonly Method<RangeCommand, RangeReply> Page = new(
        MethodType.Unary,
        Range.Definition.ServiceName,
        Range.Definition.Name,
        Range.Definition.RequestMarshaller,
        new Marshaller<RangeReply>(static (_, _) => throw new NotSupportedException(), ReadPage));

    public static readonly EtcdMethod<PutCommand, PutReply> Put =
        new("KV", "Put", MessageMapping.ToMessage, ReplyReader.ReadPut);

    public static readonly EtcdMethod<DeleteRangeCommand, DeleteRangeReply> DeleteRange =
        new("KV", "DeleteRange", MessageMapping.ToMessage, ReplyReader.ReadDeleteRange);

    public static readonly EtcdMethod<TxnCommand, TxnReply> Txn =
        new("KV", "Txn", MessageMapping.ToMessage, ReplyReader.ReadTxn);

    public static readonly EtcdMethod<CompactionRequest, CompactionResponse> Compact =
        new("KV", "Compact", Same, static message => Parse(CompactionResponse.Parser, message));

    public static readonly EtcdMethod<LeaseGrantRequest, LeaseReply> LeaseGrant =
        new("Lease", "LeaseGrant", Same, static message =>
            MessageMapping.FromMessage(Parse(LeaseGrantResponse.Parser, message)));

    public static readonly EtcdMethod<LeaseRevokeRequest, LeaseRevokeResponse> LeaseRevoke =
        new("Lease", "LeaseRevoke", Same, static message => Parse(LeaseRevokeResponse.Parser, message));

    public static readonly EtcdMethod<LeaseTimeToLiveRequest, LeaseReply> LeaseTimeToLive =
        new("Lease", "LeaseTimeToLive", Same, static message =>
            MessageMapping.FromMessage(Parse(LeaseTimeToLiveResponse.Parser, message)))
        {
            IsRead = true,
        };

    public static readonly EtcdMethod<LeaseLeasesRequest, LeaseListReply> LeaseLeases =
        new("Lease", "LeaseLeases", Same, static message =>
            MessageMapping.FromMessage(Parse(LeaseLeasesResponse.Parser, message)))
        {
            IsRead = true,
        };

    private static RangeReply ReadPage(DeserializationContext context)
    {
        var message = new PooledBuffer();
        context.PayloadAsReadOnlySequence().CopyTo(message.GetSpan(context.PayloadLength));
        message.Advance(context.PayloadLength);
        return ReplyReader.ReadRange(message.WrittenMemory, message.Release);
    }

    private static IMessage Same(IMessage message) => message;

    private static T Parse<T>(MessageParser<T> parser, ReadOnlyMemory<byte> message)
        where T : class, IMessage<T>
    {
        try
        {
            return parser.ParseFrom(message.Span);
        }
        catch (InvalidProtocolBufferException exception)
        {
            throw new FormatException(exception.Message, exception);
        }
    }
}
