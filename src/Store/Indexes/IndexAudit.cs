using Keelson.Store.Collections.Versions;
using Keelson.Store.Host.Threads;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>Finds what makes a checked index unfit for use: repeated unique keys, and items that are too new.</summary>
internal sealed class IndexAudit(DeclaredIndex index)
{
    private const int ListedKeysMax = 2000;
    private const int DuplicatesMax = 100;

    private readonly TurnLock _reading = new();

    /// <summary>The check in which this program has last found no repeated keys.</summary>
    private volatile IndexCheck? _distinct;

    /// <exception cref="ItemVersionException">An item is too new, so any result may lack it.</exception>
    public async ValueTask RequireNoNewerAsync(IndexCheck check, CancellationToken cancellation)
    {
        if (check.HasNoNewer || (!check.State.MayHaveNewer && check.Stale.Count == 0))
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

        check.HasNoNewer = true;
    }

    /// <summary>Reads all entries of a unique index, and records a success in the store if it may.</summary>
    /// <param name="isAsked">Whether to read them although an earlier time has found them distinct.</param>
    /// <exception cref="UniqueIndexException">Items share a key.</exception>
    public async ValueTask RequireDistinctAsync(IndexCheck check, bool isAsked, CancellationToken cancellation)
    {
        bool IsNeeded() =>
            index.IsUnique && (isAsked || !(check.State.IsDistinct || _distinct?.State.Id == check.State.Id));
        if (!IsNeeded())
        {
            return;
        }

        await _reading.EnterAsync(cancellation);
        try
        {
            if (!IsNeeded())
            {
                return;
            }

            if (await ListDuplicatesAsync(check, cancellation) is [_, ..] duplicates)
            {
                throw new UniqueIndexException(index.Definition.Name, index.Layout.Items, duplicates);
            }

            _distinct = check;
        }
        finally
        {
            _reading.Exit();
        }

        if (!check.State.IsDistinct)
        {
            await RecordDistinctAsync(check.State, cancellation);
        }
    }

    private async ValueTask<List<Bytes>[]> ListDuplicatesAsync(IndexCheck check, CancellationToken cancellation)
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

        return [.. duplicates.Take(DuplicatesMax)];
    }

    private async ValueTask RecordDistinctAsync(IndexState state, CancellationToken cancellation)
    {
        var record = new Transaction
        {
            When = [Condition.Unchanged(index.Layout.Catalog, state.Catalog.Modified)],
            Then = [Operation.Put(index.Layout.DistinctOf(state.Id.Number), default)],
        };
        try
        {
            await index.Store.TransactAsync(record, cancellation);
        }
        catch (StoreException refusal)
            when (refusal.Error is StoreError.PermissionDenied or StoreError.ReadOnly or StoreError.NoSpace)
        {
            // The next program reads the entries again.
        }
    }
}
