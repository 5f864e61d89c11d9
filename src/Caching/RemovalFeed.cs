using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Store;

namespace Keelson.Caching;

/// <summary>
/// Applies the removals of all instances to this one's memory, and knows until when it has seen all of them.
/// </summary>
/// <remarks>
/// A watch waits through an outage, so its silence proves nothing. The proof is a linearizable read of the latest
/// removal, which the watch has reached too.
/// </remarks>
internal sealed class RemovalFeed(CacheContext context, SharedEntries entries, LocalCopies copies)
{
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private const long Never = long.MinValue;

    private readonly TaskCompletionSource _tried = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile TaskCompletionSource _advanced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _hasFailed;
    private int _isStarted;

    /// <summary>The revision of the latest removal that has been applied.</summary>
    private long _applied;

    /// <summary>The revision after which the watch began.</summary>
    private long _start;

    /// <summary>A timestamp. All removals that were complete by then have been applied.</summary>
    private long _provenAt = Never;

    /// <summary>False from a failed check to the next that succeeds, so that readers do not wait in vain.</summary>
    public bool IsStoreReachable => !_hasFailed;

    /// <summary>All removals up to this revision have been applied.</summary>
    public Revision Followed => Math.Max(Volatile.Read(ref _start), Volatile.Read(ref _applied));

    /// <summary>Whether the memory may be used at a timestamp.</summary>
    public bool IsCurrent(long now) => Volatile.Read(ref _provenAt) is not Never and var provenAt
        && context.Time.GetElapsedTime(provenAt, now) < context.Options.StalenessMax;

    /// <summary>
    /// Completes when the first attempt to follow the store has succeeded or failed. A replicated store is not open yet
    /// when its host creates the services, so the first use of the cache calls this.
    /// </summary>
    public Task StartAsync()
    {
        if (Interlocked.Exchange(ref _isStarted, 1) == 0)
        {
            context.Start(RunAsync);
        }

        return _tried.Task;
    }

    /// <summary>Waits until the removal of a revision has been applied.</summary>
    public async Task<Revision> ReachAsync(Revision removal, CancellationToken cancellation)
    {
        for (Task next = _advanced.Task; Volatile.Read(ref _applied) < removal.Value; next = _advanced.Task)
        {
            await next.WaitAsync(cancellation);
        }

        return removal;
    }

    private async Task RunAsync()
    {
        while (!context.Stopping.IsCancellationRequested)
        {
            try
            {
                await FollowAsync();
            }
            catch (StoreException exception) when (exception.Error == StoreError.Compacted)
            {
                context.Logger.RemovalsMissed(exception);
            }
            catch (Exception exception)
            {
                // A host closes its store just before its cache. That is only a failure if the cache lives on.
                if (exception is not (ObjectDisposedException or StoreException { Error: StoreError.Stopped }))
                {
                    NoteFailure(exception);
                }

                _tried.TrySetResult();
                await Task.Delay(RetryDelays.AfterFailure, context.Time, context.Stopping);
                NoteFailure(exception);
            }
        }

        _tried.TrySetResult();
    }

    /// <summary>Empties the memory, and keeps it current for as long as no removal is missed.</summary>
    private async Task FollowAsync()
    {
        long began = context.Time.GetTimestamp();
        RangeResult start = await ReadAsync();
        KeyValue? latest = start.KeyValues.SingleOrDefault();
        copies.Reset(start.Revision, isPaused: latest?.Value == SharedEntries.Pause);
        Volatile.Write(ref _start, start.Revision);
        Advance(latest?.ModRevision ?? default);
        NoteProof(began);

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(context.Stopping);
        Task[] loops = [WatchAsync(start.Revision, latest?.Version ?? 0, ending.Token), CheckAsync(ending.Token)];
        _tried.TrySetResult();
        Task ended = await Task.WhenAny(loops);
        await ending.CancelAsync();
        // Only the first loop's failure counts. The other ends because it is cancelled.
        await Task.WhenAny(Task.WhenAll(loops));
        await ended;
    }

    /// <param name="count">How many removals there were up to the revision, which is their key's version.</param>
    private async Task WatchAsync(Revision after, long count, CancellationToken ending)
    {
        await foreach (WatchBatch batch in
            context.Store.WatchAsync(KeyRange.Single(entries.RemovalKey), after.Next(), options: null, ending))
        {
            foreach (WatchChange change in batch.Changes)
            {
                if (change.IsDelete || change.KeyValue.Version != ++count)
                {
                    throw Missed($"expected removal number {count}, found {change.KeyValue.Version}");
                }

                copies.SetPaused(change.KeyValue.Value == SharedEntries.Pause);
                copies.Remove(CacheSubject.Decode(change.KeyValue.Value), change.KeyValue.ModRevision);
                Advance(change.KeyValue.ModRevision);
            }
        }
    }

    private async Task CheckAsync(CancellationToken ending)
    {
        while (true)
        {
            await Task.Delay(CheckInterval, context.Time, ending);
            long began = context.Time.GetTimestamp();
            Revision applied = Volatile.Read(ref _applied);
            Revision latest;
            try
            {
                KeyValue? removal = (await ReadAsync()).KeyValues.SingleOrDefault();
                latest = removal?.ModRevision ?? default;
                if (removal?.Value == SharedEntries.Pause)
                {
                    await context.CallBrieflyAsync(entries.TryResumeAsync);
                }
            }
            catch (Exception exception) when (exception is StoreException or TimeoutException)
            {
                // The watch goes on by itself, so the memory is kept for the time after the outage.
                NoteFailure(exception);
                continue;
            }

            if (latest < applied)
            {
                throw Missed($"expected a removal at revision {applied} or later, found {latest}, as after a restore");
            }

            try
            {
                await context.CallBrieflyAsync(timeout => ReachAsync(latest, timeout));
            }
            catch (TimeoutException)
            {
                throw Missed($"expected the watch to bring the removal of revision {latest}, but it has not");
            }

            NoteProof(began);
        }
    }

    private static StoreException Missed(string reason) => new(StoreError.Compacted, new IOException(reason));

    private Task<RangeResult> ReadAsync() => context.CallBrieflyAsync(
        timeout => context.Store.RangeAsync(KeyRange.Single(entries.RemovalKey), timeout).AsTask());

    private void Advance(Revision applied)
    {
        Volatile.Write(ref _applied, applied);
        Interlocked.Exchange(ref _advanced, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    private void NoteProof(long began)
    {
        Volatile.Write(ref _provenAt, began);
        if (_hasFailed)
        {
            _hasFailed = false;
            context.Logger.CacheStoreBack();
        }
    }

    private void NoteFailure(Exception exception)
    {
        if (!_hasFailed && !context.Stopping.IsCancellationRequested)
        {
            _hasFailed = true;
            context.Logger.CacheStoreLost(exception, context.Options.StalenessMax);
        }
    }
}
