using System.Text;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>
/// Checks that the source's changes after a revision are all that the target lacks. A position or <c>--rev</c> only
/// claims that: either side may have been restored or emptied since, and has the same cluster ID afterwards.
/// </summary>
/// <param name="renew">Is called between the keys, because the check may take longer than many leases live.</param>
internal sealed class ResumeCheck(
    IKeyValueStore source, IKeyValueStore target, MirrorKeys keys, MirrorAuthorship authorship, Func<Task> renew)
{
    /// <returns>What contradicts the claim; null if nothing does.</returns>
    public async Task<string?> FindGapAsync(Revision reached, CancellationToken cancellationToken)
    {
        var probe = new RangeCommand(keys.Source) { Revision = reached, CountOnly = true };
        RpcResult<RangeReply> result = await source.RangeAsync(probe, cancellationToken);
        result.Value?.Dispose();
        if (result.Status == EtcdErrors.FutureRevision)
        {
            return $"the source has no revision {reached}";
        }

        // Nothing precedes the first revision. After a compaction the watch fails, and all keys are compared.
        if (reached.Value == 0 || result.Status == EtcdErrors.Compacted)
        {
            return null;
        }

        await foreach ((TxnOperation? change, StoredValue? old) in KeyDifference.FindAsync(
            source, reached, target, keys, cancellationToken))
        {
            await renew();
            // Other clients may write to the target, and keys that have ended with a lease there are written again.
            bool isOwn = change is not (null or TxnOperation.Put { Command.Lease.Value: not 0 })
                && (old is null || await authorship.IsOwnAsync(old, cancellationToken));
            if (isOwn && !await IsStillToComeAsync(change!, reached, cancellationToken))
            {
                return $"the key {Encoding.UTF8.GetString(ChangeBatch.KeyOf(change!).Span)} differs";
            }
        }

        return null;
    }

    /// <summary>A revision that needs several transactions may have been interrupted, and is then repeated.</summary>
    private async Task<bool> IsStillToComeAsync(
        TxnOperation change, Revision reached, CancellationToken cancellationToken)
    {
        var key = KeyBounds.Single(keys.ToSource(ChangeBatch.KeyOf(change)));
        StoredValue? now = await KeyPages.ReadAsync(source, key, default, "source", cancellationToken)
            .FirstOrDefaultAsync(cancellationToken);
        return now is null ? change is TxnOperation.Put : now.ModRevision > reached;
    }
}
