namespace Keelson.Rpc.Server;

/// <summary>
/// Limits the total size of concurrent work. Further requests wait in order, and are rejected when too many are
/// waiting.
/// </summary>
/// <remarks>
/// The sum of the admitted shares never exceeds the capacity; a single larger share runs alone. Requests are admitted
/// in order of arrival. Memory that was used without admission counts too (<see cref="Take"/>) and may exceed the
/// capacity.
/// </remarks>
public sealed class AdmissionGate
{
    private readonly Lock _lock = new();
    private readonly LinkedList<AdmissionTicket> _waiting = new();
    private readonly long _capacity;
    private readonly int _waitingMax;
    private long _free;

    /// <param name="capacity">The sum of the shares that may be admitted at a time.</param>
    /// <param name="waitingMax">The maximum number of waiting requests.</param>
    public AdmissionGate(long capacity, int waitingMax)
    {
        _capacity = capacity;
        _waitingMax = waitingMax;
        _free = capacity;
    }

    /// <summary>The sum of the shares that may be admitted at a time.</summary>
    public long Capacity => _capacity;

    /// <summary>The free part of the capacity; below zero if more was taken.</summary>
    public long Free => Volatile.Read(ref _free);

    /// <summary>The number of waiting requests.</summary>
    public int Waiting
    {
        get
        {
            lock (_lock)
            {
                return _waiting.Count;
            }
        }
    }

    /// <summary>
    /// Waits for admission; null if too many are waiting already. Dispose the result to release the share.
    /// </summary>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public async ValueTask<IDisposable?> EnterAsync(long share, CancellationToken cancellation)
    {
        var waiter = new AdmissionTicket(this, Math.Min(share, _capacity));
        LinkedListNode<AdmissionTicket> node;
        lock (_lock)
        {
            if (_waiting.Count == 0 && waiter.Share <= _free)
            {
                _free -= waiter.Share;
                return waiter;
            }

            if (_waiting.Count >= _waitingMax)
            {
                return null;
            }

            node = _waiting.AddLast(waiter);
        }

        await using CancellationTokenRegistration registration = cancellation.Register(() => CancelWaiting(node));
        await waiter.Entered.Task;
        return waiter;
    }

    /// <summary>Counts a share that is in use already, whether or not it fits.</summary>
    public void Take(long share)
    {
        lock (_lock)
        {
            _free -= share;
        }
    }

    /// <summary>Releases a share that <see cref="Take"/> has counted.</summary>
    public void GiveBack(long share)
    {
        lock (_lock)
        {
            _free += share;
            AdmitLocked();
        }
    }

    private void CancelWaiting(LinkedListNode<AdmissionTicket> node)
    {
        lock (_lock)
        {
            if (node.List is null)
            {
                // The request was admitted meanwhile.
                return;
            }

            _waiting.Remove(node);
            // The requests behind the removed request may be smaller and fit now.
            AdmitLocked();
        }

        node.Value.Entered.SetCanceled();
    }

    private void AdmitLocked()
    {
        while (_waiting.First is { } first && first.Value.Share <= _free)
        {
            _waiting.RemoveFirst();
            _free -= first.Value.Share;
            first.Value.Entered.SetResult();
        }
    }

    /// <summary>A waiting request, and its admission afterwards.</summary>
    private sealed class AdmissionTicket(AdmissionGate gate, long share) : IDisposable
    {
        private int _left;

        public long Share => share;

        public TaskCompletionSource Entered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _left, 1) == 0)
            {
                gate.GiveBack(share);
            }
        }
    }
}
