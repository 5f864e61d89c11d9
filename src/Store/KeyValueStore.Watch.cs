using System.Runtime.CompilerServices;
using Keelson.Base.Identity;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Threads;
using Keelson.Store.Watch;

namespace Keelson.Store;

// Watches: every change of some keys, from any readable revision on.
public sealed partial class KeyValueStore
{
    /// <summary>
    /// Returns the changes of <paramref name="keys"/> until it is cancelled: in order, without gaps or repetitions, and
    /// with all changes of one revision together. A slow consumer costs the store a cursor and no memory, because it
    /// reads older changes from the revision history.
    /// </summary>
    /// <param name="keys">The keys to watch.</param>
    /// <param name="from">
    /// The first revision to return. Null means changes after the enumeration has begun, which is later than the return
    /// of this method. To miss nothing after a read, pass the read's revision plus one.
    /// </param>
    /// <param name="options">What the changes include.</param>
    /// <param name="cancellation">Cancels the watch.</param>
    /// <exception cref="StoreException">
    /// Compacted: <paramref name="from"/>, or the next revision of a slow consumer, is older than the compact revision.
    /// Stopped: the store was closed or has failed. EmptyKey.
    /// </exception>
    public async IAsyncEnumerable<WatchBatch> WatchAsync(
        KeyRange keys,
        Revision? from = null,
        WatchChangesOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        // etcd's watch treats the empty key as the smallest possible key, so it would never report anything.
        Refuse(keys == default ? StoreError.EmptyKey : StoreError.None);
        WarnOfPrefix(keys);
        using WatchSubscription subscription = Engine.Watches.Open();
        subscription.Create(new WatchRequest
        {
            Key = keys.Start,
            RangeEnd = keys.End,
            StartRevision = from ?? default,
            PreviousKeyValue = options?.ReturnPrevious ?? false,
        });
        while (true)
        {
            // Needed for each item, because the consumer continues the enumeration on its own thread.
            await CallerThread.LeaveAsync();
            if (!await subscription.WaitAsync(cancellation))
            {
                throw Stopped();
            }

            while (subscription.TryTake(out WatchItem? item))
            {
                // Checked here too, because a consumer that is slower than the writers never waits.
                cancellation.ThrowIfCancellationRequested();
                if (item is WatchItem.Compacted)
                {
                    throw new StoreException(StoreError.Compacted);
                }

                if (item is WatchItem.Events events)
                {
                    yield return WatchBatch.Decode(events);
                }
            }
        }
    }
}
