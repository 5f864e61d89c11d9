using Keelson.Base.Identity;
using Keelson.Store.Collections;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>The indexes that a program declares for one prefix of one store, and that prefix's catalog.</summary>
internal sealed class IndexSet
{
    private readonly Lock _declaring = new();
    private volatile DeclaredIndex[] _declared = [];
    private volatile IndexCatalog? _catalog;

    /// <summary>The last result of <see cref="OpenAsync"/>, which nearly every write needs again.</summary>
    private volatile OpenIndexes? _open;

    public IndexSet(IKeelsonStore store, IndexLayout layout) =>
        (Store, Layout, Turns) = (store, layout, new WriterTurns(this));

    public IKeelsonStore Store { get; }

    public IndexLayout Layout { get; }

    public WriterTurns Turns { get; }

    public DeclaredIndex[] Declared => _declared;

    /// <summary>The newest that this program has read; null if it has found none.</summary>
    public IndexCatalog? Catalog => _catalog;

    /// <summary>Returns the earlier declaration if there is an equal one.</summary>
    public DeclaredIndex Declare(
        IndexDefinition definition, Type valueType, Delegate selector, Func<StoredItem, Bytes[]> select)
    {
        lock (_declaring)
        {
            bool IsEqual(DeclaredIndex other) => other.Definition == definition && other.ValueType == valueType;
            if (Array.Find(_declared, IsEqual) is not { } index)
            {
                _declared = [.. _declared, index = new DeclaredIndex(this, definition, valueType, selector, select)];
            }

            return index;
        }
    }

    /// <param name="revision">Null for a linearizable read.</param>
    public async ValueTask<CatalogState> ReadAsync(Revision? revision, CancellationToken cancellation)
    {
        try
        {
            var query = new RangeQuery { Keys = KeyRange.Prefix(Layout.State), Revision = revision };
            RangeResult read = await LatestReads.RangeAsync(Store, query, new StoreCaller(cancellation));
            var state = new CatalogState(Layout, revision ?? read.Revision, read.KeyValues, _catalog);
            if (revision is null)
            {
                _catalog = state.Catalog;
                Turns.Hear(state);
            }

            return state;
        }
        catch (StoreException denial) when (denial.Error == StoreError.PermissionDenied)
        {
            throw new StoreException(
                denial.Error,
                new IOException($"the indexes of {Layout.Items} need the prefix keelson/index/{Layout.Items}", denial));
        }
    }

    /// <summary>
    /// A catalog that has all declared indexes, and their numbers. A write is on the condition that it is unchanged.
    /// </summary>
    /// <param name="isUnsure">Whether the one that this program knows may have failed that condition.</param>
    public ValueTask<OpenIndexes> OpenAsync(bool isUnsure, CancellationToken cancellation) =>
        !isUnsure && _open is { } open && IsCurrent(open) && Turns.OthersTurn.IsCompleted
            ? new(open)
            : OpenAnewAsync(isUnsure, cancellation);

    /// <summary>Those declared indexes that are known to be in a catalog.</summary>
    public OpenIndexes ListOpen(IndexCatalog catalog)
    {
        var open = new List<(DeclaredIndex, int)>(_declared.Length);
        foreach (DeclaredIndex index in _declared)
        {
            if (index.Binding.Id is var id && index.Binding.IsListed(id, catalog))
            {
                open.Add((index, id.Number));
            }
        }

        return new OpenIndexes(Layout, catalog, [.. open]);
    }

    /// <summary>
    /// Whether a catalog has an index that this program does not declare. Another version may keep that index instead
    /// of one of this program's.
    /// </summary>
    public bool HasRivals(IndexCatalog catalog)
    {
        for (int at = 0; at < catalog.Indexes.Count; at++)
        {
            if (!Declares(new IndexId(catalog.Seal, catalog.Indexes[at].Number)))
            {
                return true;
            }
        }

        return false;
    }

    public bool Declares(IndexId id)
    {
        foreach (DeclaredIndex index in _declared)
        {
            if (index.Binding.Id == id)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// No write of a version without an index may come between the check of that index and a write that relies on it.
    /// </summary>
    public void GuardAgainstRivals(GuardedWrite write, IndexState settled)
    {
        if (HasRivals(settled.Catalog))
        {
            write.RequireQuiet(Layout.BypassOf(settled.Id.Number), settled.Revision);
        }
    }

    /// <summary>Takes one step towards a catalog that counts. Does nothing if the state has changed.</summary>
    public async ValueTask BeginAsync(CatalogState state, CancellationToken cancellation)
    {
        // The catalog names its seal's revision, which is known only once that is written.
        Operation[] writes = state is { Seal: { } seal, Stored: null }
            ? [Operation.Put(Layout.Catalog, new IndexCatalog(seal.ModRevision, Next: 1, []).Encode())]
            : [.. Layout.Content.Select(Operation.Delete), Operation.Put(Layout.Seal, IndexCatalog.Format)];
        Condition[] unchanged =
        [
            Condition.Unchanged(Layout.Seal, state.Seal?.ModRevision ?? default),
            Condition.Unchanged(Layout.Catalog, state.Stored?.ModRevision ?? default),
        ];
        await Store.TransactAsync(new Transaction { When = unchanged, Then = writes }, cancellation);
    }

    /// <summary>Stores a changed catalog, and deletes the indexes that it lacks.</summary>
    /// <param name="further">A write that goes with it.</param>
    /// <returns>False if the catalog has changed since it was read.</returns>
    public async ValueTask<bool> ReplaceAsync(
        IndexCatalog before, IndexCatalog after, Operation? further, CancellationToken cancellation)
    {
        var write = new GuardedWrite();
        write.RequireUnchanged(Layout.Catalog, before.Modified);
        write.Add(Operation.Put(Layout.Catalog, after.Encode()));
        if (further is not null)
        {
            write.Add(further);
        }

        IEnumerable<KeyRange> gone =
            before.Indexes.Except(after.Indexes).SelectMany(each => Layout.KeysOf(each.Number));
        bool keepsReceipts = before.Indexes.Intersect(after.Indexes).Any();
        foreach (KeyRange keys in keepsReceipts ? gone : gone.Append(KeyRange.Prefix(Layout.Receipts)))
        {
            write.Add(Operation.Delete(keys));
        }

        return (await Store.TransactAsync(write.Finish(), cancellation)).Succeeded;
    }

    private bool IsCurrent(OpenIndexes open)
    {
        bool isCurrent = ReferenceEquals(open.Catalog, _catalog) && open.Indexes.Length == _declared.Length;
        foreach ((DeclaredIndex index, int number) in open.Indexes)
        {
            isCurrent &= index.Binding.Id == new IndexId(open.Catalog.Seal, number);
        }

        return isCurrent;
    }

    private async ValueTask<OpenIndexes> OpenAnewAsync(bool isUnsure, CancellationToken cancellation)
    {
        IndexCatalog? catalog = isUnsure ? (await ReadAsync(null, cancellation)).Catalog : _catalog;
        await Turns.OthersTurn.WaitAsync(cancellation);
        while (true)
        {
            DeclaredIndex[] declared = _declared;
            if (catalog is not null && ListOpen(catalog) is var open && open.Indexes.Length == declared.Length)
            {
                return _open = open;
            }

            foreach (DeclaredIndex index in declared)
            {
                catalog = (await index.Binding.OpenAsync(cancellation)).Catalog;
            }
        }
    }
}

/// <summary>Declared indexes, each with its number in a catalog.</summary>
internal sealed record OpenIndexes(
    IndexLayout Layout, IndexCatalog Catalog, (DeclaredIndex Index, int Number)[] Indexes);
