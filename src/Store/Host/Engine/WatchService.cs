using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Host.Threads;
using Keelson.Store.Mvcc;
using Keelson.Store.Watch;

namespace Keelson.Store.Host.Engine;

/// <summary>
/// Runs the watch hub on a thread of its own. The apply thread publishes new states here, and streams are opened and
/// closed from any thread. One lock guards all calls into the hub.
/// </summary>
internal sealed class WatchService
{
    /// <summary>How many turns (history scans) lagging watches get before the lock is released.</summary>
    private const int TurnsPerStep = 1;

    private readonly Lock _lock = new();
    private readonly Func<StoreState, WatchHub> _createHub;
    private readonly IClock _clock;
    private readonly long _progressMilliseconds;
    private readonly Dictionary<WatchStreamId, WatchSubscription> _subscriptions = [];
    private ReadyStreams _ready = new();
    private ILoop? _thread;
    private IEngineThreads _threads = EngineThreads.Instance;

    // Null until the first stream is opened: few programs use watches.
    private volatile WatchHub? _hub;
    private StoreState _latest;
    private long _lastStream;
    private long _nextProgressMilliseconds;
    private int _open;
    private bool _hasCompacted;
    private volatile bool _closed;
    private volatile bool _isSuspended;

    /// <param name="createHub">Creates a hub that starts at a given state.</param>
    /// <param name="clock">For the progress interval.</param>
    /// <param name="progressInterval">How often idle watches that asked for progress notifications get one.</param>
    public WatchService(
        Func<StoreState, WatchHub> createHub,
        StoreState state,
        IClock clock,
        TimeSpan progressInterval)
    {
        _createHub = createHub;
        _latest = state;
        _clock = clock;
        _progressMilliseconds = progressInterval.Ticks / TimeSpan.TicksPerMillisecond;
        _nextProgressMilliseconds = clock.MonotonicMilliseconds + _progressMilliseconds;
    }

    /// <summary>
    /// The numbers of open streams, of live watches, and of watches that catch up or wait for a future revision.
    /// </summary>
    public (int Streams, int Live, int Waiting) Counts
    {
        get
        {
            lock (_lock)
            {
                (int live, int waiting) = _hub?.Counts ?? (0, 0);
                return (_subscriptions.Count, live, waiting);
            }
        }
    }

    public required Func<HistoryRead> BeginRead { get; init; }

    public required WholeRevisions WholeRevisions { get; init; }

    /// <summary>Watches may still read history from this revision on.</summary>
    public Revision CompactRevision =>
        _hub?.CompactRevision ?? new Revision(Volatile.Read(ref _latest).Whole.CompactRevision);

    /// <param name="thread">Which thread to wake when there is work.</param>
    /// <param name="threads">Runs the consumers' continuations, also when the thread pool is starved.</param>
    public void RunOn(ILoop thread, IEngineThreads threads)
    {
        _thread = thread;
        _threads = threads;
    }

    /// <summary>A new root; from the apply thread.</summary>
    public void Published(StoreState state)
    {
        _hasCompacted |= state.CompactRevision != _latest.CompactRevision;
        // A full fence: either the opening stream sees this state, or this thread sees the stream.
        Interlocked.Exchange(ref _latest, state);
        if (state.Before is null && (_hasCompacted || Volatile.Read(ref _open) > 0))
        {
            _hasCompacted = false;
            _thread?.Wake();
        }
    }

    /// <exception cref="StoreException">Stopped.</exception>
    public WatchSubscription Open()
    {
        lock (_lock)
        {
            if (_closed || _isSuspended)
            {
                throw new StoreException(StoreError.Stopped);
            }

            var id = new WatchStreamId(++_lastStream);
            var subscription = new WatchSubscription(this, id);
            _subscriptions.Add(id, subscription);
            Interlocked.Increment(ref _open);
            _hub ??= _createHub(Volatile.Read(ref _latest).Whole);
            PublishLatest(_hub);
            _hub.Open(id);
            return subscription;
        }
    }

    /// <summary>Ends all streams.</summary>
    public void Close()
    {
        _closed = true;
        EndStreams();
    }

    /// <summary>Ends all streams, and refuses new ones until <see cref="Resume"/>.</summary>
    public void Suspend()
    {
        _isSuspended = true;
        EndStreams();
    }

