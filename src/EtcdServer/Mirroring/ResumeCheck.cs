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
/// <param name="passed">Is called after each key, because the check may take longer than many leases live.</param>
internal sealed class ResumeCheck(
    IKeyValueStore source, IKeyValueStore target, MirrorKeys keys, MirrorAuthorship? authorship, Func<Task> passed)
{
    private const string Restored = "One of them may have been restored or emptied";

    /// <param name="now">The source's current revision.</param>
    /// <returns>What contradicts the claim, and what may have caused it; null if nothing does.</returns>
    public async Task<string?> FindGapAsync(Revision reached, Revision now, CancellationToken cancellationToken)
    {
        // To a server, 0 means the current revision.
        reached = new Revision(Math.Max(reached.Value, 1));
        if (now < reached)
        {
            return $"the source has no revision {reached}. {Restored}";
        }

        bool isCompacted = await IsCompactedAsync(reached, cancellationToken);
        await foreach (KeyComparison key in KeyDifference.FindAsync(
            source, isCompacted ? now : reached, target, keys, cancellationToken))
        {
            await passed();
            // Keys with a lease end at each side by themselves.
            if (key.Change is null || (key.Wanted ?? key.Old)!.Lease != default)
            {
                continue;
            }

            // After a compaction, nothing tells a key that was deleted from one that a restore has lost.
            bool isLater = isCompacted
                ? key.Wanted?.ModRevision > reached
                : await ChangesLaterAsync(key, reached, cancellationToken);
            if (!isLater && !await IsForeignAsync(key.Old, cancellationToken))
            {
                string name = Encoding.UTF8.GetString(ChangeBatch.KeyOf(key.Change).Span);
                return isCompacted && key.Wanted is null
                    ? $"the source has compacted that revision and lacks the key {name}. The key was either deleted "
                        + "or lost in a restore"
                    : $"the key {name} differs. {Restored}";
            }
        }

        return null;
    }

    /// <summary>A revision that needs several transactions may have been interrupted, and is then repeated.</summary>
    private async ValueTask<bool> ChangesLaterAsync(
        KeyComparison key, Revision reached, CancellationToken cancellationToken) =>
        await ReadAsync(key.Change!, cancellationToken) is { } latest
            ? latest.ModRevision > reached
            : key.Wanted is not null;

    private async ValueTask<bool> IsForeignAsync(StoredValue? value, CancellationToken cancellationToken) =>
        value is not null && authorship is not null && !await authorship.IsOwnAsync(value, cancellationToken);

    private async Task<bool> IsCompactedAsync(Revision revision, CancellationToken cancellationToken)
    {
        // Any key of the range will do, and one is cheaper to count than all.
        var read = new RangeCommand(KeyBounds.Single(keys.Source.Key)) { Revision = revision, CountOnly = true };
        RpcResult<RangeReply> result = await source.RangeAsync(read, cancellationToken);
        using RangeReply? reply = result.Value;
        if (reply is null && result.Status != EtcdErrors.Compacted)
        {
            throw MirrorException.Of("source", result.Status);
        }

        return reply is null;
    }

    private ValueTask<StoredValue?> ReadAsync(TxnOperation change, CancellationToken cancellationToken)
    {
        var key = KeyBounds.Single(keys.ToSource(ChangeBatch.KeyOf(change)));
        return KeyPages.ReadAsync(source, key, default, "source", cancellationToken)
            .FirstOrDefaultAsync(cancellationToken);
    }
}
