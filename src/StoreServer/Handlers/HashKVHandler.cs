using System.Diagnostics;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>The hash of the history through a revision, byte for byte as etcd computes it.</summary>
/// <remarks>
/// After a compaction, etcd answers for its revision with a hash that it took while it compacted, and so as it did
/// before (mvcc/hash.go: HashByRev). Compactions read nothing here, so the handler remembers its own recent answers.
/// </remarks>
internal sealed class HashKVHandler(ServedStore store, ReadGates gates)
{
    private const int RememberedMax = 64;

    private readonly Lock _lock = new();
    private readonly List<HistoryHash> _recent = [];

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

            hash = Remember(hash, isNamed: request.Revision > 0);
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

    /// <summary>Returns the hash from before the compaction if that was at the hashed revision.</summary>
    /// <param name="isNamed">False for a request for the newest revision, which etcd always computes.</param>
    private HistoryHash Remember(HistoryHash hash, bool isNamed)
    {
        lock (_lock)
        {
            HistoryHash? earlier = _recent.Find(each => each.HashRevision == hash.HashRevision);
            if (hash.HashRevision == hash.CompactRevision)
            {
                return isNamed ? earlier ?? hash : hash;
            }

            _recent.RemoveAll(each => each.HashRevision == hash.HashRevision);
            _recent.Add(hash);
            if (_recent.Count > RememberedMax)
            {
                _recent.RemoveAt(0);
            }

            return hash;
        }
    }
}