    public void Resume() => _isSuspended = false;

    private void EndStreams()
    {
        WatchSubscription[] open;
        lock (_lock)
        {
            open = _subscriptions.Count == 0 ? [] : [.. _subscriptions.Values];
        }

        foreach (WatchSubscription subscription in open)
        {
            subscription.Dispose();
        }
    }

    /// <summary>One round; how long to sleep unless woken.</summary>
    public TimeSpan Step()
    {
        if (_hub is not { } hub)
        {
            return Timeout.InfiniteTimeSpan;
        }

        bool more;
        lock (_lock)
        {
            PublishLatest(hub);
            more = Advance(hub);
            NotifyProgress(hub);
            SignalReady(hub, isInStep: true);
        }

        _threads.Gather(_ready);
        return more ? TimeSpan.Zero : UntilProgress();
    }

    private void PublishLatest(WatchHub hub)
    {
        StoreState state = Volatile.Read(ref _latest);
        StoreState whole = state.Whole;
        hub.Skipped = state.Skipped;
        hub.Publish(whole.Revision, new Revision(whole.CompactRevision));
        hub.Acknowledged = state.Revision;
    }

    /// <summary>Calls the hub for a stream; returns the default value if the stream has ended.</summary>
    internal T? Call<T>(WatchStreamId id, Func<WatchHub, T> call)
    {
        T result;
        lock (_lock)
        {
            if (_hub is not { } hub || !_subscriptions.ContainsKey(id))
            {
                return default;
            }

            // A watch without a start revision begins after all acknowledged writes, even if this thread lags behind.
            PublishLatest(hub);
            result = call(hub);
            SignalReady(hub, isInStep: false);
        }

        return result;
    }

    /// <summary>
    /// Takes the stream's next item. Its lagging watches may then continue: the stream has capacity again, or was full
    /// only because of what other streams had queued.
    /// </summary>
    internal bool TryTake(
        WatchStreamId id, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out WatchItem? item)
    {
        item = null;
        bool taken;
        bool isTurnDue;
        lock (_lock)
        {
            if (_hub is not { } hub || !_subscriptions.ContainsKey(id))
            {
                return false;
            }

            taken = hub.TryTake(id, out item);
            isTurnDue = hub.IsTurnDue;
        }

        if (isTurnDue)
        {
            _thread?.Wake();
        }

        return taken;
    }

    internal void Remove(WatchStreamId id)
    {
        lock (_lock)
        {
            if (_subscriptions.Remove(id))
            {
                Interlocked.Decrement(ref _open);
                _hub?.Close(id);
            }
        }

        // Without streams there are no progress notifications, so the loop can sleep without a timeout.
        Wake();
    }

    /// <summary>A new watch may have to catch up, which happens on the hub's thread.</summary>
    internal void Wake() => _thread?.Wake();

    private static bool Advance(WatchHub hub)
    {
        bool more = true;
        for (int turn = 0; turn < TurnsPerStep && more; turn++)
        {
            more = hub.Advance();
        }

        return more;
    }

    private void NotifyProgress(WatchHub hub)
    {
        if (_clock.MonotonicMilliseconds >= _nextProgressMilliseconds)
        {
            hub.NotifyProgress();
            _nextProgressMilliseconds = _clock.MonotonicMilliseconds + _progressMilliseconds;
        }
    }

    private TimeSpan UntilProgress()
    {
        if (Volatile.Read(ref _open) == 0)
        {
            return Timeout.InfiniteTimeSpan;
        }

        long wait = Math.Clamp(_nextProgressMilliseconds - _clock.MonotonicMilliseconds, 1, int.MaxValue);
        return TimeSpan.FromMilliseconds(wait);
    }

    /// <summary>A step runs brief consumers itself, after it has released the lock.</summary>
    private void SignalReady(WatchHub hub, bool isInStep)
    {
        while (hub.TryTakeReady(out WatchStreamId id))
        {
            WatchSubscription? subscription = _subscriptions.GetValueOrDefault(id);
            if (!isInStep || subscription is not { IsBrief: true })
            {
                subscription?.Signal(_threads);
                continue;
            }

            if (_ready.IsFull)
            {
                _threads.Queue(_ready);
                _ready = new ReadyStreams();
            }

            _ready.Add(subscription);
        }
    }
}
