using Keelson.Base.Tasks;

namespace Keelson.Store;

/// <summary>Puts many keys in concurrent transactions, so that they share syncs.</summary>
internal sealed class KeyImport(IKeelsonStore store, IProgress<long>? progress)
{
    /// <summary>Below a store's default limit.</summary>
    private const int OperationsMax = 100;

    private const int BytesMax = 1 << 20;
    private const int RunningMax = 16;

    /// <summary>Limits the memory for the keys that are remembered.</summary>
    private const int RememberedMax = 1 << 16;

    private readonly Queue<(Task Write, List<Operation> Puts)> _running = [];
    private readonly HashSet<Bytes> _remembered = [];
    private int _operationsMax = OperationsMax;
    private bool _isAscending = true;
    private Bytes _last;
    private List<Operation> _next = [];
    private long _nextBytes;
    private long _written;

    public async Task<long> RunAsync(
        IEnumerable<KeyValuePair<Bytes, Bytes>> entries, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(entries);
        try
        {
            foreach ((Bytes key, Bytes value) in entries)
            {
                if (MayRepeat(key))
                {
                    // A repeated key must wait until its earlier value is written: a transaction may put each key only
                    // once, and concurrent transactions are not ordered.
                    await FinishAsync(cancellationToken);
                    _remembered.Clear();
                    _remembered.Add(key);
                }

                int bytes = key.Length + value.Length;
                if (_next.Count >= _operationsMax || _nextBytes + bytes > BytesMax)
                {
                    await StartAsync(cancellationToken);
                }

                _nextBytes += bytes;
                _next.Add(Operation.Put(key, value));
            }

            await FinishAsync(cancellationToken);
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

    private async ValueTask StartAsync(CancellationToken cancellationToken)
    {
        if (_next.Count == 0)
        {
            return;
        }

        if (_running.Count == RunningMax)
        {
            await CompleteOldestAsync(cancellationToken);
        }

        cancellationToken.ThrowIfCancellationRequested();
        _running.Enqueue((WriteAsync(_next, cancellationToken), _next));
        _next = new List<Operation>(_next.Count);
        _nextBytes = 0;
    }

    private async ValueTask FinishAsync(CancellationToken cancellationToken)
    {
        await StartAsync(cancellationToken);
        while (_running.Count > 0)
        {
            await CompleteOldestAsync(cancellationToken);
        }
    }

    private async ValueTask CompleteOldestAsync(CancellationToken cancellationToken)
    {
        (Task write, List<Operation> puts) = _running.Peek();
        await CompleteAsync(write, puts, cancellationToken);
        _running.Dequeue();
        _written += puts.Count;
        progress?.Report(_written);
    }

    /// <summary>
    /// If the transaction exceeds the store's limits, splits it and makes the following ones smaller too.
    /// </summary>
    private async Task CompleteAsync(Task write, List<Operation> puts, CancellationToken cancellationToken)
    {
        try
        {
            await write;
        }
        catch (StoreException refused) when (puts.Count > 1
            && refused.Error is StoreError.TooManyOperations or StoreError.RequestTooLarge)
        {
            int half = puts.Count / 2;
            _operationsMax = Math.Min(_operationsMax, half);
            foreach (List<Operation> part in new[] { puts[..half], puts[half..] })
            {
                await CompleteAsync(WriteAsync(part, cancellationToken), part, cancellationToken);
            }
        }
    }

    private Task<TransactionResult> WriteAsync(List<Operation> puts, CancellationToken cancellationToken) =>
        store.TransactAsync(new Transaction { Then = puts }, cancellationToken).AsTask();
}
