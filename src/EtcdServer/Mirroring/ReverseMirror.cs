using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>
/// Detects another mirror that copies from the target to the source. The two would echo each other's changes forever,
/// and so undo later ones.
/// </summary>
/// <remarks>
/// A mirror stores its position in the transaction that completes the position's revision. So a change came from the
/// target if a position was written with it, and the target made the same change at that position's revision.
/// </remarks>
internal sealed class ReverseMirror(IKeyValueStore source, IKeyValueStore target, MirrorKeys keys)
{
    /// <summary>Mirrors that ended before this revision of the source are ignored.</summary>
    public Revision Since { get; set; }

    /// <summary>Checks changes of the source; call it before they are written.</summary>
    /// <exception cref="MirrorException">A mirror copies in the other direction.</exception>
    public async ValueTask RequireNoneAsync(IReadOnlyList<WatchEvent> changes, CancellationToken cancellationToken)
    {
        if (changes.Count == 0 || changes[^1].Current.ModRevision <= Since)
        {
            return;
        }

        // This fails if the user may not read the positions, or if the revision was compacted.
        RpcResult<RangeReply> result = await source.RangeAsync(
            new RangeCommand(MirrorPosition.All) { Revision = changes[^1].Current.ModRevision }, cancellationToken);
        using RangeReply? positions = result.Value;
        foreach (StoredValue position in positions?.Values.Where(value => value.ModRevision > Since) ?? [])
        {
            WatchEvent? beside = changes.LastOrDefault(
                change => !change.IsDelete && change.Current.ModRevision == position.ModRevision
                    && !MirrorPosition.IsKey(change.Current.Key));
            if (beside is not null && MirrorPosition.Parse(position.Value.Span) is { } reached
                && await IsOfTargetAsync(beside.Current, reached.Revision, cancellationToken))
            {
                throw new MirrorException(
                    "another mirror copies from the target to the source, and each change would go back and forth for "
                    + "ever: this one ends");
            }
        }
    }

    private async ValueTask<bool> IsOfTargetAsync(
        StoredValue change, Revision revision, CancellationToken cancellationToken)
    {
        RpcResult<RangeReply> result = await target.RangeAsync(
            new RangeCommand(KeyBounds.Single(keys.ToTarget(change.Key))) { Revision = revision }, cancellationToken);
        using RangeReply? reply = result.Value;
        return reply?.Values is [var value] && value.ModRevision == revision
            && value.Value.Span.SequenceEqual(change.Value.Span);
    }
}
