using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;

namespace Keelson.StoreServer.Replication;

/// <summary>
/// Linearizable reads: each waits until this member has applied everything that was committed when the read began.
/// Reads that arrive while a read index request is in flight share the next one, so the number of requests does not
/// grow with the number of reads.
/// </summary>
internal sealed class ReadBarrier
{
    /// <summary>
    /// Read index requests in flight. Each costs every member a heartbeat, and with more of them fewer reads share one.
    /// </summary>
    private const int InFlightMax = 1;

    private readonly Lock _lock = new();
    private readonly List<ReadGroup> _inFlight = [];
    private readonly List<ReadGroup> _permitted = [];
    private readonly IEngineThreads _threads;
    private readonly ClusterClock _clock;
    private readonly Action _wake;
    private ReadGroup? _arriving;
    private LogIndex _applied;
    private long _lastToken;
    private volatile bool _isAwaited;
    private long _failed;
    private long _repeated;

    /// <param name="threads">Runs the reads' continuations.</param>
    /// <param name="wake">Wakes the commit loop.</param>
    /// <param name="applied">How far this member has applied.</param>
    public ReadBarrier(IEngineThreads threads, ClusterClock clock, Action wake, LogIndex applied)
    {
        _threads = threads;
        _clock = clock;
        _wake = wake;
        _applied = applied;
    }

    /// <summary>
    /// Tokens start above this number. It differs for each process, because a response to the previous process may
    /// still be in flight.
    /// </summary>
    public long NumbersAfter
    {
        init => _lastToken = value;
    }

    /// <summary>How long to wait for the read index before repeating the request: a message may be lost.</summary>
    public required long RetryMilliseconds { get; init; }

    /// <summary>How long a read waits at most.</summary>
    public required long TimeoutMilliseconds { get; init; }

    /// <summary>Read index requests that the leader did not respond to in time.</summary>
    public long Failed => Volatile.Read(ref _failed);

    /// <summary>Read index requests that were repeated because no response came.</summary>
    public long Repeated => Volatile.Read(ref _repeated);

    /// <summary>When <see cref="TakeRequests"/> must run even without a wake-up.</summary>
    public long DueMilliseconds =>
        _isAwaited ? _clock.LocalMilliseconds + RetryMilliseconds : IBatchOrder.NeverDue;

    /// <summary>Completes when this member has applied all that was acknowledged anywhere by now. Any thread.</summary>
    /// <param name="isBrief">
    /// Whether the caller only reads briefly and sends a response. Such callers share the thread that completes them.
    /// </param>
    public Task<StoreError> WaitAsync(bool isBrief = false)
    {
        bool maySend;
        Task<StoreError> done;
        lock (_lock)
        {
            _arriving ??= new ReadGroup(++_lastToken) { SinceMilliseconds = _clock.LocalMilliseconds };
            _isAwaited = true;
            done = _arriving.Join(isBrief);
            // Otherwise the end of the request in flight wakes the loop.
            maySend = _inFlight.Count < InFlightMax;
        }

        if (maySend)
        {
            _wake();
        }

        return done;
    }

    /// <summary>Collects the tokens of the read index requests to send now. Commit loop.</summary>
    public void TakeRequests(List<long> tokens)
    {
        // Usually no read is waiting.
        if (!_isAwaited)
        {
            return;
        }

        long now = _clock.LocalMilliseconds;
        lock (_lock)
        {
            ExpireLocked(now);
            foreach (ReadGroup group in _inFlight.Where(group => now - group.SentMilliseconds >= RetryMilliseconds))
            {
                group.SentMilliseconds = now;
                Volatile.Write(ref _repeated, _repeated + 1);
                tokens.Add(group.Token);
            }

            if (_arriving is not null && _inFlight.Count < InFlightMax)
            {
                _arriving.SentMilliseconds = now;
                tokens.Add(_arriving.Token);
                _inFlight.Add(_arriving);
                _arriving = null;
            }

            _isAwaited = _inFlight.Count > 0 || _arriving is not null;
        }
    }

    /// <summary>
    /// Records the leader's read index; null if the leader could not confirm it, and the request must be repeated
    /// later. Commit loop.
    /// </summary>
    public void Permit(long token, LogIndex? index)
    {
        lock (_lock)
        {
            int position = _inFlight.FindIndex(group => group.Token == token);
            if (position < 0 || index is null)
            {
                return;
            }

            ReadGroup group = _inFlight[position];
            _inFlight.RemoveAt(position);
            group.Index = index;
            _permitted.Add(group);
            CompleteLocked();
            if (_arriving is not null)
            {
                // The commit loop has already collected this round's requests and would sleep until the next heartbeat.
                _wake();
            }
        }
    }

    /// <summary>Called by the apply loop with the new applied index.</summary>
    public void Published(LogIndex applied)
    {
        lock (_lock)
        {
            _applied = applied;
            if (_permitted.Count > 0)
            {
                CompleteLocked();
            }
        }
    }

    /// <summary>Fails all waiting reads; no more read index requests are sent.</summary>
    public void Close()
    {
        lock (_lock)
        {
            foreach (ReadGroup group in
                _inFlight.Concat(_permitted).Append(_arriving!).Where(group => group is not null))
            {
                Complete(group, StoreError.Stopped);
            }

            _inFlight.Clear();
            _permitted.Clear();
            _arriving = null;
        }
    }

    private void CompleteLocked()
    {
        for (int position = _permitted.Count - 1; position >= 0; position--)
        {
            if (_permitted[position].Index <= _applied)
            {
                Complete(_permitted[position], StoreError.None);
                _permitted.RemoveAt(position);
            }
        }
    }

    private void ExpireLocked(long now)
    {
        foreach (ReadGroup group in _inFlight.Where(group => now - group.SinceMilliseconds >= TimeoutMilliseconds))
        {
            Volatile.Write(ref _failed, _failed + 1);
            Complete(group, StoreError.TimedOut);
        }

        _inFlight.RemoveAll(group => now - group.SinceMilliseconds >= TimeoutMilliseconds);
    }

    private void Complete(ReadGroup group, StoreError error)
    {
        group.Error = error;
        _threads.QueueSoon(group);
    }
}
