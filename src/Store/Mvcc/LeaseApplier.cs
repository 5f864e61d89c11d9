using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Requests;

namespace Keelson.Store.Mvcc;

/// <summary>Applies LeaseGrant, LeaseRevoke and LeaseKeepAlive, and expires leases.</summary>
internal sealed class LeaseApplier(
    WorkingState state, LeaseTable leases, DeleteRangeApplier deletes, LargeDeletions large)
{
    /// <summary>
    /// A batch that has deleted this many keys expires no further lease, so that it stays short. The next batch
    /// continues.
    /// </summary>
    public const int ExpiredKeysPerBatchMax = 10_000;

    private const int IdField = 2;
    private const int TtlField = 3;

    private long _expired;

    /// <summary>The number of leases that expired since the start; any thread.</summary>
    public long Expired => Volatile.Read(ref _expired);

    /// <summary>Writes ID (2) and TTL (3) of LeaseGrantResponse.</summary>
    public StoreError Grant(LeaseRequest request, ProtoBuffer? response)
    {
        var id = new LeaseId(request.Id);
        if (leases.Exists(id))
        {
            return StoreError.LeaseExists;
        }

        leases.Grant(id, request.TtlSeconds);
        response?.Int64(IdField, request.Id);
        response?.Int64(TtlField, request.TtlSeconds);
        return StoreError.None;
    }

    /// <summary>
    /// Writes ID (2) and TTL (3) of LeaseKeepAliveResponse; an unknown lease has TTL 0, which is no error.
    /// </summary>
    public StoreError KeepAlive(LeaseRequest request, ProtoBuffer? response)
    {
        var id = new LeaseId(request.Id);
        response?.Int64(IdField, request.Id);
        if (leases.TryGet(id, out LeaseEntry lease))
        {
            leases.Renew(id, lease);
            response?.Int64(TtlField, lease.TtlSeconds);
        }

        return StoreError.None;
    }

    public StoreError Revoke(LeaseRequest request)
    {
        var id = new LeaseId(request.Id);
        if (!leases.TryGet(id, out LeaseEntry lease))
        {
            return StoreError.LeaseNotFound;
        }

        End(id, lease);
        return StoreError.None;
    }

    /// <summary>Expires the leases that are due, in order of deadline, each in a revision of its own.</summary>
    public void Expire()
    {
        long deletedKeys = 0;
        while (deletedKeys < ExpiredKeysPerBatchMax && !state.HasReachedEnd && leases.TryGetDue(out LeaseId id))
        {
            bool found = leases.TryGet(id, out LeaseEntry lease);
            Invariant.Require(found);
            state.BeginRequest();
            deletedKeys += End(id, lease);
            state.EndRequest();
            Volatile.Write(ref _expired, _expired + 1);
        }
    }

    /// <summary>Deletes the keys of a lease in key order, and then the lease. Returns the number of keys.</summary>
    private long End(LeaseId id, LeaseEntry lease)
    {
        long deleted = large.TryDelete(id, out long many) ? many : DeleteEach(id);
        state.Operations.Delete((int)deleted);
        leases.Remove(id, lease);
        return deleted;
    }

    private long DeleteEach(LeaseId id)
    {
        long deleted = 0;
        for (int length = leases.SeekFirstKey(id); length >= 0; length = leases.SeekFirstKey(id))
        {
            byte[] attachment = BytePool.Rent(LeaseEntry.IdBytes + length);
            Span<byte> bytes = attachment.AsSpan(0, LeaseEntry.IdBytes + length);
            state.Cursor.CopyKey(bytes);
            // Deleting a key detaches it from the lease, so the next seek finds the next key.
            long one = deletes.DeleteOne(bytes[LeaseEntry.IdBytes..], previous: null);
            Invariant.Require(one == 1);
            deleted++;
            BytePool.Return(attachment);
        }

        return deleted;
    }
}
