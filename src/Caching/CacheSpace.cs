using Keelson.Store;
using Keelson.Store.Host.Proposals;

namespace Keelson.Caching;

/// <summary>Whether the store has room for the cache's writes. A shortage is logged now and then.</summary>
internal sealed class CacheSpace(CacheContext context)
{
    private readonly SpaceGuard _guard = new(context.Store, context.Time);
    private readonly RareWarning _entries = new(context.Time);
    private readonly RareWarning _removals = new(context.Time);

    public async ValueTask<SpaceClaim> ClaimEntryAsync(string key, SharedEntry entry, CancellationToken cancellation)
    {
        // A tag is in the entry, and has a key of its own.
        long bytes = key.Length + entry.Payload.Length + entry.Tags.Sum(static tag => 2L * tag.Length);
        SpaceClaim claim = await _guard.ClaimAsync(SpaceUse.Entries, bytes, new StoreCaller(cancellation));
        if (claim.Shortage is { } shortage && _entries.IsDue())
        {
            context.Logger.NoRoomForEntries(shortage);
        }

        return claim;
    }

    public async ValueTask<SpaceClaim> ClaimRemovalAsync(CacheSubject subject, CancellationToken cancellation)
    {
        SpaceClaim claim =
            await _guard.ClaimAsync(SpaceUse.Messages, subject.Name.Length, new StoreCaller(cancellation));
        if (claim.Shortage is { } shortage && _removals.IsDue())
        {
            context.Logger.NoRoomForRemovals(shortage);
        }

        return claim;
    }

    /// <summary>A pause ends only when entries fit again, so that it does not begin and end all the time.</summary>
    public ValueTask<SpaceClaim> ClaimResumptionAsync(CancellationToken cancellation) =>
        _guard.ClaimAsync(SpaceUse.Entries, bytes: 0, new StoreCaller(cancellation));
}
