using System.Buffers;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Google.Protobuf;
using Keelson.Etcd;

namespace Keelson.Bench.Consensus;

/// <summary>The replicated state: the last value of each key. It takes no snapshots, to avoid their cost.</summary>
internal sealed class LastValues : IStateMachine
{
    private readonly Dictionary<ByteString, ByteString> _values = [];

    ISnapshot? ISnapshotManager.Snapshot => null;

    public ValueTask ReclaimGarbageAsync(long watermark, CancellationToken token) => ValueTask.CompletedTask;

    public ValueTask<long> ApplyAsync(LogEntry entry, CancellationToken token)
    {
        // A new leader begins with an empty entry.
        if (!entry.IsConfiguration && entry.TryGetPayload(out ReadOnlySequence<byte> payload) && !payload.IsEmpty)
        {
            PutRequest put = PutRequest.Parser.ParseFrom(payload);
            _values[put.Key] = put.Value;
        }

        return ValueTask.FromResult(entry.Index);
    }
}
