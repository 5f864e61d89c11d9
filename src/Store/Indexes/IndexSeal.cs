using Keelson.Base.Identity;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>Reads and writes the state of an index, and begins the index where the store has none of its own.</summary>
/// <param name="keyType">See <see cref="IndexKeys.Describe"/>.</param>
internal sealed class IndexSeal(IKeelsonStore store, IndexLayout layout, string keyType)
{
    private readonly Bytes _seal = IndexState.EncodeSeal(keyType);
    private readonly KeyRange _keys = KeyRange.Between(layout.Seal, QueryRange.OfKey(layout.Mark).End);
    private long _epoch;

    /// <summary>That of the state which was last opened; 0 before. A write is on the condition that it holds.</summary>
    public Revision Epoch => Volatile.Read(ref _epoch);

    /// <param name="revision">Null for a linearizable read.</param>
    public async ValueTask<IndexState> ReadAsync(Revision? revision, CancellationToken cancellation)
    {
        RangeResult read;
        try
        {
            var query = new RangeQuery { Keys = _keys, Revision = revision };
            read = await LatestReads.RangeAsync(store, query, new StoreCaller(cancellation));
        }
        catch (StoreException denial) when (denial.Error == StoreError.PermissionDenied)
        {
            throw new StoreException(
                denial.Error, new IOException($"{layout} needs the prefix keelson/index/{layout.Items}", denial));
        }

        (KeyValue? seal, KeyValue? mark) = (null, null);
        foreach (KeyValue found in read.KeyValues)
        {
            if (found.Key == layout.Seal)
            {
                seal = found;
            }
            else if (found.Key == layout.Mark)
            {
                mark = found;
            }
        }

        return new IndexState(revision ?? read.Revision, seal, mark);
    }

    /// <summary>The latest state, which has a <see cref="IndexState.Through"/>.</summary>
    /// <exception cref="InvalidOperationException">The store has another index of this name.</exception>
    public async ValueTask<IndexState> OpenAsync(CancellationToken cancellation)
    {
        while (true)
        {
            IndexState state = await ReadAsync(revision: null, cancellation);
            if (state.Seal is { } seal && seal.Value != _seal)
            {
                throw new InvalidOperationException(
                    $"expected keys of the type {keyType} in {layout}, found {state.ReadKeyType()}: give this index a "
                    + "new name, or call DropIndexAsync once no program declares the other");
            }

            if (state.Through is not null)
            {
                Volatile.Write(ref _epoch, state.Epoch);
                return state;
            }

            // A mark names its seal's revision, which is known only once that is written.
            await (state is { Seal: not null, Mark: null }
                ? MarkAsync(state, through: default, cancellation)
                : BeginAsync(state, cancellation));
        }
    }

    /// <summary>Does nothing if the state has changed: another program's mark is as good.</summary>
    public ValueTask MarkAsync(IndexState state, Revision through, CancellationToken cancellation) =>
        ReplaceAsync(state, [Operation.Put(layout.Mark, state.EncodeMark(through))], cancellation);

    /// <summary>Without a seal and its mark, nothing says that the entries and receipts are this store's.</summary>
    private ValueTask BeginAsync(IndexState state, CancellationToken cancellation) => ReplaceAsync(
        state,
        [
            Operation.Delete(KeyRange.Between(layout.Root, layout.Seal)),
            Operation.Put(layout.Seal, _seal),
            Operation.Delete(KeyRange.Single(layout.Mark)),
        ],
        cancellation);

    private async ValueTask ReplaceAsync(IndexState state, Operation[] writes, CancellationToken cancellation)
    {
        Condition[] unchanged =
        [
            Condition.Unchanged(layout.Seal, state.Epoch),
            Condition.Unchanged(layout.Mark, state.Mark?.ModRevision ?? default),
        ];
        await store.TransactAsync(new Transaction { When = unchanged, Then = writes }, cancellation);
    }
}
