using System.Buffers.Binary;
using System.Globalization;
using Keelson.Base.Identity;
using Keelson.Store;

namespace Keelson.Caching;

/// <summary>The cache's keys in the store, and the transactions on them (docs/formats/scale-out.md).</summary>
/// <remarks>
/// An entry counts only while each of its tags has a key that is not younger than the entry. So deleting that key
/// removes all entries with the tag at once, and it needs to live no longer than they do.
/// </remarks>
internal sealed class SharedEntries(CacheContext context)
{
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
    public async Task<Revision> OverwriteAsync(string key, SharedEntry entry, CancellationToken cancellation)
    {
        Operation[] announcement = Announce(CacheSubject.OfKey(key));
        TransactionResult written =
            await WriteAsync(key, entry, puts => new Transaction { Then = [.. puts, .. announcement] }, cancellation);
        return written.Revision;
    }

    /// <summary>Writes an entry, unless a removal that may concern it has come after a revision.</summary>
    /// <param name="announces">Whether all instances are to drop what they have for the key.</param>
    /// <returns>The revision of the write, or else that of the latest removal.</returns>
    public async Task<(bool IsWritten, Revision Revision)> OfferAsync(
        string key, SharedEntry entry, Revision asOf, bool announces, CancellationToken cancellation)
    {
        CacheSubject own = CacheSubject.OfKey(key);
        CacheSubject[] subjects = [own, CacheSubject.Everything, .. entry.Tags.Select(CacheSubject.OfTag)];
        TransactionResult result = await WriteAsync(key, entry, Guard, cancellation);
        return !result.Succeeded && result.Results[0].KeyValues is [var removal]
            ? (false, removal.ModRevision)
            : (result.Succeeded, result.Revision);

        Transaction Guard(Operation[] puts) => new()
        {
            When = [.. subjects.Select(each => Condition.Mod(FenceOf(each), Comparison.Less, asOf.Next()))],
            Then = announces ? [.. puts, .. Announce(own)] : puts,
            Otherwise = [Operation.Get(RemovalKey)],
        };
    }

    public async Task<Revision> RemoveAsync(CacheSubject subject, CancellationToken cancellation)
    {
        KeyRange[] doomed = subject == CacheSubject.Everything
            ? [KeyRange.Prefix(_entries), KeyRange.Prefix(_tags)]
            : [KeyRange.Single((subject.IsTag ? _tags : _entries) + subject.Name)];
        var removal = new Transaction { Then = [.. doomed.Select(Operation.Delete), .. Announce(subject)] };
        return (await context.Store.TransactAsync(removal, cancellation)).Revision;
    }

    private Operation[] Announce(CacheSubject subject) =>
        [Operation.Put(RemovalKey, subject.Encode()), Operation.Put(FenceOf(subject).Start, default)];

    private KeyRange FenceOf(CacheSubject subject) =>
        KeyRange.Single(_fences + subject.Fence.ToString("x3", CultureInfo.InvariantCulture));

    private async Task<TransactionResult> WriteAsync(
        string key, SharedEntry entry, Func<Operation[], Transaction> around, CancellationToken cancellation)
    {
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
