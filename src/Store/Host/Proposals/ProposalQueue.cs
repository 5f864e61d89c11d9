namespace Keelson.Store.Host.Proposals;

/// <summary>
/// Proposals that wait for the commit loop. Any thread adds, one thread takes. It is bounded in count and bytes: a full
/// queue rejects requests (etcd: "too many requests") and never blocks.
/// </summary>
internal sealed class ProposalQueue(long waitingBytesMax)
{
    /// <summary>
    /// etcd refuses above 5,000 entries between commit and apply (etcd 3.5, v3_server.go,
    /// maxGapBetweenApplyAndCommitIndex).
    /// </summary>
    public const int WaitingMax = 5000;

    private readonly Lock _lock = new();
    private readonly Queue<Proposal> _waiting = new();
    private long _waitingBytes;
    private long _wakeFromBytes;
    private bool _closed;

    /// <summary>
    /// Adds a proposal, or returns why it was rejected. <paramref name="wakes"/> is true when the caller must wake the
    /// commit loop. It is true for every caller until the loop takes the proposals, since an earlier caller may have
    /// deferred its wake-up.
    /// </summary>
    public StoreError TryAdd(Proposal proposal, out bool wakes)
    {
        lock (_lock)
        {
            wakes = false;
            if (_closed)
            {
                return StoreError.Stopped;
            }

            if (_waiting.Count >= WaitingMax || _waitingBytes + proposal.Request.Length > waitingBytesMax)
            {
                return StoreError.TooManyRequests;
            }

            _waiting.Enqueue(proposal);
            _waitingBytes += proposal.Request.Length;
            wakes = _waitingBytes >= _wakeFromBytes;
            return StoreError.None;
        }
    }

    /// <summary>
    /// Called before the commit loop sleeps: it wants to be woken once this many bytes wait. False when they already
    /// do. Waking it for every proposal would cost two thread switches per put.
    /// </summary>
    public bool WakeFrom(long bytes)
    {
        lock (_lock)
        {
            _wakeFromBytes = bytes;
            return _waiting.Count == 0 || _waitingBytes < bytes;
        }
    }

    /// <summary>Moves waiting proposals into a batch until it is full; false when there were none.</summary>
    public bool TryFill(Batch batch)
    {
        lock (_lock)
        {
            // The loop is awake, and calls WakeFrom before it sleeps.
            _wakeFromBytes = long.MaxValue;
            while (_waiting.TryPeek(out Proposal? proposal) && batch.Writer.HasSpace(proposal.Request.Length))
            {
                _waiting.Dequeue();
                _waitingBytes -= proposal.Request.Length;
                // The memory of an expired request must not be read.
                if (!proposal.IsAbandoned)
                {
                    batch.Add(proposal);
                }
            }
        }

        return batch.Proposals.Count > 0;
    }

    /// <summary>
    /// Removes and completes proposals whose timeout has passed. The lock keeps this from running while a batch is
    /// filled.
    /// </summary>
    public void Abandon(ProposalPool proposals, long nowMilliseconds)
    {
        lock (_lock)
        {
            if (!proposals.Abandon(nowMilliseconds))
            {
                return;
            }

            for (int left = _waiting.Count; left > 0; left--)
            {
                Proposal proposal = _waiting.Dequeue();
                if (proposal.IsAbandoned)
                {
                    _waitingBytes -= proposal.Request.Length;
                }
                else
                {
                    _waiting.Enqueue(proposal);
                }
            }
        }
    }

    /// <summary>The total size of the waiting requests.</summary>
    public long WaitingBytes => Volatile.Read(ref _waitingBytes);

    /// <summary>Rejects further proposals and returns the waiting ones.</summary>
    public IReadOnlyList<Proposal> Close()
    {
        lock (_lock)
        {
            _closed = true;
            return TakeAll();
        }
    }

    /// <summary>Removes and returns the waiting proposals.</summary>
    public IReadOnlyList<Proposal> TakeAll()
    {
        lock (_lock)
        {
            Proposal[] left = [.. _waiting];
            _waiting.Clear();
            _waitingBytes = 0;
            return left;
        }
    }
}
