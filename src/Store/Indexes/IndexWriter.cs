using Keelson.Base.Identity;
using Keelson.Store.Collections;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>Writes the items of a collection that has indexes: each in one transaction with its entries.</summary>
internal sealed class IndexWriter<T>(StoreCollection<T> collection, DeclaredIndex<T>[] indexes)
{
    /// <summary>Each claim is a condition, and a transaction's conditions cannot be spread over nested ones.</summary>
    private const int ClaimsMax = 50;

    private readonly IKeelsonStore _store = collection.Store;

    public DeclaredIndex<T>[] Indexes => indexes;

    public async ValueTask<PutResult> PutAsync(Bytes name, T value, PutOptions? options, CancellationToken cancellation)
    {
        await CallerThread.LeaveAsync();
        ConditionalPutResult result = await PutWhenAsync(name, value, expected: null, options, cancellation);
        return new PutResult(result.Revision, result.Existing);
    }

    /// <param name="expected">The item's last change; 0 if it must not exist, and null for any.</param>
    public async ValueTask<ConditionalPutResult> PutWhenAsync(
        Bytes name, T value, Revision? expected, PutOptions? options, CancellationToken cancellation)
    {
        await CallerThread.LeaveAsync();
        ItemWrite write = Prepare(name, value, options) with { Expected = expected };
        return ResultOf(await QueueAsync(write, cancellation));
    }

    public async ValueTask<bool> DeleteAsync(Bytes name, CancellationToken cancellation)
    {
        Bytes key = collection.KeyOf(name);
        var write = new ItemWrite(name, key, Operation.Delete(KeyRange.Single(key)), [.. indexes.Select(NoKeys)]);
        try
        {
            return (await QueueAsync(write, cancellation)).Results[0].Count > 0;
        }
        catch (StoreException refusal) when (refusal.Error == StoreError.NoSpace)
        {
            // A full store cannot begin a new index, and deleting is the way out. The next query notices the write.
            // Above its quota, etcd 3.5 refuses every transaction (etcdserver/quota.go: Available).
            return (await _store.DeleteAsync(KeyRange.Single(key), cancellation)).Deleted > 0;
        }
    }

    public async ValueTask<T> ChangeAsync(Bytes name, Func<T?, T> change, CancellationToken cancellation)
    {
        Bytes key = collection.KeyOf(name);
        using KeyUpdateQueues.KeyTicket ticket = KeyUpdateQueues.Join(_store, key);
        await ticket.WaitAsync(cancellation);
        KeyValue? found = await LatestReads.GetAsync(_store, key, new StoreCaller(cancellation));
        while (true)
        {
            T next = change(found is null ? default : collection.Read(found));
            // A put without a lease would detach the key from the one that it has.
            ItemWrite write = Prepare(name, next, new PutOptions { Lease = found?.Lease ?? default });
            ConditionalPutResult result =
                ResultOf(await WriteAsync(write with { Expected = found?.ModRevision ?? default }, cancellation));
            if (result.Succeeded)
            {
                return next;
            }

            found = result.Existing;
        }
    }

    private static Bytes[] NoKeys(DeclaredIndex<T> index) => [];

    private static KeyValue? OnlyOf(OperationResult result) => result.KeyValues is [var only] ? only : null;

    private static ConditionalPutResult ResultOf(TransactionResult result) =>
        new(result.Succeeded, result.Revision, OnlyOf(result.Results[0]));

    /// <exception cref="UniqueIndexException">One of the claimed keys has a holder.</exception>
    private static void RequireFree(List<UniqueClaim> claims, IEnumerable<OperationResult> holders)
    {
        foreach ((UniqueClaim claim, OperationResult holder) in claims.Zip(holders))
        {
            if (OnlyOf(holder) is { } entry)
            {
                throw new UniqueIndexException(claim.Layout.Name, claim.Layout.Split(entry.Key).Name);
            }
        }
    }

    /// <summary>The keys are those of the value as it will be read, since a serializer may round or omit.</summary>
    private ItemWrite Prepare(Bytes name, T value, PutOptions? options)
    {
        (Bytes key, Bytes bytes) = (collection.KeyOf(name), collection.ValueOf(value));
        T stored = collection.Read(new KeyValue { Key = key, Value = bytes });
        var keys = new Bytes[indexes.Length][];
        for (int at = 0; at < keys.Length; at++)
        {
            keys[at] = indexes[at].KeysOf(stored);
        }

        return new ItemWrite(name, key, Operation.Put(key, bytes, options), keys) { Lease = options?.Lease ?? default };
    }

    /// <summary>This program's writes of one item keep their order, and do not make each other fail.</summary>
    private async ValueTask<TransactionResult> QueueAsync(ItemWrite write, CancellationToken cancellation)
    {
        using KeyUpdateQueues.KeyTicket ticket = KeyUpdateQueues.Join(_store, write.Key);
        await ticket.WaitAsync(cancellation);
        return await WriteAsync(write, cancellation);
    }

