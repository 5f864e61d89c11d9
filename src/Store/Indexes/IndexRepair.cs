using System.Runtime.CompilerServices;
using Keelson.Base.Identity;
using Keelson.Store.Collections;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>Finds the items that were written without an index, and gives them their entries.</summary>
internal sealed class IndexRepair(DeclaredIndex index)
{
    /// <summary>This many items are in memory at once.</summary>
    public const int ItemsMax = 50;

    private const int ScannedKeysMax = 2000;

    /// <summary>Each item of a transaction has two conditions.</summary>
    private const int ItemsPerWrite = 32;

    private const int WritesMax = 16;

    private IKeelsonStore Store => index.Store;

    private IndexLayout Layout => index.Layout;

    /// <summary>
    /// The items that may be stale, for when the store cannot say what has changed. It reads all receipts, and the keys
    /// of all items.
    /// </summary>
    /// <param name="through">Items that have not changed since this revision are known to be right.</param>
    /// <param name="compared">If given, all items that have changed after it are named, stale or not.</param>
    public async IAsyncEnumerable<Suspect> ScanAsync(
        IndexState state, Revision through, Revision? compared, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await using IAsyncEnumerator<KeyValue> items = Walk(Layout.Items, state, keysOnly: true, cancellation);
        await using IAsyncEnumerator<KeyValue> receipts = Walk(Layout.Receipts, state, keysOnly: false, cancellation);
        (bool hasItem, bool hasReceipt) = (await items.MoveNextAsync(), await receipts.MoveNextAsync());
        while (hasItem || hasReceipt)
        {
            Bytes item = hasItem ? Layout.NameOfItem(items.Current.Key) : default;
            Bytes receipt = hasReceipt ? Layout.NameOfReceipt(receipts.Current.Key) : default;
            bool takesItem = hasItem && (!hasReceipt || QueryRange.Ascending.Compare(item, receipt) <= 0);
            bool takesReceipt = hasReceipt && (!takesItem || item == receipt);
            if (!takesItem)
            {
                yield return new Suspect(receipt, Receipt.Read(item: null, receipts.Current));
            }
            else if (items.Current.ModRevision is var modified && (modified > compared || modified > through))
            {
                var held = Receipt.Read(items.Current, takesReceipt ? receipts.Current : null);
                if (modified > compared || !held.Of(state.Id.Number).IsCurrent)
                {
                    yield return new Suspect(item, held);
                }
            }

            if (takesItem)
            {
                hasItem = await items.MoveNextAsync();
            }

            if (takesReceipt)
            {
                hasReceipt = await receipts.MoveNextAsync();
            }
        }
    }

    /// <summary>The items that some program could not read, or that were too new for it.</summary>
    public IAsyncEnumerable<Suspect> ListUnknownAsync(IndexState state, CancellationToken cancellation)
    {
        Bytes entries = Layout.EntriesOf(state.Id.Number);
        var query = new RangeQuery
        {
            Keys = IndexKeys.Unknown.Below(entries).Keys,
            Revision = state.Revision,
            KeysOnly = true,
        };
        return Store.EnumerateAsync(query, cancellation)
            .Select(entry => new Suspect(IndexKeys.Split(new Bytes(entry.Key.Memory[entries.Length..])).Name));
    }

    /// <summary>Whether <see cref="ListUnknownAsync"/> would name an item.</summary>
    public async ValueTask<bool> HasUnknownAsync(IndexState state, CancellationToken cancellation)
    {
        QueryRange unknown = IndexKeys.Unknown.Below(Layout.EntriesOf(state.Id.Number));
        return (await PointReads.ListAsync(Store, unknown, 1, state.Revision, cancellation)).Keys.Count > 0;
    }

