using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.EtcdServer.Proxies;

/// <summary>
/// Keeps serializable reads from going back in time when they reach a member that lags: such a read is made again as a
/// linearizable one. Any thread.
/// </summary>
internal sealed class MonotonicReads
{
    private const string KeyValues = "/etcdserverpb.KV/";

    private long _seen;

    public async ValueTask<RpcResult<byte[]>> CallAsync(
        string path, byte[] request, Func<byte[], ValueTask<RpcResult<byte[]>>> send)
    {
        long seen = Volatile.Read(ref _seen);
        RpcResult<byte[]> response = await send(request);
        if (!response.IsOK || !path.StartsWith(KeyValues, StringComparison.Ordinal))
        {
            return response;
        }

        if (RevisionOf(response.Value) < seen && ToLinearizable(path, request) is { } again)
        {
            response = await send(again);
        }

        long revision = response.IsOK ? RevisionOf(response.Value) : 0;
        while (revision > seen)
        {
            seen = Interlocked.CompareExchange(ref _seen, revision, seen);
        }

        return response;
    }

    /// <summary>
    /// Every response begins with its header, so it can be parsed as a CompactionResponse, which has nothing else.
    /// </summary>
    private static long RevisionOf(byte[] response) =>
        CompactionResponse.Parser.WithDiscardUnknownFields(true).ParseFrom(response).Header?.Revision ?? 0;

    /// <summary>Null for a request that may write, which must not be repeated.</summary>
    private static byte[]? ToLinearizable(string path, byte[] request)
    {
        if (path == KeyValues + "Range")
        {
            RangeRequest range = RangeRequest.Parser.ParseFrom(request);
            range.Serializable = false;
            return range.ToByteArray();
        }

        TxnRequest? txn = path == KeyValues + "Txn" ? TxnRequest.Parser.ParseFrom(request) : null;
        if (txn is null || txn.Success.Concat(txn.Failure).Any(static operation => operation.RequestRange is null))
        {
            return null;
        }

        foreach (RequestOp operation in txn.Success.Concat(txn.Failure))
        {
            operation.RequestRange.Serializable = false;
        }

        return txn.ToByteArray();
    }
}
