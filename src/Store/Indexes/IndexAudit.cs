using Keelson.Store.Collections.Versions;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>Finds what makes a checked index unfit for use: repeated unique keys, and items that are too new.</summary>
internal static class IndexAudit
{
    private const int ListedKeysMax = 2000;
    private const int DuplicatesMax = 100;

    /// <exception cref="ItemVersionException">An item is too new, so any result may lack it.</exception>
    public static async ValueTask RequireNoNewerAsync(
        DeclaredIndex index, IndexCheck check, CancellationToken cancellation)
    {
        if (!check.State.MayHaveNewer && check.Stale.Count == 0)
        {
            return;
        }

        var entries = new CheckedEntries(index, check.Moment);
        if ((await entries.ListAsync(QueryRange.OfPrefix(IndexKeys.Newer), 1, cancellation)).Entries is [var entry])
        {
            Bytes key = index.Layout.ItemOf(IndexKeys.Split(entry).Name);
            KeyValue item = (await PointReads.ReadAsync(index.Store, [key], check.Revision, cancellation)).Found[0]!;
            throw new ItemVersionException(key, VersionEnvelope.Open(item.Value).Version, index.Definition.Version);
        }
    }

    /// <summary>Reads all entries, and records a success in the store if it may.</summary>
    /// <exception cref="UniqueIndexException">Items share a key.</exception>
    public static async ValueTask RequireDistinctAsync(
        DeclaredIndex index, IndexCheck check, CancellationToken cancellation)
    {
        var entries = new CheckedEntries(index, check.Moment);
        List<List<Bytes>> duplicates = [];
        (Bytes Key, Bytes Name, List<Bytes>? Names) last = default;
        for (QueryRange? rest = IndexKeys.Known; rest is { } range && duplicates.Count < DuplicatesMax;)
        {
            (List<Bytes> page, bool hasMore) = await entries.ListAsync(range, ListedKeysMax, cancellation);
            foreach (Bytes entry in page)
            {
                (Bytes key, Bytes name) = IndexKeys.Split(entry);
                if (key == last.Key && last.Names is null)
                {
                    duplicates.Add(last.Names = [last.Name]);
                }

                last = (key, name, key == last.Key ? last.Names : null);
                if (last.Names?.Count < DuplicatesMax)
                {
                    last.Names.Add(name);
                }
            }

            rest = hasMore ? range.Behind(page[^1]) : null;
        }

        if (duplicates.Count > 0)
        {
            throw new UniqueIndexException(
                index.Definition.Name, index.Layout.Items, [.. duplicates.Take(DuplicatesMax)]);
        }

        try
        {
            var record = new Transaction
            {
                When = [Condition.Unchanged(index.Layout.Catalog, check.State.Catalog.Modified)],
                Then = [Operation.Put(index.Layout.DistinctOf(check.State.Id.Number), default)],
            };
            if (!check.State.IsDistinct)
            {
                await index.Store.TransactAsync(record, cancellation);
            }
        }
        catch (StoreException refusal)
            when (refusal.Error is StoreError.PermissionDenied or StoreError.ReadOnly or StoreError.NoSpace)
        {
            // The next program reads the entries again.
        }
    }
}
