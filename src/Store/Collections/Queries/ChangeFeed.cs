using Keelson.Base.Identity;
using Keelson.Store.Host.Proposals;

namespace Keelson.Store.Collections.Queries;

/// <summary>
/// Follows some keys for all views of one index, so that each change is received and placed once. It runs while it has
/// subscribers, and gives each only the changes that concern it.
/// </summary>
/// <param name="entriesOf">Returns null for an item that cannot be read, which concerns every view.</param>
internal sealed class ChangeFeed(IKeelsonStore store, KeyRange keys, Func<KeyValue, Bytes[]?> entriesOf)
{
    private readonly Lock _lock = new();
    private Run? _run;

    /// <summary>It gets every change after any revision that a linearizable read shows from now on.</summary>
    public async ValueTask<FeedSubscription> SubscribeAsync(CancellationToken cancellation)
    {
        Run run;
        FeedSubscription subscription;
        bool isFirst;
        lock (_lock)
        {
            run = _run ??= new Run();
            isFirst = run.Subscribers.Length == 0;
            subscription = new FeedSubscription(each => Leave(run, each));
            run.Subscribers = [.. run.Subscribers, subscription];
        }

        try
        {
            if (isFirst)
            {
                _ = FollowAsync(run);
            }

            await run.Started.Task.WaitAsync(cancellation);
            return subscription;
        }
        catch
        {
            subscription.Dispose();
            throw;
        }
    }

    /// <summary>Ends all subscriptions, so that their views list their items again.</summary>
    public void Interrupt(StaleReadException reason)
    {
        FeedSubscription[] subscribers;
        lock (_lock)
        {
            subscribers = _run?.Subscribers ?? [];
        }

        foreach (FeedSubscription subscriber in subscribers)
        {
            subscriber.Fail(reason);
            subscriber.Dispose();
        }
    }

    private PlacedChange Place(WatchChange change) => new(change, change.IsDelete ? [] : entriesOf(change.KeyValue));

    private void Retire(Run run) => Interlocked.CompareExchange(ref _run, null, run);

    private void Leave(Run run, FeedSubscription subscription)
    {
        lock (_lock)
        {
            run.Subscribers = Array.FindAll(run.Subscribers, other => other != subscription);
            if (run.Subscribers.Length > 0)
            {
                return;
            }

            Retire(run);
        }

        run.Stop.Cancel();
    }

    private async Task FollowAsync(Run run)
    {
        Exception end = new StoreException(StoreError.Stopped);
        try
        {
            var any = new RangeQuery { Keys = KeyRange.Single(keys.Start), CountOnly = true };
            Revision start = (await LatestReads.RangeAsync(store, any, new StoreCaller(run.Stop.Token))).Revision;
            run.Started.SetResult();
            await foreach (WatchBatch batch in store.WatchAsync(keys, start.Next(), cancellation: run.Stop.Token))
            {
                PlacedChange[] changes = [.. batch.Changes.Select(Place)];
                Array.ForEach(run.Subscribers, subscriber => subscriber.Offer(changes, batch.Revision));
            }
        }
        catch (Exception exception)
        {
            end = exception;
        }

        lock (_lock)
        {
            Retire(run);
        }

        Array.ForEach(run.Subscribers, subscriber => subscriber.Fail(end));
        run.Started.TrySetResult();
    }

    /// <summary>The time from a first subscriber to the end of the last, or to a failure.</summary>
    private sealed class Run
    {
        public volatile FeedSubscription[] Subscribers = [];

        public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>It has no timer, and so needs no disposal.</summary>
        public CancellationTokenSource Stop { get; } = new();
    }
}