    /// <summary>
    /// Those of some items that are stale in a state. Only they are read with their values, and those that a program
    /// could not read: it may have been an earlier version than this one.
    /// </summary>
    /// <param name="suspects">Their receipts, if they have any, are those of that state.</param>
    /// <param name="compares">Whether to read all values, and compare them with their current entries.</param>
    /// <exception cref="StaleReadException">One has differed, so the program has left the stored index.</exception>
    public async ValueTask<List<StaleItem>> ExamineAsync(
        Suspect[] suspects, IndexState state, bool compares, CancellationToken cancellation)
    {
        Bytes[] names = Array.ConvertAll(suspects, static each => each.Name);
        // A scan has read the receipts, and names only items whose values are needed.
        bool isScanned = Array.TrueForAll(suspects, static each => each.Receipt is not null);
        Bytes[] receipts = isScanned ? [] : Array.ConvertAll(names, Layout.ReceiptOf);
        Bytes[] keys = [.. Array.ConvertAll(names, Layout.ItemOf), .. receipts];
        int keysOnly = compares || isScanned ? 0 : names.Length;
        KeyValue?[] found = (await PointReads.ReadAsync(Store, keys, state.Revision, cancellation, keysOnly)).Found;
        List<(int At, Receipt Receipt)> doubtful = [];
        for (int at = 0; at < names.Length; at++)
        {
            Receipt receipt = isScanned ? suspects[at].Receipt! : Receipt.Read(found[at], found[names.Length + at]);
            ReceiptPart part = receipt.Of(state.Id.Number);
            if (compares && index.Comparison.Differs(found[at], part))
            {
                throw await index.Comparison.TryLeaveAsync(state.Id, names[at], cancellation)
                    ? index.Binding.Outdated()
                    : index.Binding.Mismatch(names[at]);
            }

            if (found[at] is null ? receipt.Parts.Length > 0 : !part.IsCurrent || IndexKeys.AreUnknown(part.Keys))
            {
                doubtful.Add((at, receipt));
            }
        }

        List<StaleItem> stale = [];
        if (doubtful.Count == 0)
        {
            return stale;
        }

        keys = [.. doubtful.ConvertAll(each => keys[each.At])];
        found = keysOnly == 0
            ? [.. doubtful.ConvertAll(each => found[each.At])]
            : (await PointReads.ReadAsync(Store, keys, state.Revision, cancellation)).Found;
        (DeclaredIndex, int)[] others =
            Array.FindAll(index.Set.ListOpen(state.Catalog).Indexes, open => open.Index != index);
        var open = new OpenIndexes(Layout, state.Catalog, [(index, state.Id.Number), .. others]);
        for (int at = 0; at < keys.Length; at++)
        {
            StaleItem item = Describe(names[doubtful[at].At], found[at], doubtful[at].Receipt, open, state.Revision);
            if (!item.Change.Before.Of(state.Id.Number).IsCurrent
                || !IndexKeys.AreUnknown(item.WantedIn(state.Id.Number)))
            {
                stale.Add(item);
            }
        }

        return stale;
    }

    /// <summary>Afterwards each item has its entries or has changed again, or the index is gone.</summary>
    /// <exception cref="StaleReadException">Another build has been quicker, and has given one other keys.</exception>
    public async Task RepairAsync(IEnumerable<StaleItem> items, IndexState state, CancellationToken cancellation)
    {
        int together = index.Comparison.HasOtherWriters ? ItemsPerWrite : GuardedWrites.EmbeddedItemsMax;
        foreach (StaleItem[][] writes in items.Chunk(together).Chunk(WritesMax))
        {
            await Task.WhenAll(Array.ConvertAll(writes, part => RepairTogetherAsync(part, state, cancellation)));
        }
    }

