using Keelson.Store.Collections;
using Keelson.Store.Host.Threads;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>Finds what makes a checked index unfit for use: repeated unique keys, and items without a place.</summary>
internal sealed class IndexAudit(DeclaredIndex index)
{
    private const int ListedKeysMax = 2000;
    private const int DuplicatesMax = 100;

    private readonly TurnLock _reading = new();

    /// <summary>The check in which this program has last found no repeated keys.</summary>
    private volatile IndexCheck? _distinct;

    /// <summary>Whether a query may use a check without reading anything for this audit.</summary>
    public bool HasPassed(IndexCheck check) => IsPlaced(check) && !MayRepeatKeys(check);

    /// <exception cref="InvalidOperationException">An item has no known place, so any result may lack it.</exception>
    public async ValueTask RequirePlacedAsync(IndexCheck check, CancellationToken cancellation)
    {
        if (await FindUnplacedAsync(check, cancellation) is { } refusal)
        {
            throw refusal;
        }
    }

    /// <summary>What <see cref="RequirePlacedAsync"/> would throw; null if nothing.</summary>
    public async ValueTask<InvalidOperationException?> FindUnplacedAsync(
        IndexCheck check, CancellationToken cancellation)
    {
        if (IsPlaced(check))
        {
            return null;
        }

        var entries = new CheckedEntries(index, check.Moment);
        var unplaced = QueryRange.OfPrefix(IndexKeys.Unplaced);
        if ((await entries.ListAsync(unplaced, 1, cancellation)).Entries is not [var entry])
        {
            check.IsAllPlaced = true;
            return null;
        }

        Bytes name = IndexKeys.Split(entry).Name;
        Bytes[] keys = [index.Layout.ItemOf(name)];
        return Explain(name, (await PointReads.ReadAsync(index.Store, keys, check.Revision, cancellation)).Found[0]!);
    }

    /// <summary>Reads all entries of a unique index, and records a success in the store if it may.</summary>
    /// <param name="isAsked">Whether to read them although an earlier time has found them distinct.</param>
    /// <exception cref="UniqueIndexException">Items share a key.</exception>
    public async ValueTask RequireDistinctAsync(IndexCheck check, bool isAsked, CancellationToken cancellation)
    {
        bool IsNeeded() => isAsked ? index.IsUnique : MayRepeatKeys(check);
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

    /// <summary>
    /// Whether a unique index gets its first mark while the collection is empty. Recording that it has no repeated keys
    /// then spares the first query after a load the reading of all entries.
    /// </summary>
    public async ValueTask<bool> IsBegunDistinctAsync(IndexState state, CancellationToken cancellation)
    {
        var items = QueryRange.OfPrefix(index.Layout.Items);
        return index.IsUnique && state is { Mark: null, IsDistinct: false }
            && (await PointReads.ListAsync(index.Store, items, 1, state.Revision, cancellation)).Keys.Count == 0;
    }

    private static bool IsPlaced(IndexCheck check) =>
        check.IsAllPlaced || (!check.State.MayHaveUnplaced && check.Stale.Count == 0);

    private bool MayRepeatKeys(IndexCheck check) =>
        index.IsUnique && !check.State.IsDistinct && _distinct?.State.Id != check.State.Id;

    private InvalidOperationException Explain(Bytes name, KeyValue item)
    {
        try
        {
            index.KeysOf(new StoredItem(item));
            return index.Binding.Mismatch(name);
        }
        catch (Exception cause) when (cause is not OutOfMemoryException)
        {
            return cause as ItemVersionException ?? new InvalidOperationException(
                $"{index} would lack \"{name}\", because reading that item or its key fails: {cause.Message} Correct "
                + "the type, its migration or the selector, or put or delete the item. ListUnreadableAsync names all "
                + "such items",
                cause);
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
        catch (StoreException refusal) when (refusal.IsWriteRefused)
        {
            // The next program reads the entries again.
        }
    }
}
