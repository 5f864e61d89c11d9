using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>
/// The bytes of deleted changes that an external store still holds. etcd counts every revision against its quota until
/// a compaction (its maintenance guide, "Space quota"), and anybody may compact, so the store is asked.
/// </summary>
internal sealed class UncompactedChanges(IKeyValueStore store, ChangeLedger ledger)
{
    private const int MarksMax = 256;

    /// <summary>Values of <see cref="ChangeLedger.Deleted"/> that wait for a compaction, the oldest first.</summary>
    private readonly List<(Revision Revision, long Bytes)> _marks = [];

    private long _compactedBytes;

    public long Bytes => ledger.DeletedBytes - Volatile.Read(ref _compactedBytes);

    public async Task<RpcStatus> UpdateAsync(CancellationToken stop)
    {
        (Revision Revision, long Bytes) deleted = ledger.Deleted;
        if (deleted.Bytes > (_marks.Count > 0 ? _marks[^1].Bytes : _compactedBytes))
        {
            if (_marks.Count == MarksMax)
            {
                _marks.RemoveAt(MarksMax - 1);
            }

            _marks.Add(deleted);
        }

        while (_marks is [var (revision, bytes), ..])
        {
            // The deleted values are gone once the revision before their deletion cannot be read.
            var probe = new RangeCommand(KeyBounds.Single(ChangeKey.Ages))
            {
                CountOnly = true,
                Revision = new Revision(revision.Value - 1),
            };
            RpcResult<RangeReply> read = await store.RangeAsync(probe, stop);
            read.Value?.Dispose();
            if (read.Status != EtcdErrors.Compacted)
            {
                return read.Status;
            }

            Volatile.Write(ref _compactedBytes, bytes);
            _marks.RemoveAt(0);
        }

        return RpcStatus.OK;
    }
}
