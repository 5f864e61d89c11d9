using System.Runtime.CompilerServices;
using Keelson.Base;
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
    /// reads older changes from the revision history. The watch goes on by itself after a lost connection, and after a
    /// member has taken the others' data.
    /// </summary>
    /// <param name="keys">The keys to watch.</param>
    /// <param name="from">
    /// The first revision to return. Null means changes after the enumeration has begun, which is later than the return
    /// of this method. To miss nothing after a read, pass the read's revision plus one.
    /// </param>
    /// <param name="options">What the changes include.</param>
    /// <param name="cancellation">Cancels the watch.</param>
    /// <exception cref="StoreException">
    /// Compacted: <paramref name="from"/>, or the next revision of a slow consumer, is older than the compact revision;
    /// or the changes of one revision take more than 2 GiB, or than <see cref="StoreOptions.Within"/> allows.
    /// Stopped: the store was closed or has failed. EmptyKey.
    /// TooManyRequests: the store's watches already take all the memory that they may use.
    /// </exception>
    public async IAsyncEnumerable<WatchBatch> WatchAsync(
        KeyRange keys,
        Revision? from = null,
        WatchChangesOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        // etcd's watch treats the empty key as the smallest possible key, so it would never report anything.
        Refuse(keys == default ? StoreError.EmptyKey : StoreError.None);
        WarnOfPrefix(keys);
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        Revision next = from ?? default;
        if (IsReplicated && next.Value == 0)
        {
            next = Revision.Next();
        }

        while (true)
        {
            using WatchSubscription subscription = await SubscribeAsync(cancellation);
            subscription.Create(new WatchRequest
            {
                Key = keys.Start,
                RangeEnd = keys.End,
                StartRevision = next,
                PreviousKeyValue = options?.ReturnPrevious ?? false,
                // Without progress, an idle watch would resume at a revision that was compacted long ago.
                ProgressNotify = IsReplicated,
            });
            options?.Progress?.Attach(subscription.RequestProgress);
            await CallerThread.LeaveAsync();
            while (await subscription.WaitAsync(cancellation))
            {
                while (subscription.TryTake(out WatchItem? item))
                {
                    // Checked here too, because a consumer that is slower than the writers never waits.
                    cancellation.ThrowIfCancellationRequested();
                    switch (item)
                    {
                        case WatchItem.Compacted { Reason: not "" } tooLarge:
                            throw StoreException.Because(StoreError.Compacted, tooLarge.Reason);
                        case WatchItem.Compacted:
                            throw new StoreException(StoreError.Compacted);
                        // An empty range is refused as malformed, but has no changes to miss.
                        case WatchItem.Refused { Error: not StoreError.Malformed } refused:
                            throw StoreException.Because(refused.Error, refused.Reason);
                        case WatchItem.Progress when item.HeaderRevision >= next:
                            next = item.HeaderRevision.Next();
                            if (options?.Progress is not null)
                            {
                                yield return new WatchBatch([], item.HeaderRevision);
                            }

                            break;
                        case WatchItem.Events events:
                            next = events.Covered.Next();
                            yield return WatchBatch.Decode(events);
                            break;
                    }
                }

                // Needed for each item, because the consumer continues the enumeration on its own thread.
                await CallerThread.LeaveAsync();
            }

            await WaitToResumeAsync(cancellation);
        }
    }

    private async ValueTask<WatchSubscription> SubscribeAsync(CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                return Engine.Watches.Open();
            }
            catch (StoreException exception) when (IsStopped(exception))
            {
                await CallerThread.LeaveAsync();
                await WaitToResumeAsync(cancellation);
            }
        }
    }

    /// <summary>A member ends its watches for a snapshot, for a repair, and while its disk stalls.</summary>
    /// <exception cref="StoreException">Stopped: the store does not come back.</exception>
    private async ValueTask WaitToResumeAsync(CancellationToken cancellation)
    {
        if (IsReplicated && !_isDisposed)
        {
            await Task.Delay(RetryDelays.UntilReady, cancellation);
        }

        StoreException stopped = Stopped();
        if (!IsReplicated || !stopped.IsTransient)
        {
            throw stopped;
        }
    }
}
