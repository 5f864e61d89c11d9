using Keelson.Store.Host.Proposals;
using Keelson.Store.Log;

namespace Keelson.Store.Host.Engine;

/// <summary>How a store stops: on request, for another state, or after a failure.</summary>
internal sealed partial class StoreEngine
{
    /// <summary>
    /// How long a stop waits for pending requests. A single node always completes them; a cluster needs a quorum.
    /// Longer than any server call waits.
    /// </summary>
    public TimeSpan DrainTimeout { get; set; } = TimeSpan.FromSeconds(10);

    private readonly Lock _stopLock = new();
    private Task? _stop;
    private long _settledRound;
    private volatile bool _isBeingReplaced;
    private volatile bool _skipsDrain;
    private Exception? _failure;

    /// <summary>What the log should hold. Only after the stop.</summary>
    public LogOutline StoppedLog => _parts.Log.Outline;

    /// <summary>
    /// Stops immediately because a received state replaces this store: pending requests fail and no checkpoint is
    /// written. Returns the member's term and vote, which must survive.
    /// </summary>
    public async Task<HardStateRecord> StopForReplacementAsync()
    {
        _isBeingReplaced = true;
        await StopOnceAsync();
        return _parts.Log.HardState;
    }

    /// <summary>Stops the store: rejects new requests, completes pending ones and writes a last checkpoint.</summary>
    public ValueTask DisposeAsync() => new(StopOnceAsync());

    private Task StopOnceAsync()
    {
        lock (_stopLock)
        {
            return _stop ??= _threads.Run(Stop);
        }
    }

    private void Stop()
    {
        BeginStop();
        _threads.WaitUntil(() => _isBeingReplaced || IsDrained, DrainTimeout);
        FinishStop();
    }

    /// <summary>
    /// Tells a stop not to wait for pending requests, because they cannot complete here: the member was removed, knows
    /// no leader or waits for a snapshot.
    /// </summary>
    public void SkipDrain() => _skipsDrain = true;

    /// <summary>Step 1 of a stop: rejects new requests.</summary>
    internal void BeginStop()
    {
        FailAll(_queue.Close(), new StoreException(StoreError.Stopped));
        _commit.WantTime();
        // A round that started before the queue closed may still take proposals; the one after it does not.
        _settledRound = _commit.Rounds + 2;
    }

    /// <summary>
    /// Step 2 of a stop: poll until it is true, which means that all accepted requests are completed or the store has
    /// failed.
    /// </summary>
    internal bool IsDrained
    {
        get
        {
            _commitThread.Wake();
            return (_commit.Rounds >= _settledRound && Apply.IsIdle) || _skipsDrain || _commit.FullDisk.IsOverdue
                || Volatile.Read(ref _failure) is not null;
        }
    }

    /// <summary>Step 3 of a stop: ends the loops, writes a checkpoint and closes everything.</summary>
    internal void FinishStop()
    {
        _commitThread.Dispose();
        _expiryThread.Dispose();
        _logWriters.Dispose();
        _applyThread.Dispose();
        _responseThread.Dispose();
        Apply.Trimming.Close(new StoreException(StoreError.Stopped));
        _maintenanceThread.Dispose();
        _maintenance.Scrubber.Dispose();
        Watches.Close();
        _watchThread.Dispose();
        Exception? failure = Volatile.Read(ref _failure);
        Order.Abandon(failure ?? new StoreException(StoreError.Stopped));
        Apply.Abandon(failure ?? new StoreException(StoreError.Stopped));
        _lateResponder.Abandon(failure ?? new StoreException(StoreError.Stopped));
        try
        {
            if (failure is null && !_isBeingReplaced)
            {
                Order.Finish();
                _maintenance.WriteLastCheckpoint();
                _maintenance.WriteLogEnd();
            }
        }
        finally
        {
            Readers.Close();
            Damage.Close();
            _parts.Dispose();
        }
    }

    private void Fail(Exception exception)
    {
        if (Interlocked.CompareExchange(ref _failure, exception, null) is null)
        {
            FailAll(_queue.Close(), exception);
            try
            {
                Damage.Report(exception);
                _options.Failed(exception);
            }
            finally
            {
                // Pending requests fail once the threads have ended.
                _ = StopOnceAsync();
            }
        }
    }

    private static void FailAll(IReadOnlyList<Proposal> proposals, Exception exception)
    {
        foreach (Proposal proposal in proposals)
        {
            proposal.Fail(exception);
        }
    }
}
