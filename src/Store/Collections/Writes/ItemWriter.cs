using Keelson.Base.Identity;
using Keelson.Store.Indexes;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections.Writes;

/// <summary>
/// Writes items in one transaction with their entries. It reads them and their receipts first, and writes on the
/// condition that those are unchanged. Only a collection without JSON and without indexes puts and deletes without it.
/// </summary>
/// <param name="writes">Each for another key.</param>
/// <param name="reads">What the writes were decided on; null if nothing.</param>
/// <param name="decideAll">Gets the item of each write, and decides them together; null if each decides alone.</param>
internal sealed class ItemWriter(
    IKeelsonStore store,
    ItemWrite[] writes,
    GuardedWrite? reads = null,
    Func<KeyValue?[], ItemStep?[]>? decideAll = null)
{
    /// <summary>After these, a typed transaction counts a conflict, although its own reads still hold.</summary>
    private const int AttemptsWithReads = 3;

    private readonly List<OpenIndexes> _open = [];
    private readonly List<VersionGate> _gates = [];

    /// <summary>This program's writes of one item keep their order, and do not make each other fail.</summary>
    public static async ValueTask<ItemOutcome> QueueAsync(
        IKeelsonStore store, ItemWrite write, CancellationToken cancellation)
    {
        using KeyUpdateQueues.KeyTicket ticket = KeyUpdateQueues.Join(store, write.Key);
        await ticket.WaitAsync(cancellation);
        return await new ItemWriter(store, [write]).WriteAsync(cancellation);
    }

    /// <exception cref="UniqueIndexException">Another item has one of their keys.</exception>
    /// <exception cref="StaleReadException">The reads no longer hold.</exception>
    public async ValueTask<ItemOutcome> WriteAsync(CancellationToken cancellation)
    {
        TimeProvider clock = WriterTurns.ClockOf(store);
        for (int attempt = 1; ; attempt++)
        {
            long began = clock.GetTimestamp();
            try
            {
                if (await TryWriteAsync(isFirst: attempt == 1, cancellation) is { } outcome)
                {
                    return outcome;
                }
            }
            catch (Exception refusal)
                when (reads is not null && refusal is UniqueIndexException or ItemExistsException or ArgumentException)
            {
                // With current reads, the caller might not have asked for this write.
                await RequireReadsAsync(mayGoOn: true, cancellation);
                throw;
            }
            catch (StoreException exception)
                when (exception.Error == StoreError.Compacted && attempt < AttemptsWithReads)
            {
                // The next attempt reads a later revision.
            }

            if (reads is not null)
            {
                await RequireReadsAsync(attempt < AttemptsWithReads, cancellation);
            }
            else if (attempt >= WriterTurns.Failures && writes[0].Indexes is { } set)
            {
                await set.Turns.AskAsync(clock.GetElapsedTime(began), cancellation);
            }
        }
    }

    /// <summary>The keys are those of the value as it will be read, since a serializer may round or omit.</summary>
    private static ReceiptPart[] PartsOf(ItemWrite item, Bytes value, OpenIndexes open)
    {
        var stored = new StoredItem(new KeyValue { Key = item.Key, Value = value });
        var parts = new ReceiptPart[open.Indexes.Length];
        for (int at = 0; at < parts.Length; at++)
        {
            (DeclaredIndex index, int number) = open.Indexes[at];
            parts[at] = new(number, index.ValueType == item.ValueType ? index.KeysOf(stored) : index.FindKeys(stored));
        }

        return parts;
    }

    private static void Claim(List<UniqueClaims> claims, OpenIndexes open, EntryChange change)
    {
        for (int at = 0; at < open.Indexes.Length; at++)
        {
            (DeclaredIndex index, int number) = open.Indexes[at];
            if (index.IsUnique)
            {
                ClaimsOf(claims, index, number)
                    .Add(change, change.Wanted?[at].Keys is { } keys && !IndexKeys.AreUnknown(keys) ? keys : []);
            }
        }
    }

    private static UniqueClaims ClaimsOf(List<UniqueClaims> claims, DeclaredIndex index, int number)
    {
        foreach (UniqueClaims known in claims)
        {
            if (known.Index == index)
            {
                return known;
            }
        }

        claims.Add(new UniqueClaims(index, number));
        return claims[^1];
    }

    private async ValueTask RequireReadsAsync(bool mayGoOn, CancellationToken cancellation)
    {
        if (!mayGoOn || (reads?.Conditions > 0 && await SendAsync(reads, cancellation) is null))
        {
            throw new StaleReadException("another write has come in between");
        }
    }

    /// <returns>Null if another write has come in between.</returns>
    private async ValueTask<ItemOutcome?> TryWriteAsync(bool isFirst, CancellationToken cancellation)
    {
        var write = new GuardedWrite();
        await OpenAsync(write, isUnsure: !isFirst, cancellation);
        bool guesses =
            isFirst && writes is [{ IsCreation: true }] && store is not KeyValueStore { IsReplicated: false };
        (KeyValue?[] found, Revision seen) = guesses
            ? (new KeyValue?[2], default)
            : await PointReads.ReadAsync(store, ListKeys(), revision: null, cancellation);
        List<UniqueClaims> claims = Compose(write, found, seen);
        if (reads is not null)
        {
            write.RequireAll(reads);
        }
        else if (write.Operations == 0)
        {
            return new ItemOutcome(IsWritten: false, seen, found[0]);
        }

        foreach (UniqueClaims claim in claims)
        {
            if (claim.Count > 0 && await claim.GuardAsync(write, reads: !isFirst, cancellation) is { } refusal)
            {
                // The check may have found that an item holds its key already.
                return isFirst ? null : throw refusal;
            }
        }

        foreach (VersionGate gate in _gates)
        {
            await gate.GuardAsync(write, cancellation);
        }

        if (await SendAsync(write, cancellation) is not { } revision)
        {
            return null;
        }

        foreach (OpenIndexes open in _open)
        {
            foreach ((DeclaredIndex index, _) in open.Indexes)
            {
                index.Monitor.NoteWrites(writes.Length);
            }
        }

        return new ItemOutcome(IsWritten: true, revision, found[0]);
    }

    /// <summary>Learns the versions and the indexes of the items' collections.</summary>
    private async ValueTask OpenAsync(GuardedWrite write, bool isUnsure, CancellationToken cancellation)
    {
        _open.Clear();
        _gates.Clear();
        foreach (ItemWrite item in writes)
        {
            if (item.Gate is { } gate && !_gates.Contains(gate))
            {
                await gate.RequireAsync(isUnsure, cancellation);
                _gates.Add(gate);
            }

            if (item.Indexes is { } set && FindOpen(set) is null)
            {
                _open.Add(await set.OpenAsync(isUnsure, cancellation));
                write.RequireUnchanged(set.Layout.Catalog, _open[^1].Catalog.Modified);
            }
        }
    }

    private OpenIndexes? FindOpen(IndexSet set)
    {
        foreach (OpenIndexes open in _open)
        {
            if (open.Layout == set.Layout)
            {
                return open;
            }
        }

        return null;
    }

    /// <summary>Each item's key, and behind it that of its receipt if it has indexes.</summary>
    private Bytes[] ListKeys()
    {
        var keys = new List<Bytes>(2 * writes.Length);
        foreach (ItemWrite item in writes)
        {
            keys.Add(item.Key);
            if (item.Indexes is { } set)
            {
                keys.Add(set.Layout.ReceiptOf(item.Name));
            }
        }

        return [.. keys];
    }

    /// <summary>The items among the results for <see cref="ListKeys"/>.</summary>
    private KeyValue?[] ItemsIn(KeyValue?[] found)
    {
        var items = new KeyValue?[writes.Length];
        for (int at = 0, next = 0; at < writes.Length; next += writes[at++].Indexes is null ? 1 : 2)
        {
            items[at] = found[next];
        }

        return items;
    }

    private List<UniqueClaims> Compose(GuardedWrite write, KeyValue?[] found, Revision seen)
    {
        List<UniqueClaims> claims = [];
        ItemStep?[]? steps = decideAll?.Invoke(ItemsIn(found));
        for (int at = 0, next = 0; at < writes.Length; at++)
        {
            ItemWrite item = writes[at];
            KeyValue? before = found[next++];
            KeyValue? receipt = item.Indexes is null ? null : found[next++];
            write.RequireUnchanged(item.Key, before?.ModRevision ?? default);
            if ((steps is null ? item.Decide(before) : steps[at]) is not var (value, lease))
            {
                continue;
            }

            PutOptions? options = lease.Value == 0 ? null : new PutOptions { Lease = lease };
            write.AddItem(
                value is { } put ? Operation.Put(item.Key, put, options) : Operation.Delete(KeyRange.Single(item.Key)));
            if (item.Indexes is { } set && FindOpen(set) is { } open)
            {
                ReceiptPart[]? wanted = value is null ? null : PartsOf(item, value.Value, open);
                var change =
                    new EntryChange(item.Name, Receipt.Read(before, receipt), wanted, lease) { ChangesItem = true };
                change.AddTo(write, set.Layout, open.Catalog, seen);
                Claim(claims, open, change);
            }
        }

        return claims;
    }

    /// <returns>Null if a condition is false.</returns>
    private async ValueTask<Revision?> SendAsync(GuardedWrite write, CancellationToken cancellation)
    {
        try
        {
            return await GuardedWrites.SendAsync(store, write, cancellation);
        }
        catch (StoreException refusal)
            when (refusal.Error is StoreError.TooManyOperations or StoreError.RequestTooLarge)
        {
            string limit = refusal.Error == StoreError.TooManyOperations
                ? $"{nameof(StoreOptions.TransactionOperationsMax)}, on a server --max-txn-ops"
                : $"{nameof(StoreOptions.RequestBytesMax)}, on a server --max-request-bytes";
            throw new StoreException(
                $"{refusal.Message}. Nothing was changed: this one has {write.Conditions} conditions on what was "
                + $"read, and {write.Operations} writes of items and their entries. Split it, or raise the limit "
                + $"({limit})",
                refusal.Error);
        }
    }
}
