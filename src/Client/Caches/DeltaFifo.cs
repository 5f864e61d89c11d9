namespace Keelson.Client.Caches;

/// <summary>
/// A handler's backlog: objects in the order of their first change, each with its undelivered deltas. An object is in
/// the queue exactly while it has some. Only one task may take from it.
/// </summary>
internal sealed class DeltaFifo<T>
    where T : KubernetesObject
{
    private const int IdleCapacityMax = 1024;

    private readonly Lock _lock = new();
    private readonly Queue<ObjectKey> _keys = new();
    private readonly Dictionary<ObjectKey, Deltas<T>> _deltas = [];
    private Waiter<bool>? _taker;

    public void Add(ObjectKey key, Delta<T> delta)
    {
        lock (_lock)
        {
            bool isQueued = _deltas.TryGetValue(key, out Deltas<T> known);
            _deltas[key] = known.Then(delta);
            if (!isQueued)
            {
                Enqueue(key);
            }
        }
    }

    /// <summary>Adds a marker without deltas: once it is taken, all earlier entries have been taken.</summary>
    public void AddMark()
    {
        lock (_lock)
        {
            _deltas[default] = default;
            Enqueue(default);
        }
    }

    /// <summary>Takes the oldest entry, and waits for one if there is none.</summary>
    public async ValueTask<Deltas<T>> TakeAsync(CancellationToken cancellation)
    {
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            Waiter<bool> taker;
            lock (_lock)
            {
                if (_keys.TryDequeue(out ObjectKey key))
                {
                    _deltas.Remove(key, out Deltas<T> deltas);
                    return deltas;
                }

                // The first list puts every object into the backlog of every handler.
                if (_keys.Capacity > IdleCapacityMax)
                {
                    _keys.TrimExcess();
                    _deltas.TrimExcess();
                }

                taker = _taker = new Waiter<bool>();
            }

            await taker.WaitAsync(cancellation);
        }
    }

    private void Enqueue(ObjectKey key)
    {
        _keys.Enqueue(key);
        _taker?.TrySetResult(true);
        _taker = null;
    }
}
