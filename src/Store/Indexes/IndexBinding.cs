using Keelson.Store.Collections;
using Keelson.Store.Host.Threads;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>
/// Finds the stored index that a declaration stands for, or begins one beside those of other versions of the program.
/// The definitions must be equal. The code that a selector calls cannot be compared, but its results can.
/// </summary>
internal sealed class IndexBinding(DeclaredIndex index)
{
    /// <summary>A selector that depends on the time would otherwise get a new index at every start.</summary>
    private const int AlikeMax = 8;

    private readonly TurnLock _sampling = new();
    private volatile BoundIndex _bound = new(default, IsOwn: false);

    /// <summary>An item for which a stored index has had other keys; null if none has shown.</summary>
    private volatile byte[]? _differing;

    /// <summary>The default until it is known.</summary>
    public IndexId Id => _bound.Id;

    private IndexLayout Layout => index.Layout;

    /// <summary>After a restore, the catalog may have given that number to another index.</summary>
    public bool IsListed(IndexId id, IndexCatalog? catalog) =>
        catalog?.Seal == id.Seal && catalog.Find(id.Number)?.Definition == index.Definition;

    /// <summary>The index's latest state.</summary>
    public async ValueTask<IndexState> OpenAsync(CancellationToken cancellation)
    {
        while (true)
        {
            CatalogState state = await index.Set.ReadAsync(revision: null, cancellation);
            if (Id is var id && IsListed(id, state.Catalog) && state.Of(id) is { } open)
            {
                return open;
            }

            if (state.Catalog is not { } catalog)
            {
                await index.Set.BeginAsync(state, cancellation);
            }
            else if (await AdoptAsync(catalog, state, cancellation) is { } sample)
            {
                await AddAsync(catalog, sample, cancellation);
            }
        }
    }

    /// <summary>Gives up a stored index that has other keys for an item than the selector returns.</summary>
    /// <param name="isShared">Whether another build may have computed them.</param>
    /// <returns>False if that cannot help, because it has happened before.</returns>
    public bool TryLeave(IndexId id, Bytes name, bool isShared = false)
    {
        BoundIndex bound = _bound;
        if (bound.Id != id)
        {
            return true;
        }

        if (bound.IsOwn && !isShared)
        {
            return false;
        }

        _differing = name.Span.ToArray();
        Interlocked.CompareExchange(ref _bound, new BoundIndex(default, IsOwn: false), bound);
        index.Feed.Interrupt(Outdated());
        return true;
    }

    public StaleReadException Outdated() =>
        new($"{index} was built anew while it was read: begin again at the first page");

    public InvalidOperationException Mismatch(Bytes name) => new(
        $"{index} has other keys for \"{name}\" than its selector returns. A selector must depend on the value alone, "
        + "and not on the time or on other state. Once it does, call DropIndexAsync to build the index anew");

    /// <summary>Looks for a stored index that agrees with the selector. Concurrent callers share that work.</summary>
    /// <returns>If there is none, an item in which one has differed, or an empty name. Otherwise null.</returns>
    private async ValueTask<Bytes?> AdoptAsync(IndexCatalog catalog, CatalogState state, CancellationToken cancellation)
    {
        ListedIndex[] alike = [.. catalog.Indexes.Where(listed => listed.Definition == index.Definition).Reverse()];
        Bytes sample = _differing ?? [];
        Bytes[] known = Array.FindAll(
            [.. Array.ConvertAll(alike, static listed => listed.Sample), sample], static name => !name.IsEmpty);
        BoundIndex before = _bound;
        await _sampling.EnterAsync(cancellation);
        try
        {
            if (!ReferenceEquals(_bound, before) || IsListed(before.Id, catalog))
            {
                return null;
            }

            foreach (ListedIndex listed in alike)
            {
                var id = new IndexId(catalog.Seal, listed.Number);
                (Bytes? found, QueryRange? rest) =
                    await index.Comparison.BeginAsync(state.Of(id)!, listed, known, cancellation);
                if (found is not { } differing)
                {
                    Bind(id);
                    index.Comparison.FinishLater(id, rest);
                    return null;
                }

                sample = differing;
            }

            return alike.Length < AlikeMax ? sample : throw Mismatch(sample);
        }
        catch (StoreException exception) when (exception.Error == StoreError.Compacted)
        {
            // The caller reads a later state.
            return null;
        }
        finally
        {
            _sampling.Exit();
        }
    }

    /// <summary>Does nothing if the catalog has changed.</summary>
    private async ValueTask AddAsync(IndexCatalog catalog, Bytes sample, CancellationToken cancellation)
    {
        IndexCatalog kept = catalog;
        if (index.Store is KeyValueStore { IsReplicated: false })
        {
            // No other version of the program can have this directory open, so nobody uses its index.
            IEnumerable<int> used = index.Set.ListOpen(catalog).Indexes.Select(static open => open.Number);
            kept = catalog.Without(catalog.Indexes.Where(
                listed => listed.Definition.Name == index.Definition.Name && !used.Contains(listed.Number)));
            await index.Store.DeleteAsync(KeyRange.Prefix(Layout.RootOfFormat1(index.Definition.Name)), cancellation);
        }

        var id = new IndexId(catalog.Seal, catalog.Next);
        IndexCatalog added = kept.With(index.Definition, sample);
        if (await index.Set.ReplaceAsync(catalog, added, index.Comparison.RecordOfNew(id), cancellation))
        {
            index.Comparison.NoteAgreement(id);
            Bind(id);
        }
    }

    private void Bind(IndexId id)
    {
        if (Interlocked.Exchange(ref _bound, new BoundIndex(id, IsOwn: _differing is not null)).Id != default)
        {
            // The former index may have been dropped before its comparison had ended.
            index.Feed.Interrupt(Outdated());
        }
    }

    /// <param name="IsOwn">Whether it was chosen after another had shown a difference.</param>
    private sealed record BoundIndex(IndexId Id, bool IsOwn);
}
