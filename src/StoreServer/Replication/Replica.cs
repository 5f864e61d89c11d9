using System.Collections.Concurrent;
using Keelson.Base.Identity;
using Keelson.Raft;
using Keelson.Raft.Messages;
using Keelson.Store;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Replication;

/// <summary>
/// The view of this Raft member for all threads except the commit loop: its status, and a way to send it requests.
/// <see cref="ReplicaOrder"/> does the work. Any thread unless stated otherwise.
/// </summary>
internal sealed class Replica
{
    private readonly ReplicaOptions _options;
    private readonly ClusterClock _clock;
    private readonly Action _wake;
    private readonly Action _stepSoon;
    private volatile ReplicaStatus _status;
    private volatile bool _isOutvoted;
    private volatile bool _isClosed;
    private volatile Exception? _failure;
    private long _appliedTerm;
    private long _appliedIndex;
    private long _committed;
    private long _leaderChanges;
    private long _leaderSince;
    private long _lateHeartbeats;
    private MemberId _lastLeader;

    public Replica(ReplicaOptions options, OrderContext context, ReplicaStatus status)
    {
        _options = options;
        _clock = context.Clock;
        _wake = context.Wake;
        _stepSoon = context.StepSoon;
        _leaderSince = _clock.LocalMilliseconds;
        _status = status;
        StoreState state = context.Parts.State;
        Hashes = new AppliedHashes(state);
        _appliedTerm = state.AppliedTerm.Value;
        _appliedIndex = state.AppliedIndex.Value;
        Changes = new ConfigurationChanges(WakeForRequest);
        Reads = new ReadBarrier(context.Threads, context.Clock, WakeForRead, state.AppliedIndex)
        {
            NumbersAfter = (long)(context.Random.Next() >> 2),
            RetryMilliseconds = options.HeartbeatMilliseconds,
            TimeoutMilliseconds = options.RequestTimeoutMilliseconds,
        };
    }

    public ReplicaStatus Status => _status;

    /// <summary>How far this member knows the log to be committed.</summary>
    public LogIndex Committed => new(Volatile.Read(ref _committed));

    /// <summary>How often this member saw another leader than before.</summary>
    public long LeaderChanges => Volatile.Read(ref _leaderChanges);

    /// <summary>Heartbeats that this leader sent too late: its machine is too busy.</summary>
    public long LateHeartbeats => Volatile.Read(ref _lateHeartbeats);

    /// <summary>How long the leader has been the same, or none has been known.</summary>
    public long LeaderMilliseconds => _clock.LocalMilliseconds - Volatile.Read(ref _leaderSince);

    /// <summary>
    /// True when reads are linearizable without <see cref="ReadAsync"/>: in a single-member cluster all acknowledged
    /// writes are published here.
    /// </summary>
    public bool IsCurrent
    {
        get
        {
            ReplicaStatus status = _status;
            return status.IsAlone && Volatile.Read(ref _appliedTerm) == status.Term.Value
                && Volatile.Read(ref _appliedIndex) >= status.Since.Value;
        }
    }

    /// <summary>
    /// A majority contradicts this member's state: it is quarantined, and does not vote or serve requests until it has
    /// received theirs.
    /// </summary>
    public bool IsOutvoted => _isOutvoted;

    public AppliedHashes Hashes { get; }

    public WriteLatency Latency { get; } = new();

    /// <summary>The entry that this member has appended last. Set by the commit loop.</summary>
    public LogIndex LastAppended { get; set; }

    /// <summary>Whether this member has ever had a log entry.</summary>
    public bool HasEntries => LastAppended.Value > 0;

    /// <summary>What the commit loop has to fail with; see <see cref="Fail"/>.</summary>
    public Exception? Failure => _failure;

    /// <summary>Messages for the commit loop.</summary>
    public MessageInbox Inbox { get; } = new();

    /// <summary>Members that could not be reached, and whether because they have ended; for the commit loop.</summary>
    public ConcurrentQueue<(MemberId Member, bool HasEnded)> Unreachable { get; } = new();

    /// <summary>Requested leadership transfers, for the commit loop.</summary>
    public ConcurrentQueue<TransferRequest> Transfers { get; } = new();

    public ReadBarrier Reads { get; }

    /// <summary>Changes of the cluster, while this member leads it.</summary>
    public ConfigurationChanges Changes { get; }

    private bool IsLedBySelf => _status.Leader == _options.Self || _status.Leader.Value == 0;

    /// <summary>The cause to report for a proposal that timed out, as etcd distinguishes them.</summary>
    public TimeoutCause FindTimeoutCause() => TimeoutCauses.Of(_status, LeaderMilliseconds, _options);

    /// <summary>A message from another member; false when it had to be dropped.</summary>
    public bool Receive(Message message)
    {
        bool taken = Inbox.TryAdd(message);
        _stepSoon();
        return taken;
    }

