using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Requests;

namespace Keelson.Store.Mvcc;

/// <summary>Applies DeleteRange requests: a tombstone for every key of an interval, all in one revision.</summary>
internal sealed class DeleteRangeApplier(
    WorkingState state, LeaseTable leases, LargeDeletions large, LateReads late)
{
    public const int PreviousField = 3;

    private const int DeletedField = 2;

    private byte[] _key = new byte[256];

    /// <summary>Writes deleted (2) and, when asked for, prev_kvs (3) of DeleteRangeResponse.</summary>
    public void Apply(scoped in DeleteRangeRequest request, ProtoBuffer? response)
    {
        state.Operations.Range(request.PreviousKeyValues ? 1 : 0);
        state.Operations.Delete();
        ProtoBuffer? previous = request.PreviousKeyValues ? response : null;
        if (previous is { IsOverflown: false } && late.TryPostpone(request, previous))
        {
            previous = null;
        }

        long deleted = request.RangeEnd.IsEmpty
            ? DeleteOne(request.Key, previous)
            : DeleteInterval(request, previous);
        response?.Int64(DeletedField, deleted);
    }

    /// <inheritdoc cref="LargeDeletions.Prepare"/>
    public void Prepare(scoped in DeleteRangeRequest request)
    {
        if (!request.RangeEnd.IsEmpty)
        {
            large.Prepare(request.Interval);
        }
    }

    /// <summary>Deletes a key and detaches it from its lease, if any. Returns 1 if the key existed.</summary>
    public long DeleteOne(ReadOnlySpan<byte> key, ProtoBuffer? previous)
    {
        if (!state.TryFindNewest(key, records: false, out VersionEntry entry))
        {
            return 0;
        }

        WritePrevious(entry, key.Length, previous);
        state.RecordFound(key, VersionEntry.DeletedBy(state.NextChange()), default);
        leases.Move(key, entry.Lease, default);
        return 1;
    }

    private long DeleteInterval(scoped in DeleteRangeRequest request, ProtoBuffer? previous)
    {
        if (request.Interval.IsEmpty)
        {
            return 0;
        }

        KeyInterval interval = request.Interval;
        if (previous is null && large.TryDelete(interval, out long many))
        {
            return many;
        }

        state.WriteTombstones(interval);
        // The tree stays as it is while its keys are walked, and gets all tombstones afterwards.
        int deleted = 0;
        ChangeRevision first = default;
        state.Versions.Begin(state.View, interval, state.CurrentRevision);
        while (state.Versions.MoveNext(interval, out VersionEntry entry))
        {
            ChangeRevision change = state.NextChange();
            if (deleted == 0)
            {
                first = change;
            }

            Delete(entry, change, previous);
            deleted++;
        }

        if (deleted > 0)
        {
            Invariant.Require(state.InsertTombstones(interval, first) == deleted);
        }

        return deleted;
    }

    /// <summary>Records the deletion of the walk's current key everywhere except in the tree of keys.</summary>
    private void Delete(VersionEntry entry, ChangeRevision change, ProtoBuffer? previous)
    {
        WritePrevious(entry, state.Versions.KeyLength, previous);
        state.Versions.CopyKey(state.AppendTombstone(change, state.Versions.KeyLength));
        if (entry.Lease != default)
        {
            leases.Move(CopyKey(), entry.Lease, default);
        }
    }

    private Span<byte> CopyKey()
    {
        int length = state.Versions.KeyLength;
        if (_key.Length < length)
        {
            _key = new byte[length];
        }

        Span<byte> key = _key.AsSpan(0, length);
        state.Versions.CopyKey(key);
        return key;
    }

    /// <summary>Once the response has been dropped, the values are not even read.</summary>
    private void WritePrevious(VersionEntry entry, int keyLength, ProtoBuffer? previous)
    {
        if (previous is { IsOverflown: false })
        {
            ValueReference.WriteStored(previous, PreviousField, state.History, entry, keyLength);
        }
    }
}
