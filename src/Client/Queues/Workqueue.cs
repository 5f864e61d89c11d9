using Keelson.Client.Metrics;

namespace Keelson.Client.Queues;

/// <summary>
/// Keys of objects that have to be processed. A key is handed to one worker at a time; however often it is added before
/// a worker takes it, it is taken once; and one that is added while a worker has it comes again when the worker is done
/// (client-go, util/workqueue).
/// </summary>
/// <remarks>
/// A key that waits is in both the queue and <c>_dirty</c>. One that a worker has is in <c>_processing</c>, and in
/// <c>_dirty</c>, but not in the queue, if it was added again since.
/// </remarks>
public sealed class Workqueue<TKey> : IDisposable
    where TKey : notnull
{
    private readonly Lock _lock = new();
    private readonly Queue<TKey> _queue = new();
    private readonly HashSet<TKey> _dirty = [];
    private readonly HashSet<TKey> _processing = [];
    private readonly LinkedList<Waiter<TKey>> _workers = new();
    private readonly RetryLimiter<TKey> _retries;
    private readonly DelayedKeys<TKey> _delayed;
    private bool _isShutDown;

    public Workqueue(TimeProvider time)
    {
        _retries = new RetryLimiter<TKey>(time);
        _delayed = new DelayedKeys<TKey>(time, Add);
    }

    /// <summary>
    /// Keys that wait for a worker; those of <see cref="AddAfter"/> whose time has not come do not count.
    /// </summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _queue.Count;
            }
        }
    }

    internal QueueMetrics<TKey>? Metrics { get; init; }

    public void Add(TKey key)
    {
        lock (_lock)
        {
            if (_isShutDown || !_dirty.Add(key))
            {
                return;
            }

            Metrics?.Added(key);
            if (!_processing.Contains(key))
            {
                Enqueue(key);
            }
        }
    }

    /// <summary>Adds a key when a time has passed. Of several times for one key the earliest counts.</summary>
    public void AddAfter(TKey key, TimeSpan delay)
    {
        if (delay <= TimeSpan.Zero)
        {
            Add(key);
        }
        else
        {
            _delayed.Add(key, delay);
        }
    }

    /// <summary>Adds a key after a failure, with a delay that grows with each consecutive failure.</summary>
    public void AddRateLimited(TKey key)
    {
        Metrics?.Retried();
        AddAfter(key, _retries.Next(key));
    }

    /// <summary>Resets the key's failure count, so that the next delay is short again.</summary>
    public void Forget(TKey key) => _retries.Forget(key);

    /// <summary>How often a key was added by <see cref="AddRateLimited"/> since it was last forgotten.</summary>
    public int CountRetries(TKey key) => _retries.Count(key);

    /// <summary>
    /// Takes the oldest key, and waits for one if there is none. The worker has to say when it is done.
    /// </summary>
    /// <exception cref="OperationCanceledException">
    /// The wait was given up, or the queue is shut down and has no more keys.
    /// </exception>
    public async Task<TKey> TakeAsync(CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var worker = new Waiter<TKey>();
        lock (_lock)
        {
            if (_queue.TryDequeue(out TKey? key))
            {
                StartProcessing(key);
                return key;
            }

            if (_isShutDown)
            {
                throw new OperationCanceledException("the queue is shut down");
            }

            _workers.AddLast(worker);
        }

        try
        {
            return await worker.WaitAsync(cancellation);
        }
        finally
        {
            lock (_lock)
            {
                _workers.Remove(worker);
            }
        }
    }

    /// <summary>The worker has finished with a key, with or without success.</summary>
    public void Done(TKey key)
    {
        lock (_lock)
        {
            Metrics?.Done(key);
            if (_processing.Remove(key) && _dirty.Contains(key))
            {
                Enqueue(key);
            }
        }
    }

    /// <summary>Takes no more keys. Workers get those that are there, and are then told to end.</summary>
    public void ShutDown()
    {
        lock (_lock)
        {
            _isShutDown = true;
            Metrics?.ShutDown();
            foreach (Waiter<TKey> worker in _workers)
            {
                worker.TrySetCanceled();
            }
        }

        _delayed.Dispose();
    }

    public void Dispose() => ShutDown();

    private void StartProcessing(TKey key)
    {
        _dirty.Remove(key);
        _processing.Add(key);
        Metrics?.Taken(key);
    }

    /// <summary>Gives a key to the worker that has waited longest, if there is one who has not given up.</summary>
    private void Enqueue(TKey key)
    {
        foreach (Waiter<TKey> worker in _workers)
        {
            if (worker.TrySetResult(key))
            {
                StartProcessing(key);
                return;
            }
        }

        _queue.Enqueue(key);
    }
}
