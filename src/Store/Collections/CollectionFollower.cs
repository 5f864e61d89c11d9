using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections;

/// <summary>Lists a collection, applies its changes, and lists it again when some were compacted.</summary>
internal sealed class CollectionFollower<T>(IKeelsonStore store, StoreCollection<T> collection, QueryRange range)
{
    private readonly ImmutableSortedDictionary<Bytes, T>.Builder _items =
        ImmutableSortedDictionary.CreateBuilder<Bytes, T>(range.Order);

    private readonly ImmutableDictionary<Bytes, Exception>.Builder _unreadable =
        ImmutableDictionary.CreateBuilder<Bytes, Exception>();

    /// <summary>A store that was restored from a backup may use a revision again for another value.</summary>
    private readonly Dictionary<Bytes, (Revision Revision, ulong Hash)> _versions = [];

    private HashSet<Bytes> _changed = [];

    public static async IAsyncEnumerable<CollectionState<T>> FollowAsync(
        IKeelsonStore store,
        StoreCollection<T> collection,
        QueryRange range,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        CallerContext.Leave();
        var follower = new CollectionFollower<T>(store, collection, range);
        for (bool isFirst = true; ; isFirst = false)
        {
            Revision listed = await follower.ListAsync(isFirst, cancellation);
            yield return follower.TakeState(listed);

            // After each yield this runs in the caller's synchronization context again.
            CallerContext.Leave();
            if (range.IsEmpty)
            {
                // Nothing can change there, and etcd refuses to watch it.
                await Task.Delay(Timeout.Infinite, cancellation);
            }

            await using IAsyncEnumerator<WatchBatch> batches = store
                .WatchAsync(range.Keys, listed.Next(), cancellation: cancellation)
                .GetAsyncEnumerator(cancellation);
            while (await TryMoveAsync(batches, cancellation))
            {
                follower.Apply(batches.Current);
                if (follower._changed.Count > 0)
                {
                    yield return follower.TakeState(batches.Current.Revision);
                    CallerContext.Leave();
                }
            }
        }
    }

    private static bool NeedsNewList(StoreException exception) => exception.IsTransient || exception.IsOfLostRevision;

    /// <summary>False if the collection must be listed again.</summary>
    private static async ValueTask<bool> TryMoveAsync(
        IAsyncEnumerator<WatchBatch> batches, CancellationToken cancellation)
    {
        TimeSpan delay = RetryDelays.UntilReady;
        try
        {
            if (await batches.MoveNextAsync())
            {
                return true;
            }
        }
        catch (StoreException exception) when (NeedsNewList(exception))
        {
            // The next list has the result of the changes that were missed.
            delay = exception.RetryDelay;
        }

        await Task.Delay(delay, cancellation);
        return false;
    }

    /// <param name="isFirst">The first list fails like any read: the store may be configured wrongly.</param>
    private async ValueTask<Revision> ListAsync(bool isFirst, CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                return await ListOnceAsync(cancellation);
            }
            catch (StoreException exception) when (NeedsNewList(exception) && !(isFirst && exception.IsTransient))
            {
                await Task.Delay(RetryDelays.AfterFailure, cancellation);
            }
        }
    }

    private async ValueTask<Revision> ListOnceAsync(CancellationToken cancellation)
    {
        HashSet<Bytes> gone = [.. _versions.Keys];
        Revision? listed = null;
        var pages = new RangePages(store, range.Keys);
        while (await pages.ReadAsync(cancellation) is { } page)
        {
            listed ??= page.Revision;
            foreach (KeyValue found in page.KeyValues)
            {
                gone.Remove(collection.NameOf(found));
                Set(found);
            }
        }

        foreach (Bytes name in gone)
        {
            Remove(name);
        }

        return listed!.Value;
    }

    private void Apply(WatchBatch batch)
    {
        foreach (WatchChange change in batch.Changes)
        {
            if (change.IsDelete)
            {
                Remove(collection.NameOf(change.KeyValue));
            }
            else
            {
                Set(change.KeyValue);
            }
        }
    }

    private void Set(KeyValue found)
    {
        Bytes name = collection.NameOf(found);
        (Revision, ulong) version = (found.ModRevision, Hash64.Compute(found.Value.Span));
        if (_versions.GetValueOrDefault(name) == version || (!_versions.ContainsKey(name) && collection.IsLock(found)))
        {
            return;
        }

        Remove(name);
        _versions[name] = version;
        _changed.Add(name);
        try
        {
            _items[name] = collection.Read(found);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // One bad value must not stop every program that follows the collection.
            _unreadable[name] = exception;
        }
    }

    private void Remove(Bytes name)
    {
        _items.Remove(name);
        _unreadable.Remove(name);
        if (_versions.Remove(name))
        {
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
