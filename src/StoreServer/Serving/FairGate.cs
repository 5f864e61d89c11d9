namespace Keelson.StoreServer.Serving;

/// <summary>
/// Limits how many requests run at a time, and admits waiting ones round robin by client: a client that sends many
/// waits behind its own requests.
/// </summary>
/// <param name="waitingMax">
/// How many may wait. A client may hold only as many queue slots as are still free, so there is always one for another
/// client (Choudhury and Hahne, "Dynamic queue length thresholds", 1998).
/// </param>
internal sealed class FairGate(int capacity, int waitingMax)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Queue<SlotTicket>> _waiters = new(StringComparer.Ordinal);

    /// <summary>The clients with waiting requests; the first is next.</summary>
    private readonly Queue<string> _clients = new();
    private int _free = capacity;
    private int _waiting;
    private int _patient;

    /// <summary>The number of waiting requests. Cancelled ones count until they reach the front.</summary>
    public int Waiting
    {
        get
        {
            lock (_lock)
            {
                return _waiting;
            }
        }
    }

    /// <summary>
    /// Waits for a slot, which is released when the result is disposed; null if too many wait already.
    /// </summary>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    /// <param name="isPatient">
    /// The request is never refused, and takes no other's place in the queue. Only the server's limit of calls bounds
    /// how many of them wait.
    /// </param>
    public async ValueTask<IDisposable?> EnterAsync(
        string client, CancellationToken cancellation, bool isPatient = false)
    {
        var waiter = new SlotTicket(this) { IsPatient = isPatient };
        lock (_lock)
        {
            if (_free > 0)
            {
                _free--;
                return waiter;
            }

            if (!TryAddLocked(client, waiter))
            {
                return null;
            }
        }

        await using CancellationTokenRegistration registration = cancellation.Register(
            () => waiter.Entered.TrySetCanceled(cancellation));
        await waiter.Entered.Task;
        return waiter;
    }

    private bool TryAddLocked(string client, SlotTicket waiter)
    {
        int own = _waiters.TryGetValue(client, out Queue<SlotTicket>? queue) ? queue.Count : 0;
        if (!waiter.IsPatient && own >= waitingMax - (_waiting - _patient))
        {
            return false;
        }

        if (queue is null)
        {
            queue = new Queue<SlotTicket>();
            _waiters.Add(client, queue);
            _clients.Enqueue(client);
        }

        queue.Enqueue(waiter);
        _waiting++;
        _patient += waiter.IsPatient ? 1 : 0;
        return true;
    }

    private void Leave()
    {
        lock (_lock)
        {
            while (_waiting > 0)
            {
                if (TakeNextLocked().Entered.TrySetResult())
                {
                    return;
                }
            }

            _free++;
        }
    }

    /// <summary>Takes the next request, and moves its client to the end of the queue.</summary>
    private SlotTicket TakeNextLocked()
    {
        string client = _clients.Dequeue();
        Queue<SlotTicket> queue = _waiters[client];
        SlotTicket next = queue.Dequeue();
        _waiting--;
        _patient -= next.IsPatient ? 1 : 0;
        if (queue.Count == 0)
        {
            _waiters.Remove(client);
        }
        else
        {
            _clients.Enqueue(client);
        }

        return next;
    }

    /// <summary>A waiting request, and its slot once it is admitted.</summary>
    private sealed class SlotTicket(FairGate gate) : IDisposable
    {
        private int _left;

        public bool IsPatient { get; init; }

        public TaskCompletionSource Entered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _left, 1) == 0)
            {
                gate.Leave();
            }
        }
    }
}
