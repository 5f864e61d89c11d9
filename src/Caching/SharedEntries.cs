using System.Buffers.Binary;
using System.Globalization;
using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.Store.Host.Proposals;

namespace Keelson.Caching;

/// <summary>The cache's keys in the store, and the transactions on them (docs/formats/scale-out.md).</summary>
/// <remarks>
/// An entry counts only while each of its tags has a key that is not younger than the entry. So deleting that key
/// removes all entries with the tag at once, and it needs to live no longer than they do.
/// <para>
/// A removal adds to the history too. So the first one for which the store has no room pauses the cache: it removes
/// everything, and no instance keeps a value until the next removal is announced. Meanwhile removals write nothing.
/// </para>
/// </remarks>
internal sealed class SharedEntries(CacheContext context)
{
    /// <summary>The value of <see cref="RemovalKey"/> during a pause. As a subject, it means everything.</summary>
    public static readonly Bytes Pause = "p";

    private readonly SpaceGuard _space = new(context.Store, context.Time, context.Logger.NoRoom);
    private readonly EntryLeases _leases = new(context);
    private readonly string _entries = context.Options.Prefix + "entry/";
    private readonly string _tags = context.Options.Prefix + "tag/";
    private readonly string _fences = context.Options.Prefix + "fence/";

    /// <summary>Each removal overwrites this key with its subject, and each instance watches it.</summary>
    public Bytes RemovalKey { get; } = context.Options.Prefix + "removal";

    /// <summary>Reads an entry without its tags' keys. In one transaction, that would go through the log.</summary>
    /// <returns>The entry, unless it has expired; the revision that wrote it; and that of the read.</returns>
    public async Task<(SharedEntry? Entry, Revision Written, Revision Read)> ReadAsync(
        string key, CancellationToken cancellation)
    {
        RangeResult read = await context.Store.RangeAsync(KeyRange.Single(_entries + key), cancellation);
        return read.KeyValues is [var found] && SharedEntry.Decode(found.Value.Span) is { } entry
            && entry.Deadline > context.Now
                ? (entry, found.ModRevision, read.Revision)
                : (null, default, read.Revision);
    }

    /// <summary>Whether none of an entry's tags has been removed since it was written.</summary>
    public async Task<bool> AreTagsIntactAsync(SharedEntry entry, Revision written, CancellationToken cancellation)
    {
        RangeResult[] tags = await Task.WhenAll(
            entry.Tags.Select(tag => context.Store.RangeAsync(KeyRange.Single(_tags + tag), cancellation).AsTask()));
        return tags.All(tag => tag.KeyValues is [var found] && found.CreateRevision <= written);
    }

    /// <summary>Writes an entry, and makes all instances drop what they have for its key.</summary>
    /// <returns>Null if the store has no room for it.</returns>
    public async Task<Revision?> OverwriteAsync(string key, SharedEntry entry, CancellationToken cancellation)
    {
        Operation[] announcement = Announce(CacheSubject.OfKey(key));
        TransactionResult? written =
            await WriteAsync(key, entry, puts => new Transaction { Then = [.. puts, .. announcement] }, cancellation);
        return written?.Revision;
    }

    /// <summary>Writes an entry, unless a removal that may concern it has come after a revision.</summary>
    /// <param name="followed">Up to where the watch has brought the removals.</param>
    /// <param name="announces">Whether all instances are to drop what they have for the key.</param>
    /// <returns>The revision of the write, or else that of the latest removal; null if the store has no room.</returns>
    public async Task<(bool IsWritten, Revision Revision)?> OfferAsync(
        LocalCopy copy, SharedEntry entry, Revision followed, bool announces, CancellationToken cancellation)
    {
        CacheSubject own = CacheSubject.OfKey(copy.Key);
        CacheSubject[] subjects = [own, .. entry.Tags.Select(CacheSubject.OfTag)];
        Revision asOf = copy.AsOf;
        return await WriteAsync(copy.Key, entry, Guard, cancellation) switch
        {
            null => null,
            { Succeeded: false, Results: [{ KeyValues: [var removal] }] } => (false, removal.ModRevision),
            var result => (result.Succeeded, result.Revision),
        };

        Transaction Guard(Operation[] puts) => new()
        {
            When =
            [
                .. subjects.Select(each => Unremoved(each, asOf)),
                // A pause hides removals, also if it began before the factory. Only the watch tells of it.
                Unremoved(CacheSubject.Everything, Math.Min(asOf, followed)),
            ],
            Then = announces ? [.. puts, .. Announce(own)] : puts,
            Otherwise = [Operation.Get(RemovalKey)],
        };
    }