    /// <summary>Recent messages to this member may be lost.</summary>
    public void ReportUnreachable(MemberId member)
    {
        Unreachable.Enqueue((member, false));
        _wake();
    }

    /// <summary>The member's process has ended.</summary>
    public void ReportEnded(MemberId member)
    {
        Unreachable.Enqueue((member, true));
        _wake();
    }

    /// <summary>Completes when this member's published state holds all that was acknowledged anywhere by now.</summary>
    /// <param name="isBrief">See <see cref="ReadBarrier.WaitAsync"/>.</param>
    public ValueTask<StoreError> ReadAsync(bool isBrief = false) =>
        _isOutvoted ? new ValueTask<StoreError>(StoreError.Corrupt)
        : IsCurrent ? new ValueTask<StoreError>(StoreError.None)
        : new ValueTask<StoreError>(Reads.WaitAsync(isBrief));

    /// <summary>
    /// Transfers leadership to a voter, or to the most up-to-date one when <paramref name="target"/> is 0. Returns
    /// whether another member leads afterwards. Gives up after one election timeout.
    /// </summary>
    public async Task<bool> TransferLeadershipAsync(MemberId target, TimeProvider time)
    {
        var request = new TransferRequest(target);
        Transfers.Enqueue(request);
        WakeForRequest();
        if (!await request.Begun)
        {
            return false;
        }

        // Polling is simple, and this is short and rare.
        long polls = _options.ElectionMilliseconds / RetryDelays.UntilThreadActs.Milliseconds;
        while (IsLedBySelf && polls-- > 0)
        {
            await Task.Delay(RetryDelays.UntilThreadActs, time);
        }

        return !IsLedBySelf;
    }

    /// <summary>
    /// Transfers leadership, if this member has it, because its disk is damaged or stalls. Returns at once.
    /// </summary>
    public void YieldLeadership()
    {
        Transfers.Enqueue(new TransferRequest(default) { MayBeBehind = false });
        _wake();
    }

    /// <summary>Ends the engine as a failed disk would, so that it takes no further request. Returns at once.</summary>
    public void Fail(Exception failure)
    {
        _failure = failure;
        _wake();
    }

    public void NoteLateHeartbeat() => Volatile.Write(ref _lateHeartbeats, _lateHeartbeats + 1);

    /// <summary>Called by the commit loop with the commit index.</summary>
    public void NoteCommitted(LogIndex committed) => Volatile.Write(ref _committed, committed.Value);

    /// <summary>Called by the commit loop when role, term, leader or configuration has changed.</summary>
    public void NoteStatus(ReplicaStatus status)
    {
        if (status.Leader.Value != 0 && status.Leader != _lastLeader)
        {
            _lastLeader = status.Leader;
            Volatile.Write(ref _leaderChanges, _leaderChanges + 1);
        }

        if (status.Leader != _status.Leader)
        {
            Volatile.Write(ref _leaderSince, _clock.LocalMilliseconds);
        }

        _status = status;
        _options.StatusChanged(status);
    }

    /// <summary>
    /// Called when this member's state is corrupt: waiting callers are told that it has stopped. Commit loop.
    /// </summary>
    public void Quarantine()
    {
        _isOutvoted = true;
        Withdraw();
        _options.Outvoted(Hashes.Last);
        Close();
    }

    /// <summary>Called when this member takes no part in consensus any more. Commit loop, or after its end.</summary>
    public void Withdraw() => NoteStatus(_status with { Role = RaftRole.Follower, Leader = default, IsAlone = false });

    /// <summary>The apply loop: a root was published.</summary>
    public void Published(StoreState state)
    {
        Volatile.Write(ref _appliedTerm, state.AppliedTerm.Value);
        Volatile.Write(ref _appliedIndex, state.AppliedIndex.Value);
        Hashes.Note(state);
        Reads.Published(state.AppliedIndex);
        _options.Published(state);
    }

    /// <summary>Called after the loops have ended: fails all waiting requests. Later ones fail immediately.</summary>
    public void Close()
    {
        _isClosed = true;
        Reads.Close();
        Changes.Close();
        while (Transfers.TryDequeue(out TransferRequest? transfer))
        {
            transfer.Respond(begun: false);
        }
    }

    /// <summary>Wakes the commit loop for a request whose caller is waiting.</summary>
    private void WakeForRequest()
    {
        _wake();
        CloseAgainIfClosed();
    }

    private void WakeForRead()
    {
        _stepSoon();
        CloseAgainIfClosed();
    }

    /// <summary>Fails requests that arrived after the close, since the loop has ended.</summary>
    private void CloseAgainIfClosed()
    {
        if (_isClosed)
        {
            Close();
        }
    }
}
