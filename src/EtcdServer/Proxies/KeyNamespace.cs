using Google.Protobuf;
using Keelson.Etcd;

namespace Keelson.EtcdServer.Proxies;

/// <summary>
/// Adds a prefix to the keys of requests and strips it from those of responses (etcd 3.6, client/v3/namespace).
/// </summary>
internal sealed class KeyNamespace(byte[] prefix)
{
    private const string KeyValues = "/etcdserverpb.KV/";
    private const string Lock = "/v3lockpb.Lock/";
    private const string Election = "/v3electionpb.Election/";

    /// <exception cref="InvalidProtocolBufferException">The request is not the call's message.</exception>
    public byte[] Enter(string path, byte[] request) => prefix.Length == 0 ? request : path switch
    {
        KeyValues + "Range" or KeyValues + "RangeStream" => Change(RangeRequest.Parser, request, Enter),
        KeyValues + "Put" => Change(PutRequest.Parser, request, Enter),
        KeyValues + "DeleteRange" => Change(DeleteRangeRequest.Parser, request, Enter),
        KeyValues + "Txn" => Change(TxnRequest.Parser, request, Enter),
        WatchFeed.Path => Change(WatchRequest.Parser, request, watch => Enter(watch.CreateRequest)),
        Lock + "Lock" => Change(LockRequest.Parser, request, each => each.Name = Add(each.Name)),
        Lock + "Unlock" => Change(UnlockRequest.Parser, request, each => each.Key = Add(each.Key)),
        Election + "Campaign" => Change(CampaignRequest.Parser, request, each => each.Name = Add(each.Name)),
        Election + "Leader" or Election + "Observe" =>
            Change(LeaderRequest.Parser, request, each => each.Name = Add(each.Name)),
        Election + "Proclaim" => Change(ProclaimRequest.Parser, request, each => Change(each.Leader, Add)),
        Election + "Resign" => Change(ResignRequest.Parser, request, each => Change(each.Leader, Add)),
        _ => request,
    };

    public byte[] Leave(string path, byte[] response) => prefix.Length == 0 ? response : path switch
    {
        KeyValues + "Range" => Change(RangeResponse.Parser, response, each => Leave(each.Kvs)),
        KeyValues + "RangeStream" =>
            Change(RangeStreamResponse.Parser, response, each => Leave(each.RangeResponse?.Kvs)),
        KeyValues + "Put" => Change(PutResponse.Parser, response, each => Leave([each.PrevKv])),
        KeyValues + "DeleteRange" => Change(DeleteRangeResponse.Parser, response, each => Leave(each.PrevKvs)),
        KeyValues + "Txn" => Change(TxnResponse.Parser, response, Leave),
        WatchFeed.Path => Change(WatchResponse.Parser, response, Leave),
        "/etcdserverpb.Lease/LeaseTimeToLive" => Change(LeaseTimeToLiveResponse.Parser, response, Leave),
        Lock + "Lock" => Change(LockResponse.Parser, response, each => each.Key = Remove(each.Key)),
        Election + "Campaign" => Change(CampaignResponse.Parser, response, each => Change(each.Leader, Remove)),
        Election + "Leader" or Election + "Observe" =>
            Change(LeaderResponse.Parser, response, each => Leave([each.Kv])),
        _ => response,
    };

    private static byte[] Change<T>(MessageParser<T> parser, byte[] bytes, Action<T> change)
        where T : IMessage<T>
    {
        T message = parser.ParseFrom(bytes);
        change(message);
        return message.ToByteArray();
    }

    private static void Change(LeaderKey? leader, Func<ByteString, ByteString> change)
    {
        if (leader is not null)
        {
            (leader.Name, leader.Key) = (change(leader.Name), change(leader.Key));
        }
    }

    private void Enter(RangeRequest range) => (range.Key, range.RangeEnd) = Add(range.Key, range.RangeEnd);

    private void Enter(PutRequest put) => (put.Key, _) = Add(put.Key, ByteString.Empty);

    private void Enter(DeleteRangeRequest range) => (range.Key, range.RangeEnd) = Add(range.Key, range.RangeEnd);

    /// <summary>A watch treats the empty key as the smallest key of all, which is outside the namespace.</summary>
    private void Enter(WatchCreateRequest watch) =>
        (watch.Key, watch.RangeEnd) = Add(watch.Key.IsEmpty ? ByteString.CopyFrom(0) : watch.Key, watch.RangeEnd);

    private void Enter(TxnRequest txn)
    {
        foreach (Compare compare in txn.Compare)
        {
            (compare.Key, compare.RangeEnd) = Add(compare.Key, compare.RangeEnd);
        }

        foreach (RequestOp operation in txn.Success.Concat(txn.Failure))
        {
            switch (operation.RequestCase)
            {
                case RequestOp.RequestOneofCase.RequestRange: Enter(operation.RequestRange); break;
                case RequestOp.RequestOneofCase.RequestPut: Enter(operation.RequestPut); break;
                case RequestOp.RequestOneofCase.RequestDeleteRange: Enter(operation.RequestDeleteRange); break;
                case RequestOp.RequestOneofCase.RequestTxn: Enter(operation.RequestTxn); break;
            }
        }
    }

    private void Leave(TxnResponse txn)
    {
        foreach (ResponseOp operation in txn.Responses)
        {
            Leave(operation.ResponseRange?.Kvs);
            Leave([operation.ResponsePut?.PrevKv]);
            Leave(operation.ResponseDeleteRange?.PrevKvs);
            if (operation.ResponseTxn is { } nested)
            {
                Leave(nested);
            }
        }
    }

    private void Leave(WatchResponse watch) =>
        Leave(watch.Events.SelectMany(static change => new[] { change.Kv, change.PrevKv }));

    private void Leave(LeaseTimeToLiveResponse lease)
    {
        ByteString[] own = [.. lease.Keys.Where(key => key.Span.StartsWith(prefix)).Select(Remove)];
        lease.Keys.Clear();
        lease.Keys.AddRange(own);
    }

    private void Leave(IEnumerable<KeyValue?>? values)
    {
        foreach (KeyValue value in values?.OfType<KeyValue>() ?? [])
        {
            value.Key = Remove(value.Key);
        }
    }

    /// <summary>An empty key stays, so that the member refuses it. "To the end" means the namespace's end.</summary>
    private (ByteString Key, ByteString End) Add(ByteString key, ByteString end) => (
        key.IsEmpty && end.IsEmpty ? key : Add(key),
        end.IsEmpty ? end : end.Span is [0] ? ByteString.CopyFrom(KeyBounds.Prefix(prefix).RangeEnd.Span) : Add(end));

    private ByteString Add(ByteString key) => ByteString.CopyFrom((byte[])[.. prefix, .. key.Span]);

    private ByteString Remove(ByteString key) =>
        key.Span.StartsWith(prefix) ? ByteString.CopyFrom(key.Span[prefix.Length..]) : key;
}
