using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>
/// Lists a range of an index, and then watches its entries. Each write of an item puts those again, so only the items
/// that were or are in the range cost anything.
/// </summary>
internal sealed class IndexFollower<T>(DeclaredIndex<T> index, QueryRange range)
{
    private readonly IndexLayout _layout = index.Layout;

    /// <summary>
    /// The entries that the store has in the range, by name. An item that was written without the index is shown only
    /// if it has one, because only an entry's deletion would take it out again.
    /// </summary>
    private readonly Dictionary<Bytes, HashSet<Bytes>> _entries = [];

    /// <summary>A store that was restored from a backup may use a revision again for another value.</summary>
    private readonly Dictionary<Bytes, (Revision Revision, ulong Hash)> _versions = [];

    private OrderedItems<T> _items = new(range.Order);
    private ImmutableDictionary<Bytes, Exception> _unreadable = [];
    private HashSet<Bytes> _changed = [];
    private IAsyncEnumerator<WatchBatch>? _batches;
    private bool _hasListed;
    private Revision _epoch;

    public static async IAsyncEnumerable<CollectionState<T>> FollowAsync(
        DeclaredIndex<T> index,
        IndexKeeper keeper,
        QueryRange range,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var follower = new IndexFollower<T>(index, range);
        IndexKeeper.Shift shift = keeper.Join();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, shift.Ended.Token);
        try
        {
            while (true)
            {
                // After each yield this runs in the caller's synchronization context again.
                CallerContext.Leave();
                CollectionState<T>? state = null;
                try
                {
                    state = await follower.ReadNextAsync(stop.Token);
                }
                catch (OperationCanceledException) when (shift.Failure is { } failure)
                {
                    ExceptionDispatchInfo.Throw(failure);
                }

                yield return state;
            }
        }
        finally
        {
            keeper.Leave(shift);
            await follower.EndWatchAsync();
        }
    }

    private async ValueTask<CollectionState<T>> ReadNextAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                if (_batches is null)
                {
                    return TakeState(await ListAsync(stop));
                }

                if (!await _batches.MoveNextAsync() || !await TryApplyAsync(_batches.Current, stop))
                {
                    await EndWatchAsync();
                }
                else if (_changed.Count > 0)
                {
                    return TakeState(_batches.Current.Revision);
                }
            }
            catch (StoreException exception)
                when (exception.IsOfLostRevision || (exception.IsTransient && _hasListed))
            {
                // The next list has the result of the changes that were missed. The first fails like any read.
                await EndWatchAsync();
                await Task.Delay(exception.RetryDelay, stop);
            }
        }
    }

    private async ValueTask EndWatchAsync()
    {
        if (_batches is { } batches)
        {
            _batches = null;
            await batches.DisposeAsync();
        }
    }

    private async ValueTask<Revision> ListAsync(CancellationToken stop)
    {
        IndexState state;
        do
        {
            _epoch = (await index.Monitor.SettleAsync(progress: null, stop)).Epoch;
            state = await index.Monitor.Seal.ReadAsync(revision: null, stop);
        }
        while (state.Epoch != _epoch);

        Revision revision = state.Revision;
        _entries.Clear();
        var query = new RangeQuery { Keys = range.Keys, Revision = revision, KeysOnly = true };
        await foreach (KeyValue entry in index.Store.EnumerateAsync(query, stop))
        {
            Note(entry.Key, isDelete: false);
        }

        await RefreshAsync([.. _entries.Keys.Union(_versions.Keys)], revision, stop);
        // etcd refuses to watch an empty range, so this one has a key that no entry can have.
        KeyRange watched = range.IsEmpty ? KeyRange.Single(_layout.Entries) : range.Keys;
        _batches = index.Store.WatchAsync(watched, revision.Next(), cancellation: stop).GetAsyncEnumerator(stop);
        _hasListed = true;
        return revision;
    }

    /// <returns>False if the index is being built anew, so that its entries say nothing.</returns>
    private async ValueTask<bool> TryApplyAsync(WatchBatch batch, CancellationToken stop)
    {
        if ((await index.Monitor.Seal.ReadAsync(batch.Revision, stop)).Epoch != _epoch)
        {
            return false;
        }

        Bytes[] names = [.. batch.Changes.Select(change => Note(change.KeyValue.Key, change.IsDelete)).Distinct()];
        await RefreshAsync(names, batch.Revision, stop);
        return true;
    }

    /// <returns>The name of the entry's item.</returns>
    private Bytes Note(Bytes entry, bool isDelete)
    {
        Bytes name = _layout.Split(entry).Name;
        HashSet<Bytes> entries = _entries[name] = _entries.GetValueOrDefault(name) ?? [];
        if (isDelete)
        {
            entries.Remove(entry);
        }
        else
        {
            entries.Add(entry);
        }

        if (entries.Count == 0)
        {
            _entries.Remove(name);
        }

        return name;
    }

    private async ValueTask RefreshAsync(Bytes[] names, Revision revision, CancellationToken stop)
    {
        foreach (Bytes gone in names.Where(name => !_entries.ContainsKey(name)))
        {
            Remove(gone);
        }

        foreach (Bytes[] part in names.Where(_entries.ContainsKey).Chunk(IndexRepair.ItemsMax))
        {
            KeyValue?[] found = await PointReads.ReadAsync(
                index.Store, Array.ConvertAll(part, _layout.ItemOf), PointReads.At(revision), stop);
            for (int at = 0; at < part.Length; at++)
            {
                Set(part[at], found[at]);
            }
        }
    }

    private void Set(Bytes name, KeyValue? found)
    {
        (Revision, ulong) version = found is null ? default : (found.ModRevision, Hash64.Compute(found.Value.Span));
        if (_versions.GetValueOrDefault(name) == version)
        {
            return;
        }

        Remove(name);
        try
        {
            if (found is null || !TryAdd(name, index.Collection.Read(found)))
            {
                return;
            }
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // One bad value must not stop every program that follows the range.
            _unreadable = _unreadable.Add(name, exception);
        }

        _versions[name] = version;
        _changed.Add(name);
    }

    /// <summary>An item with several keys in the range has the place of its first.</summary>
    /// <returns>False if its value has none: it was written without the index, and its entries will go.</returns>
    private bool TryAdd(Bytes name, T value)
    {
        Bytes[] entries = [.. index.KeysOf(value).Select(key => _layout.EntryOf(key, name)).Where(range.Contains)];
        if (entries.Length > 0)
        {
            _items = _items.With(name, entries.Min(range.Order), value);
        }

        return entries.Length > 0;
    }

    private void Remove(Bytes name)
    {
        if (_versions.Remove(name))
        {
            _items = _items.Without(name);
            _unreadable = _unreadable.Remove(name);
            _changed.Add(name);
        }
    }

    private CollectionState<T> TakeState(Revision revision)
    {
        var state = new CollectionState<T>(revision, _items, _unreadable, _changed);
        _changed = [];
        return state;
    }
}
