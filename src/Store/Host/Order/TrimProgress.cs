using Keelson.Store.Host.Threads;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Order;

/// <summary>The progress of trimming, for callers that wait for a physical compaction.</summary>
/// <remarks>
/// A wait completes exactly once: when trimming has reached its revision, when it is cancelled, or when the store
/// stops. Continuations never run on the apply thread. Progress may fall back while a backup pins old revisions;
/// completed waits stay correct, since trimmed versions do not return.
/// </remarks>
internal sealed class TrimProgress(IEngineThreads threads)
{
    private readonly Lock _lock = new();
    private readonly List<TrimWaiter> _waiting = [];
    private long _trimmedTo = StoreState.NothingCompacted;
    private Exception? _closed;

    /// <summary>
    /// No version that a compaction at this revision made unreadable is left in the tree. Any thread.
    /// </summary>
    public long TrimmedTo => Volatile.Read(ref _trimmedTo);

    /// <summary>Completes when nothing is left of what a compaction at <paramref name="revision"/> removes.</summary>
    /// <exception cref="StoreException">Stopped.</exception>
    public async Task WaitAsync(long revision, CancellationToken cancellationToken)
    {
        var waiter = new TrimWaiter(revision);
        lock (_lock)
        {
            if (_closed is not null)
            {
                throw _closed;
            }

            if (revision <= _trimmedTo)
            {
                return;
            }

            _waiting.Add(waiter);
        }

        try
        {
            await waiter.Done.Task.WaitAsync(cancellationToken);
        }
        finally
        {
            lock (_lock)
            {
                _waiting.Remove(waiter);
            }
        }
    }

    /// <summary>Sets the progress. Apply thread.</summary>
    public void Set(long trimmedTo)
    {
        if (trimmedTo == _trimmedTo)
        {
            return;
        }

        lock (_lock)
        {
            Volatile.Write(ref _trimmedTo, trimmedTo);
            for (int index = _waiting.Count - 1; index >= 0; index--)
            {
                if (_waiting[index].Revision <= trimmedTo)
                {
                    threads.QueueNext(_waiting[index]);
                    _waiting.RemoveAt(index);
                }
            }
        }
    }

    /// <summary>Fails all waits: trimming has ended.</summary>
    public void Close(Exception reason)
    {
        lock (_lock)
        {
            _closed = reason;
            foreach (TrimWaiter waiter in _waiting)
            {
                waiter.Reason = reason;
                threads.QueueNext(waiter);
            }

            _waiting.Clear();
        }
    }

    private sealed record TrimWaiter(long Revision) : IThreadPoolWorkItem
    {
        public TaskCompletionSource Done { get; } = new();

        /// <summary>Why the wait failed; null if it succeeded.</summary>
        public Exception? Reason { get; set; }

        /// <summary>Runs the caller's continuation on this thread.</summary>
        public void Execute()
        {
            if (Reason is null)
            {
                Done.TrySetResult();
            }
            else
            {
                Done.TrySetException(Reason);
            }
        }
    }
}