    /// <returns>Null if the cache is paused instead.</returns>
    public async Task<Revision?> RemoveAsync(CacheSubject subject, CancellationToken cancellation)
    {
        using SpaceClaim claim =
            await _space.ClaimAsync(SpaceUse.Messages, subject.Name.Length, new StoreCaller(cancellation));
        if (claim.Shortage is not null)
        {
            await PauseAsync(cancellation);
            return null;
        }

        var removal = new Transaction { Then = [.. Delete(subject), .. Announce(subject)] };
        return (await context.Store.TransactAsync(removal, cancellation)).Revision;
    }

    /// <summary>Ends a pause, if the store has room for entries again.</summary>
    public async Task<bool> TryResumeAsync(CancellationToken cancellation)
    {
        // With room only for removals, the pause would begin and end all the time.
        using SpaceClaim claim = await _space.ClaimAsync(SpaceUse.Entries, bytes: 0, new StoreCaller(cancellation));
        var resumption = new Transaction { When = [IsPaused()], Then = Announce(CacheSubject.Everything) };
        return claim.Shortage is null && (await context.Store.TransactAsync(resumption, cancellation)).Succeeded;
    }

    /// <summary>Instances of release 0.6.0 write entries during a pause. Those make it begin again.</summary>
    private async Task PauseAsync(CancellationToken cancellation) => await context.Store.TransactAsync(
        new Transaction
        {
            When = [IsPaused(), Condition.Version(KeyRange.Prefix(_entries), Comparison.Equal, 0)],
            Otherwise =
            [
                .. Delete(CacheSubject.Everything),
                Operation.Put(RemovalKey, Pause),
                Operation.Put(FenceOf(CacheSubject.Everything).Start, default),
            ],
        },
        cancellation);

    private Condition IsPaused() => Condition.Value(KeyRange.Single(RemovalKey), Comparison.Equal, Pause);

    private Condition Unremoved(CacheSubject subject, Revision after) =>
        Condition.Mod(FenceOf(subject), Comparison.Less, after.Next());

    private Operation[] Delete(CacheSubject subject) => subject == CacheSubject.Everything
        ? [Operation.Delete(KeyRange.Prefix(_entries)), Operation.Delete(KeyRange.Prefix(_tags))]
        : [Operation.Delete(KeyRange.Single((subject.IsTag ? _tags : _entries) + subject.Name))];

    private Operation[] Announce(CacheSubject subject) =>
        [Operation.Put(RemovalKey, subject.Encode()), Operation.Put(FenceOf(subject).Start, default)];

    private KeyRange FenceOf(CacheSubject subject) =>
        KeyRange.Single(_fences + subject.Fence.ToString("x3", CultureInfo.InvariantCulture));

    /// <returns>Null if the store has no room for the entry.</returns>
    private async Task<TransactionResult?> WriteAsync(
        string key, SharedEntry entry, Func<Operation[], Transaction> around, CancellationToken cancellation)
    {
        // A tag is in the entry, and has a key of its own.
        long bytes = key.Length + entry.Payload.Length + entry.Tags.Sum(static tag => 2L * tag.Length);
        using SpaceClaim claim = await _space.ClaimAsync(SpaceUse.Entries, bytes, new StoreCaller(cancellation));
        if (claim.Shortage is not null)
        {
            return null;
        }

        long end = _leases.EndOf(entry.Deadline);
        try
        {
            return await WriteWithLeaseAsync();
        }
        catch (StoreException exception) when (exception.Error == StoreError.LeaseNotFound)
        {
            _leases.Forget(end);
            return await WriteWithLeaseAsync();
        }

        async Task<TransactionResult> WriteWithLeaseAsync()
        {
            var leased = new PutOptions { Lease = await _leases.TakeAsync(end, cancellation) };
            Operation put = Operation.Put(_entries + key, entry.Encode(), leased);
            return await context.Store.TransactAsync(
                around([put, .. entry.Tags.Select(tag => Prolong(tag, end, leased))]), cancellation);
        }
    }

    /// <summary>
    /// Creates a tag's key, or moves it to a lease that ends later. Its value is the end of its lease.
    /// </summary>
    private Operation Prolong(string tag, long end, PutOptions leased)
    {
        Bytes key = _tags + tag;
        return Operation.Nested(new Transaction
        {
            When = [Condition.Value(KeyRange.Single(key), Comparison.Greater, Sortable(end - 1))],
            Otherwise = [Operation.Put(key, Sortable(end), leased)],
        });

        static byte[] Sortable(long time)
        {
            byte[] bytes = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64BigEndian(bytes, time);
            return bytes;
        }
    }
}
