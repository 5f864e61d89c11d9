using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections.Queries;

/// <summary>
/// Lists a query's items and applies their changes. It lists them again when changes were missed. A query with a window
/// does so for each change in it too, because then an item that it has never read may move up.
/// </summary>
internal sealed class QueryFollower<T>(QueryPlan<T> plan)
{
    private readonly StoreCollection<T> _collection = plan.Source.Collection;
    private readonly ChangeFeed _feed = plan.Source.FeedOf(plan.Range);
    private readonly OrderedItems<T>.Builder _items = new(plan.Range.Order);

    private readonly ImmutableDictionary<Bytes, Exception>.Builder _unreadable =
        ImmutableDictionary.CreateBuilder<Bytes, Exception>();

    /// <summary>A store that was restored from a backup may use a revision again for another value.</summary>
    private readonly Dictionary<Bytes, (Revision Revision, ulong Hash)> _versions = [];

    private HashSet<Bytes> _changed = [];
    private FeedSubscription? _subscription;
    private bool _hasListed;

    public static async IAsyncEnumerable<CollectionState<T>> FollowAsync(
        QueryPlan<T> plan, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var follower = new QueryFollower<T>(plan);
        try
        {
            while (true)
            {
                // After each yield this runs in the caller's synchronization context again.
                CallerContext.Leave();
                yield return follower.TakeState(await follower.AdvanceAsync(cancellation));
            }
        }
        finally
        {
            follower.Unsubscribe();
        }
    }

    /// <summary>An unchanged item gets another place when its first entry enters or leaves a window.</summary>
    private static (Revision, ulong) VersionOf(KeyValue item, Bytes entry) =>
        (item.ModRevision, Hash64.Compute(item.Value.Span, Hash64.Compute(entry.Span)));

    /// <returns>The revision of the next state.</returns>
    private async ValueTask<Revision> AdvanceAsync(CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                if (plan.Range.IsEmpty)
                {
                    // Nothing can change there, and etcd refuses to watch it.
                    await Task.Delay(_hasListed ? Timeout.Infinite : 0, cancellation);
                    return await ListAsync(cancellation);
                }

                if (_subscription is null)
                {
                    _subscription = await _feed.SubscribeAsync(cancellation);
                    return await ListAsync(cancellation);
                }

                (IEnumerable<PlacedChange> changes, Revision revision) = await _subscription.TakeAsync(cancellation);
                revision = plan.HasWindow ? await ListAsync(cancellation) : Apply(changes, revision);
                if (_changed.Count > 0)
                {
                    return revision;
                }
            }
            catch (StaleReadException)
            {
                Unsubscribe();
            }
            catch (StoreException exception) when (exception.IsOfLostRevision || (exception.IsTransient && _hasListed))
            {
                // The next list has the result of the changes that were missed. The first fails like any read.
                Unsubscribe();
                await Task.Delay(exception.RetryDelay, cancellation);
            }
        }
    }

    private void Unsubscribe()
    {
        _subscription?.Dispose();
        _subscription = null;
    }

    private async ValueTask<Revision> ListAsync(CancellationToken cancellation)
    {
        _subscription?.Widen();
        HashSet<Bytes> found = [];
        var cursor = new QueryCursor<T>(plan, place: null)
        {
            // One bad value must not stop every program that follows the collection.
            Unreadable = (item, exception) =>
            {
                if (found.Add(item.Key) && TryRenew(item, entry: default, out Bytes name))
                {
                    _unreadable[name] = exception;
                }
            },
        };
        (long count, Bytes last) = (0, default);
        do
        {
            foreach (((Bytes entry, KeyValue stored), CollectionItem<T> item) in
                await cursor.ReadAsync(cursor.NextSize, cancellation))
            {
                (count, last) = (count + 1, entry);
                // An item with several entries has the place of its first.
                if (found.Add(stored.Key) && TryRenew(stored, entry, out Bytes name))
                {
                    _items.Add(name, entry, item.Value);
                }
            }
        }
        while (!cursor.HasEnded);

        foreach (Bytes gone in _versions.Keys.Where(key => !found.Contains(key)).ToList())
        {
            Remove(gone);
        }

        QueryRange window = count == plan.Taken && count > 0 ? plan.Range.UpTo(last) : plan.Range;
        // Any deletion may have been among the items that are skipped.
        _subscription?.Narrow(cursor.Moment!.Revision, plan.Skipped > 0 ? null : window, found);
        _hasListed = true;
        return cursor.Moment!.Revision;
    }

    private Revision Apply(IEnumerable<PlacedChange> changes, Revision revision)
    {
        foreach ((WatchChange change, Bytes[]? entries) in changes)
        {
            KeyValue item = change.KeyValue;
            Remove(item.Key);
            try
            {
                if (entries is not [])
                {
                    Add(item);
                }
            }
            catch (Exception exception) when (exception is not OutOfMemoryException)
            {
                TryRenew(item, entry: default, out Bytes name);
                _unreadable[name] = exception;
            }
        }

        return revision;
    }

    private void Add(KeyValue item)
    {
        T value = _collection.Decode(item);
        Bytes[] entries = Array.FindAll(plan.Source.EntriesOf(_collection.NameOf(item), value), plan.Range.Contains);
        if (entries.Length > 0 && plan.Filter?.Invoke(value) != false
            && entries.Min(plan.Range.Order) is var first && TryRenew(item, first, out Bytes name))
        {
            _items.Add(name, first, value);
        }
    }

    /// <summary>Makes room for an item, unless the view has this version of it already.</summary>
    private bool TryRenew(KeyValue item, Bytes entry, out Bytes name)
    {
        name = _collection.NameOf(item);
        (Revision, ulong) version = VersionOf(item, entry);
        if (_versions.GetValueOrDefault(item.Key) == version)
        {
            return false;
        }

        Remove(item.Key);
        _versions[item.Key] = version;
        _changed.Add(name);
        return true;
    }

    private void Remove(Bytes key)
    {
        if (_versions.Remove(key))
        {
            var name = new Bytes(key.Memory[_collection.Prefix.Length..]);
            _items.Remove(name);
            _unreadable.Remove(name);
            _changed.Add(name);
        }
    }

    private CollectionState<T> TakeState(Revision revision)
    {
        var state = new CollectionState<T>(revision, _items.ToImmutable(), _unreadable.ToImmutable(), _changed);
        _changed = [];
        return state;
    }
}
