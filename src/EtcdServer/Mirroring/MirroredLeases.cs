using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>
/// Gives the target the source's leases, with the same ids, so that clients go on renewing them after they have moved.
/// Until then the mirror renews what is renewed at the source.
/// </summary>
internal sealed class MirroredLeases(IKeyValueStore source, IKeyValueStore target, MirrorOptions options)
{
    private readonly TimeProvider _time = options.Time;
    private readonly HashSet<LeaseId> _known = [];
    private readonly PriorityQueue<LeaseId, DateTimeOffset> _checks = new();

    /// <summary>Grants the leases that the changes need.</summary>
    public async ValueTask GrantAsync(IEnumerable<TxnOperation> changes, CancellationToken cancellationToken)
    {
        foreach (TxnOperation change in changes)
        {
            if (change is TxnOperation.Put { Command.Lease: { Value: not 0 } lease } && !_known.Contains(lease))
            {
                LeaseReply original = await TimeToLiveAsync("source", source, lease, cancellationToken);
                await GrantAsync(original, cancellationToken);
            }
        }
    }

    /// <summary>
    /// Grants all leases of the source that the target does not have. Returns the keys that these had, because the
    /// target may have lost them: a lease ends there while the mirror is interrupted.
    /// </summary>
    public async ValueTask<IReadOnlyList<ReadOnlyMemory<byte>>> GrantAllAsync(CancellationToken cancellationToken)
    {
        RpcResult<LeaseListReply> listed = await source.LeaseLeasesAsync(cancellationToken);
        if (listed.Status.Code == StatusCode.PermissionDenied)
        {
            // A user who may not see every key gets no list. The leases of the keys are granted with them.
            return [];
        }

        LeaseListReply all = Require("source", listed);
        List<ReadOnlyMemory<byte>> keys = [];
        foreach (LeaseId lease in all.Leases.Where(lease => !_known.Contains(lease)))
        {
            LeaseReply original = await TimeToLiveAsync("source", source, lease, cancellationToken);
            if (original.TtlSeconds > 0 && IsWanted(original))
            {
                keys.AddRange(await GrantAsync(original, cancellationToken));
            }
        }

        return keys;
    }

    /// <summary>Renews the leases that are due. Returns the keys of those that had ended at the target.</summary>
    public async ValueTask<IReadOnlyList<ReadOnlyMemory<byte>>> RenewAsync(CancellationToken cancellationToken)
    {
        List<ReadOnlyMemory<byte>> lost = [];
        while (_checks.TryPeek(out LeaseId lease, out DateTimeOffset due) && due <= _time.GetUtcNow())
        {
            _checks.Dequeue();
            _known.Remove(lease);
            LeaseReply original = await TimeToLiveAsync("source", source, lease, cancellationToken);
            if (original.TtlSeconds <= 0)
            {
                continue;
            }

            LeaseReply copy = await TimeToLiveAsync("target", target, lease, cancellationToken);
            if (copy.TtlSeconds <= 0)
            {
                lost.AddRange(await GrantAsync(original, cancellationToken));
                continue;
            }

            bool isRenewed = LeaseTimes.IsRenewed(original.TtlSeconds, copy.TtlSeconds);
            LeaseReply renewed = isRenewed
                ? Require("target", await target.LeaseKeepAliveAsync(lease, cancellationToken))
                : copy;
            Remember(lease, renewed.TtlSeconds);
        }

        return lost;
    }

    /// <summary>Returns the keys of a lease that the target did not have.</summary>
    private async ValueTask<IReadOnlyList<ReadOnlyMemory<byte>>> GrantAsync(
        LeaseReply original, CancellationToken cancellationToken)
    {
        LeaseId lease = original.Lease;
        long seconds = LeaseTimes.ToGrant(original.GrantedTtlSeconds, original.TtlSeconds);
        RpcResult<LeaseReply> granted = await target.LeaseGrantAsync(lease, seconds, cancellationToken);
        bool wasThere = granted.Status == EtcdErrors.LeaseExists;
        LeaseReply copy = wasThere
            ? await TimeToLiveAsync("target", target, lease, cancellationToken)
            : Require("target", granted);
        Remember(lease, copy.TtlSeconds);
        return wasThere ? [] : original.Keys;
    }

    /// <summary>A mirror of some keys leaves out the leases of others.</summary>
    private bool IsWanted(LeaseReply lease) => options.Keys.Prefix.IsEmpty
        || lease.Keys.Any(key => key.Span.StartsWith(options.Keys.Prefix.Span));

    private void Remember(LeaseId lease, long remainingSeconds)
    {
        if (_known.Add(lease))
        {
            _checks.Enqueue(lease, _time.GetUtcNow() + LeaseTimes.UntilNextCheck(remainingSeconds));
        }
    }

    private static async ValueTask<LeaseReply> TimeToLiveAsync(
        string name, IKeyValueStore store, LeaseId lease, CancellationToken cancellationToken) =>
        Require(name, await store.LeaseTimeToLiveAsync(lease, withKeys: true, cancellationToken));

    private static T Require<T>(string name, RpcResult<T> result)
        where T : class => result.Value ?? throw MirrorException.Of(name, result.Status);
}
