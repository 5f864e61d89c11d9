using Keelson.Base.Tasks;

namespace Keelson.Store;

/// <summary>Writes many keys or items in concurrent transactions, so that they share syncs.</summary>
/// <param name="countMax">The most writes in one transaction.</param>
/// <param name="write">Sends some writes in one transaction.</param>
internal sealed class WriteBatches<T>(int countMax, Func<List<T>, Task> write, IProgress<long>? progress)
{
    private const int BytesMax = 1 << 20;
    private const int RunningMax = 16;

    /// <summary>Limits the memory for the keys that are remembered.</summary>
    private const int RememberedMax = 1 << 16;

    private readonly Queue<(Task Write, List<T> Batch)> _running = [];
    private readonly HashSet<Bytes> _remembered = [];
    private bool _isAscending = true;
    private Bytes _last;
    private List<T> _next = [];
    private long _nextBytes;
    private long _written;

    /// <param name="writes">Each with its key and the size of its value.</param>
    /// <returns>Their number.</returns>
    public async Task<long> RunAsync(IAsyncEnumerable<(Bytes, int, T)> writes, CancellationToken cancellation)
    {
        CallerContext.Leave();
        try
        {
            await foreach ((Bytes key, int valueBytes, T next) in writes.WithCancellation(cancellation))
            {
                if (MayRepeat(key))
                {
                    // A repeated key must wait until its earlier value is written: a transaction may put each key only
                    // once, and concurrent transactions are not ordered.
                    await FinishAsync(cancellation);
                    _remembered.Clear();
                    _remembered.Add(key);
                }

                int bytes = key.Length + valueBytes;
                if (_next.Count >= countMax || _nextBytes + bytes > BytesMax)
                {
                    await StartAsync(cancellation);
                }

                _nextBytes += bytes;
                _next.Add(next);
            }

            await FinishAsync(cancellation);
            return _written;
        }
        finally
        {
            // After a failure the caller may close the store, so no write may still be in flight.
            await Task.WhenAll(_running.Select(static each => each.Write)).IgnoreFailure();
        }
    }

    /// <summary>
    /// Whether a write of this key may be in flight. Keys are remembered only from the first one that is out of order:
    /// until then none can repeat.
    /// </summary>
    private bool MayRepeat(Bytes key)
    {
        if (!_isAscending)
        {
            return _remembered.Count == RememberedMax || !_remembered.Add(key);
        }

        _isAscending = key.Span.SequenceCompareTo(_last.Span) > 0;
        _last = key;
        return !_isAscending;
    }

    private async ValueTask StartAsync(CancellationToken cancellation)
    {
        if (_next.Count == 0)
        {
            return;
        }

        if (_running.Count == RunningMax)
        {
            await CompleteOldestAsync();
        }

        cancellation.ThrowIfCancellationRequested();
        _running.Enqueue((write(_next), _next));
        _next = new List<T>(_next.Count);
        _nextBytes = 0;
    }

    private async ValueTask FinishAsync(CancellationToken cancellation)
    {
        await StartAsync(cancellation);
        while (_running.Count > 0)
        {
            await CompleteOldestAsync();
        }
    }

    private async ValueTask CompleteOldestAsync()
    {
        (Task running, List<T> batch) = _running.Peek();
        await CompleteAsync(running, batch);
        _running.Dequeue();
        _written += batch.Count;
        progress?.Report(_written);
    }

    /// <summary>
    /// If the transaction exceeds the store's limits, splits it and makes the following ones smaller too.
    /// </summary>
    private async Task CompleteAsync(Task running, List<T> batch)
    {
        try
        {
            await running;
        }
        catch (StoreException refused) when (batch.Count > 1
            && refused.Error is StoreError.TooManyOperations or StoreError.RequestTooLarge)
        {
            int half = batch.Count / 2;
            countMax = Math.Min(countMax, half);
            foreach (List<T> part in new[] { batch[..half], batch[half..] })
            {
                await CompleteAsync(write(part), part);
            }
        }
    }
}
