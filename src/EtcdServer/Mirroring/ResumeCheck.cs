using System.Text;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>
/// Checks that the source's changes after a revision are all that the target lacks. A position or <c>--rev</c> only
/// claims that: either side may have been restored or emptied since, and has the same cluster ID afterwards.
/// </summary>
/// <param name="authorship">Excuses the values of the target's other clients; null if nothing may differ.</param>
/// <param name="renew">Is called between the keys, because the check may take longer than many leases live.</param>
internal sealed class ResumeCheck(
    IKeyValueStore source, IKeyValueStore target, MirrorKeys keys, MirrorAuthorship? authorship, Func<Task> renew)
{
    /// <summary>
    /// A restore raises the revision by more than this and compacts: Keelson's always, and etcd's with the flags that
    /// its guide to disaster recovery recommends. Keys that the source then lacks were lost, and not deleted.
    /// </summary>
    private const long JumpMin = 10_000_000;

    /// <returns>What contradicts the claim; null if nothing does.</returns>
    public async Task<string?> FindGapAsync(Revision reached, CancellationToken cancellationToken)
    {
        // To a server, 0 means the current revision.
        reached = new Revision(Math.Max(reached.Value, 1));
        Revision now = (await ReadRevisionAsync(default, cancellationToken)).GetValueOrDefault();
        if (now < reached)
        {
            return $"the source has no revision {reached}";
        }

        Revision compared = await ReadRevisionAsync(reached, cancellationToken) is null ? now : reached;
        await foreach (KeyComparison key in KeyDifference.FindAsync(source, compared, target, keys, cancellationToken))
        {
            await renew();
            // Keys with a lease end at each side by themselves.
            if (key.Change is not null && (key.Wanted ?? key.Old)!.Lease == default && !await IsExplainedAsync(key))
            {
                return $"the key {Encoding.UTF8.GetString(ChangeBatch.KeyOf(key.Change).Span)} differs";
            }
        }

        return null;

        async ValueTask<bool> IsExplainedAsync(KeyComparison key)
        {
            // A revision that needs several transactions may have been interrupted, and is then repeated.
            StoredValue? latest = compared != reached ? key.Wanted : await ReadAsync(key.Change!, cancellationToken);
            bool isDeleted = compared == reached ? key.Wanted is not null : now.Value - reached.Value < JumpMin;
            return (latest is null ? isDeleted : latest.ModRevision > reached)
                || (key.Old is { } old && authorship is not null
                    && !await authorship.IsOwnAsync(old, cancellationToken));
        }
    }

    /// <returns>The source's current revision; null if it has compacted <paramref name="readable"/>.</returns>
    private async Task<Revision?> ReadRevisionAsync(Revision readable, CancellationToken cancellationToken)
    {
        var count = new RangeCommand(keys.Source) { Revision = readable, CountOnly = true };
        RpcResult<RangeReply> result = await source.RangeAsync(count, cancellationToken);
        using RangeReply? reply = result.Value;
        return result.Status == EtcdErrors.Compacted
            ? null
            : (reply ?? throw MirrorException.Of("source", result.Status)).Header.Revision;
    }

    private ValueTask<StoredValue?> ReadAsync(TxnOperation change, CancellationToken cancellationToken)
    {
        var key = KeyBounds.Single(keys.ToSource(ChangeBatch.KeyOf(change)));
        return KeyPages.ReadAsync(source, key, default, "source", cancellationToken)
            .FirstOrDefaultAsync(cancellationToken);
    }
}