    /// <returns>A failure only if the item is not as expected. The first result is about the item.</returns>
    /// <exception cref="UniqueIndexException">Another item has one of its keys.</exception>
    private async ValueTask<TransactionResult> WriteAsync(ItemWrite write, CancellationToken cancellation)
    {
        KeyValue?[] receipts = await GuessReceiptsAsync(write, cancellation);
        for (bool isUnsure = false; ;)
        {
            List<UniqueClaim> claims = FindClaims(write, receipts);
            Revision[] epochs = await OpenAsync(claims, isUnsure, cancellation);
            Transaction change = Compose(write, receipts, epochs, claims);
            TransactionResult result = await _store.TransactAsync(change, cancellation);
            if (result.Succeeded)
            {
                Array.ForEach(indexes, static index => index.Monitor.NoteWrite());
                return result;
            }

            if (write.Expected is { } expected && (OnlyOf(result.Results[0])?.ModRevision ?? default) != expected)
            {
                return result;
            }

            // With other receipts, the item may hold a claimed key itself, and may then keep it.
            KeyValue?[] guessed = receipts;
            receipts = [.. result.Results.Skip(1).Take(indexes.Length).Select(OnlyOf)];
            isUnsure = receipts.SequenceEqual(guessed);
            if (isUnsure)
            {
                // Without a holder, an index has begun anew, or the item is stale in a unique one.
                RequireFree(claims, result.Results.Skip(1 + indexes.Length));
            }
        }
    }

    /// <summary>The transaction's conditions catch a wrong guess.</summary>
    private async ValueTask<KeyValue?[]> GuessReceiptsAsync(ItemWrite write, CancellationToken cancellation)
    {
        if (write.Expected is { Value: 0 })
        {
            return new KeyValue?[indexes.Length];
        }

        Bytes[] keys = Array.ConvertAll(indexes, index => index.Layout.ReceiptOf(write.Name));
        Revision? local = (_store as KeyValueStore)?.Revision;
        try
        {
            return await PointReads.ReadAsync(_store, keys, PointReads.At(local), cancellation);
        }
        catch (StoreException exception) when (exception.Error == StoreError.Compacted)
        {
            return new KeyValue?[indexes.Length];
        }
    }

    /// <summary>The keys that are new to the item in unique indexes.</summary>
    /// <exception cref="ArgumentException">They are too many.</exception>
    private List<UniqueClaim> FindClaims(ItemWrite write, KeyValue?[] receipts)
    {
        List<UniqueClaim> claims = [];
        for (int at = 0; at < indexes.Length; at++)
        {
            Bytes[] held = indexes[at].IsUnique ? StaleItem.KeysIn(receipts[at]) : write.Keys[at];
            foreach (Bytes key in write.Keys[at])
            {
                if (!held.Contains(key))
                {
                    claims.Add(new UniqueClaim(indexes[at].Layout, key));
                }
            }
        }

        return claims.Count <= ClaimsMax
            ? claims
            : throw new ArgumentException(
                $"expected at most {ClaimsMax} new keys in unique indexes for one write, found {claims.Count}");
    }

    /// <summary>The epoch of each index. One in which a key is claimed has all its entries in that epoch.</summary>
    /// <param name="isUnsure">Whether what this program knows of the indexes has failed a condition.</param>
    private async ValueTask<Revision[]> OpenAsync(
        List<UniqueClaim> claims, bool isUnsure, CancellationToken cancellation)
    {
        var epochs = new Revision[indexes.Length];
        for (int at = 0; at < epochs.Length; at++)
        {
            DeclaredIndex<T> index = indexes[at];
            epochs[at] = index.Monitor.Seal.Epoch;
            if (index.IsUnique && (isUnsure || claims.Exists(claim => claim.Layout == index.Layout)))
            {
                epochs[at] = (await index.Monitor.SettleAsync(progress: null, cancellation)).Epoch;
            }
            else if (isUnsure || epochs[at].Value == 0)
            {
                epochs[at] = (await index.Monitor.Seal.OpenAsync(cancellation)).Epoch;
            }
        }

        return epochs;
    }

    private Transaction Compose(ItemWrite write, KeyValue?[] receipts, Revision[] epochs, List<UniqueClaim> claims)
    {
        var change = new IndexTransaction(write.Name, write.Lease);
        change.Then.Add(write.Operation);
        change.Otherwise.Add(
            Operation.Get(new RangeQuery { Keys = KeyRange.Single(write.Key), KeysOnly = write.Expected is null }));
        if (write.Expected is { } expected)
        {
            change.When.Add(Condition.Unchanged(write.Key, expected));
        }

        for (int at = 0; at < indexes.Length; at++)
        {
            change.Replace(indexes[at].Layout, receipts[at], write.Keys[at]);
            change.When.Add(Condition.Unchanged(indexes[at].Layout.Seal, epochs[at]));
            if (indexes[at].IsUnique && receipts[at] is { } receipt && write.Keys[at].Length > 0)
            {
                // The item holds the receipt's keys only if it has not been written without the index since.
                change.When.Add(Condition.Exists(write.Key));
                change.When.Add(Condition.Mod(write.Key, Comparison.Less, receipt.ModRevision.Next()));
            }
        }

        foreach ((IndexLayout layout, Bytes key) in claims)
        {
            KeyRange holders = layout.EntriesOf(key);
            change.When.Add(Condition.Version(holders, Comparison.Equal, 0));
            change.Otherwise.Add(Operation.Get(new RangeQuery { Keys = holders, Limit = 1, KeysOnly = true }));
        }

        return change.Finish();
    }

    /// <summary>A key that the item wants in a unique index.</summary>
    private readonly record struct UniqueClaim(IndexLayout Layout, Bytes Key);

    /// <param name="Key">The item's key in the store.</param>
    /// <param name="Keys">Its keys afterwards, for each index.</param>
    private sealed record ItemWrite(Bytes Name, Bytes Key, Operation Operation, Bytes[][] Keys)
    {
        /// <summary>The item's last change; 0 if it must not exist, and null for any.</summary>
        public Revision? Expected { get; init; }

        public LeaseId Lease { get; init; }
    }
}
