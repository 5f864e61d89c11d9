using System.Runtime.CompilerServices;
using Keelson.Base.Identity;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>Finds the items that were written without an index, and gives them their entries.</summary>
/// <param name="keysOf">The keys that a stored item should have in the index.</param>
internal sealed class IndexRepair(IKeelsonStore store, IndexLayout layout, Func<KeyValue, Bytes[]> keysOf)
{
    /// <summary>This many items are in memory at once.</summary>
    public const int ItemsMax = 64;

    private const int ScannedKeysMax = 2000;
    private const int KeysOfItem = 3;
    private const int WritesMax = 512;
    private const int SampleSize = 16;

    public IKeelsonStore Store => store;

    public IndexLayout Layout => layout;

    /// <summary>
    /// The names of the items that may be stale, for when the store cannot say what has changed. It reads all keys of
    /// items and receipts, but no values.
    /// </summary>
    /// <param name="through">Items that have not changed since this revision are known to be right.</param>
    public async IAsyncEnumerable<Bytes> ScanAsync(
        Revision through, Revision revision, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await using IAsyncEnumerator<KeyValue> items = Walk(layout.Items, revision, cancellation);
        await using IAsyncEnumerator<KeyValue> receipts = Walk(layout.Receipts, revision, cancellation);
        (bool hasItem, bool hasReceipt) = (await items.MoveNextAsync(), await receipts.MoveNextAsync());
        while (hasItem || hasReceipt)
        {
            Bytes item = hasItem ? new(items.Current.Key.Memory[layout.Items.Length..]) : default;
            Bytes receipt = hasReceipt ? new(receipts.Current.Key.Memory[layout.Receipts.Length..]) : default;
            bool takesItem = hasItem && (!hasReceipt || QueryRange.Ascending.Compare(item, receipt) <= 0);
            bool takesReceipt = hasReceipt && (!takesItem || item == receipt);
            if (!takesItem)
            {
                yield return receipt;
            }
            else if (items.Current.ModRevision > through
                && !StaleItem.IsSettled(items.Current, takesReceipt ? receipts.Current : null))
            {
                yield return item;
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

    /// <summary>The names of the items that some program could not read.</summary>
    public IAsyncEnumerable<Bytes> ListUnreadableAsync(Revision? revision, CancellationToken cancellation) => store
        .EnumerateAsync(
            PointReads.At(revision, keysOnly: true) with { Keys = layout.EntriesOf(IndexKeys.Unreadable) },
            cancellation)
        .Select(entry => layout.Split(entry.Key).Name);

    /// <summary>
    /// Those of some items that are stale at a revision. Only they are read with their values, and those that a program
    /// could not read: it may have been an earlier version than this one.
    /// </summary>
    public async ValueTask<List<StaleItem>> ExamineAsync(
        Bytes[] names, Revision revision, CancellationToken cancellation)
    {
        KeyValue?[] found = await ReadAllAsync(names, PointReads.At(revision, keysOnly: true), cancellation);
        bool IsSettled(int at) => StaleItem.IsSettled(found[KeysOfItem * at], found[(KeysOfItem * at) + 1]);
        Bytes[] doubtful = [.. names.Where((_, at) => !IsSettled(at) || found[(KeysOfItem * at) + 2] is not null)];
        found = await ReadAllAsync(doubtful, PointReads.At(revision), cancellation);
        List<StaleItem> stale = [];
        for (int at = 0; at < doubtful.Length; at++)
        {
            (KeyValue? item, KeyValue? receipt) = (found[KeysOfItem * at], found[(KeysOfItem * at) + 1]);
            Bytes[] keys = item is null ? [] : keysOf(item);
            bool isRight = IsSettled(at) ? keys.Contains(IndexKeys.Unreadable) : keys.Length == 0 && receipt is null;
            if (!isRight)
            {
                stale.Add(new(doubtful[at], item?.ModRevision ?? default, item?.Lease ?? default, receipt, keys));
            }
        }

        return stale;
    }

    /// <summary>Afterwards each item has its entries, or has changed again.</summary>
    public async Task RepairAsync(IEnumerable<StaleItem> items, CancellationToken cancellation)
    {
        foreach (StaleItem[] part in items.Chunk(WritesMax))
        {
            await Task.WhenAll(part.Select(item => RepairAsync(item, cancellation)));
        }
    }

    /// <summary>A selector cannot be compared, but its results for a few items can.</summary>
    /// <exception cref="InvalidOperationException">They are not the stored ones.</exception>
    public async ValueTask CompareSampleAsync(Revision revision, CancellationToken cancellation)
    {
        var first = new RangeQuery { Keys = KeyRange.Prefix(layout.Receipts), Revision = revision, Limit = SampleSize };
        IReadOnlyList<KeyValue> receipts =
            (await LatestReads.RangeAsync(store, first, new StoreCaller(cancellation))).KeyValues;
        Bytes[] names = [.. receipts.Select(receipt => new Bytes(receipt.Key.Memory[layout.Receipts.Length..]))];
        KeyValue?[] items = await PointReads.ReadAsync(
            store, Array.ConvertAll(names, layout.ItemOf), PointReads.At(revision), cancellation);
        for (int at = 0; at < names.Length; at++)
        {
            Bytes[] stored = StaleItem.KeysIn(receipts[at]);
            if (StaleItem.IsSettled(items[at], receipts[at]) && keysOf(items[at]!) is var keys
                && !keys.Concat(stored).Contains(IndexKeys.Unreadable) && !stored.ToHashSet().SetEquals(keys))
            {
                throw Mismatch(names[at]);
            }
        }
    }

    public InvalidOperationException Mismatch(Bytes name) => new(
        $"{layout} has other keys for \"{name}\" than its selector returns. A selector must depend on the value alone, "
        + "and a changed one needs a new name; or call DropIndexAsync to build the index anew");

    /// <summary>For each name the item, its receipt, and the entry that calls it unreadable.</summary>
    private ValueTask<KeyValue?[]> ReadAllAsync(Bytes[] names, RangeQuery like, CancellationToken cancellation)
    {
        var keys = new Bytes[KeysOfItem * names.Length];
        for (int at = 0; at < names.Length; at++)
        {
            keys[KeysOfItem * at] = layout.ItemOf(names[at]);
            keys[(KeysOfItem * at) + 1] = layout.ReceiptOf(names[at]);
            keys[(KeysOfItem * at) + 2] = layout.EntryOf(IndexKeys.Unreadable, names[at]);
        }

        return PointReads.ReadAsync(store, keys, like, cancellation);
    }

    private async IAsyncEnumerator<KeyValue> Walk(Bytes prefix, Revision revision, CancellationToken cancellation)
    {
        RangeQuery rest = PointReads.At(revision, keysOnly: true) with
        {
            Keys = KeyRange.Prefix(prefix),
            Limit = ScannedKeysMax,
        };
        while (true)
        {
            RangeResult page = await LatestReads.RangeAsync(store, rest, new StoreCaller(cancellation));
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

    private async Task RepairAsync(StaleItem item, CancellationToken cancellation)
    {
        Bytes key = layout.ItemOf(item.Name);
        for (KeyValue? receipt = item.Receipt; ;)
        {
            var change = new IndexTransaction(item.Name, item.Lease);
            change.Replace(layout, receipt, item.Keys);
            change.When.Add(Condition.Unchanged(key, item.Modified));
            change.Otherwise.Add(Operation.Get(new RangeQuery { Keys = KeyRange.Single(key), KeysOnly = true }));
            TransactionResult result = await WriteAsync(change.Finish(), item, cancellation);
            if (result.Succeeded)
            {
                return;
            }

            // The receipt alone may have gone with the item's former lease, or be of a program that cannot read it.
            receipt = result.Results[0].KeyValues is [var newer] ? newer : null;
            KeyValue? now = result.Results[1].KeyValues is [var found] ? found : null;
            if ((now?.ModRevision ?? default) != item.Modified
                || (StaleItem.IsSettled(now, receipt)
                    && (receipt?.Value != IndexKeys.Unreadable || item.Keys.Contains(IndexKeys.Unreadable))))
            {
                return;
            }
        }
    }

    private async ValueTask<TransactionResult> WriteAsync(
        Transaction change, StaleItem item, CancellationToken cancellation)
    {
        try
        {
            return await store.TransactAsync(change, cancellation);
        }
        catch (StoreException refusal)
            when (refusal.Error is StoreError.TooManyOperations or StoreError.RequestTooLarge)
        {
            throw new StoreException(refusal.Error, new InvalidOperationException(
                $"the {item.Keys.Length} keys of \"{item.Name}\" in {layout} do not fit into one: raise the store's "
                + "limit, or change that item"));
        }
    }
}
