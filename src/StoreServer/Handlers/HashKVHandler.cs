using System.Diagnostics;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>The hash of the revision history through a revision, byte for byte as etcd computes it.</summary>
/// <remarks>
/// After a compaction, etcd answers for its revision with a hash that it took while it compacted, and so as it did
/// before (mvcc/hash.go: HashByRev). Compactions read nothing here, so members remember their recent answers.
/// </remarks>
internal sealed class HashKVHandler(ServedStore store, ReadGates gates)
{
    public async ValueTask<RpcResult<HashKVResponse>> RespondAsync(RpcCall call, HashKVRequest request)
    {
        using IDisposable? turn = await gates.EnterWholeAsync(call.CancellationToken);
        if (turn is null)
        {
            return EtcdErrors.TooManyRequests;
        }

        long started = Stopwatch.GetTimestamp();
        try
        {
            (StoreError error, HistoryHash? hash) = await store.Engine.Snapshots.HashAsync(request.Revision);
            store.Metrics.HashRevisionSeconds.Record(Stopwatch.GetElapsedTime(started).TotalSeconds);
            if (hash is null)
            {
                return ErrorStatus.Of(error);
            }

            HistoryComparison history = store.Cluster.History;
            if (hash.HashRevision != hash.CompactRevision)
            {
                history.Recent.Add(hash);
            }
            else if (request.Revision > 0)
            {
                // A request for the newest revision is always computed, as in etcd.
                hash = await history.RecallAsync(hash.HashRevision, call.CancellationToken) ?? hash;
            }

            return new HashKVResponse
            {
                Header = store.MessageHeader(),
                Hash = hash.Hash,
                CompactRevision = hash.CompactRevision.Value,
                HashRevision = hash.HashRevision.Value,
            };
        }
        catch (StoreException exception)
        {
            return ErrorStatus.Of(exception.Error);
        }
    }
}