    private static StaleItem Describe(Bytes name, KeyValue? item, Receipt receipt, OpenIndexes open, Revision seen)
    {
        StoredItem? stored = item is null ? null : new StoredItem(item);
        ReceiptPart[]? wanted = stored is null ? null : new ReceiptPart[open.Indexes.Length];
        for (int at = 0; at < wanted?.Length; at++)
        {
            // A repair replaces no current and known keys, so it need not compute them.
            (DeclaredIndex index, int number) = open.Indexes[at];
            wanted[at] = receipt.Of(number) is { IsCurrent: true } held && !IndexKeys.AreUnknown(held.Keys)
                ? held
                : new ReceiptPart(number, index.FindKeys(stored!, receipt, open.Catalog));
        }

        return new(new EntryChange(name, receipt, wanted, item?.Lease ?? default), item?.ModRevision ?? default, seen);
    }

    private async IAsyncEnumerator<KeyValue> Walk(
        Bytes prefix, IndexState state, bool keysOnly, CancellationToken cancellation)
    {
        var rest = new RangeQuery { Keys = KeyRange.Prefix(prefix), Revision = state.Revision, KeysOnly = keysOnly };
        for (int limit = ScannedKeysMax; ;)
        {
            RangeResult page;
            try
            {
                page = await LatestReads.RangeAsync(Store, rest with { Limit = limit }, new StoreCaller(cancellation));
            }
            catch (StoreException exception) when (exception.Error == StoreError.AnswerTooLarge && limit > 1)
            {
                limit /= 2;
                continue;
            }

            foreach (KeyValue found in page.KeyValues)
            {
                yield return found;
            }

            if (!page.More)
            {
                yield break;
            }

            rest = rest with { Keys = RangePages.After(rest, page.KeyValues[^1].Key) };
        }
    }

    private async Task RepairTogetherAsync(StaleItem[] items, IndexState state, CancellationToken cancellation)
    {
        for (IndexState? now = state; now is not null && items.Length > 0;)
        {
            try
            {
                if (await TryWriteAsync(items, now.Catalog, cancellation))
                {
                    return;
                }

                // A receipt alone may have gone with its item's former lease, or have got another index's part.
                now = (await index.Set.ReadAsync(revision: null, cancellation)).Of(state.Id);
                items = now is null ? [] : await ExamineAgainAsync(items, now, cancellation);
            }
            catch (StoreException refusal)
                when (refusal.Error is StoreError.TooManyOperations or StoreError.RequestTooLarge)
            {
                if (items is [var only])
                {
                    throw new StoreException(refusal.Error, new InvalidOperationException(
                        $"the keys of \"{only.Name}\" in the indexes of {Layout.Items} do not fit into one: raise the "
                        + "store's limit, or change that item"));
                }

                await RepairTogetherAsync(items[..(items.Length / 2)], now!, cancellation);
                items = items[(items.Length / 2)..];
            }
            catch (StoreException exception) when (exception.Error == StoreError.Compacted)
            {
                // The write fails again, and then a later state is read.
            }
        }
    }

    /// <summary>An item that has changed is left to the next check, so that a busy one holds nothing up.</summary>
    private async Task<StaleItem[]> ExamineAgainAsync(StaleItem[] items, IndexState now, CancellationToken cancellation)
    {
        Suspect[] suspects = Array.ConvertAll(items, static item => new Suspect(item.Name));
        List<StaleItem> again = await ExamineAsync(suspects, now, index.Comparison.HasOtherWriters, cancellation);
        HashSet<(Bytes, Revision)> before = [.. items.Select(static item => (item.Name, item.Modified))];
        return [.. again.Where(item => before.Contains((item.Name, item.Modified)))];
    }

    private async Task<bool> TryWriteAsync(StaleItem[] items, IndexCatalog catalog, CancellationToken cancellation)
    {
        var write = new GuardedWrite();
        write.RequireUnchanged(Layout.Catalog, catalog.Modified);
        foreach (StaleItem item in items)
        {
            write.RequireUnchanged(Layout.ItemOf(item.Name), item.Modified);
            item.Change.AddTo(write, Layout, catalog, item.Seen);
        }

        return await GuardedWrites.SendAsync(Store, write, cancellation) is not null;
    }
}
