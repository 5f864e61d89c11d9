using System.Diagnostics.CodeAnalysis;
using Keelson.Base.Identity;
using Keelson.Raft;
using Keelson.Raft.Log;
using Keelson.Raft.Messages;
using Keelson.Raft.Replication;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Replication;

/// <summary>
/// Orders the batches of a cluster member: feeds messages, ticks and completed writes to Raft, and acts on its output.
/// </summary>
internal sealed class ReplicaOrder : IBatchOrder
{
    /// <summary>The memory for log entries that no other member reads: a single member's, or an arbiter's.</summary>
    private const long AloneWindowBytes = 1 << 20;

    /// <summary>After this long without a write, a watermark proves the log's last records durable.</summary>
    private const long SettleMilliseconds = 100;

    private readonly ReplicaOptions _options;
    private readonly OrderContext _context;
    private readonly RaftOptions _raft;
    private readonly RaftCore _core;
    private readonly EntryLocations _locations = new();
    private readonly RaftLogWriter _log;
    private readonly LogEntryLoader _loader;
    private readonly LocalBatches _own;
    private readonly BatchDispatch _dispatch;
    private readonly CommittedEntries _committed;
    private readonly CorruptionCheck _corruptionCheck;
    private readonly CommitNotices _notices = new();
    private readonly List<long> _readTokens = [];
    private long _tickedMilliseconds;
    private long _ticks;
    private long _lastTimeMilliseconds;
    private long _writtenMilliseconds;
    private LogIndex _behindUntil;
    private LogIndex _termStart;
    private bool _isAlone;
    private bool _hasOthers;
    private bool _isUndecided;

    public ReplicaOrder(ReplicaOptions options, OrderContext context)
    {
        _options = options;
        _context = context;
        _own = new LocalBatches(context.Random.Next());
        _log = new RaftLogWriter(context.Parts.Log, context.Writing);
        context.Parts.Log.Locations = _locations;
        var start = new ReplicaStart(options, context.Parts, _locations);
        _loader = new LogEntryLoader(context, _locations);
        _raft = new RaftOptions
        {
            Self = options.Self,
            ElectionTicks = options.ElectionTicks,
            ReluctanceTicks = options.IsArbiter ? options.ElectionTicks : 0,
            WindowBytesMax = options.WindowBytesMax,
            BacklogBytesMax = 2 * options.WindowBytesMax,
        };
        _core = new RaftCore(_raft, start.Raft, context.Random);
        if (options.ForcesNewCluster && _core.Configuration.HasOthers(options.Self))
        {
            _core.DecideAlone();
        }

        _dispatch = new BatchDispatch(_core, _own, context.Clock)
        {
            ResendMilliseconds = options.ResendMilliseconds,
            Outdated = options.Outdated,
        };
        _committed = new CommittedEntries(_own, context.Batches, context.Parts.State.AppliedTerm);
        _lastTimeMilliseconds = Math.Max(start.LastTimeMilliseconds, context.Parts.State.ClusterTimeMilliseconds);
        _tickedMilliseconds = context.Clock.LocalMilliseconds;
        Replica = new Replica(options, context, TakeStatus()) { LastAppended = _core.Last.Index };
        _corruptionCheck = new CorruptionCheck(options.Self, Replica.Hashes, options.Send);
    }

    /// <summary>The view of this member that all other threads use.</summary>
    public Replica Replica { get; }

    public long BatchBytesMin => _dispatch.IsBlocked || Replica.IsOutvoted ? long.MaxValue
        : _core.Role == RaftRole.Leader ? BatchBytesMinAsLeader
        : _dispatch.ForwardedBytesMin;

    public bool IsIdle => !_hasOthers && _log.IsIdle;

    public bool MayBlock => !_hasOthers;

    public bool WaitsForSegment => _log.WaitsForSegment;

    public bool KeepsTime => _core.Role == RaftRole.Leader;

    public long DueMilliseconds => Math.Min(
        Math.Min(NeedsTicks ? NextTickMilliseconds : long.MaxValue, Replica.Reads.DueMilliseconds),
        Math.Min(IsUnsettled ? SettleDueMilliseconds : long.MaxValue, _notices.DueMilliseconds));

    public bool NeedsSettling => IsUnsettled && _context.Clock.LocalMilliseconds >= SettleDueMilliseconds;

    private LogRetention HeldLog => _hasOthers
        ? new LogRetention(_options.LogNeededAfter() ?? LogRetention.None.After, _options.LogSegmentsKept)
        : LogRetention.None;

    private bool IsUnsettled => _log.IsIdle && _context.Parts.Log.NeedsWatermark;

    private long SettleDueMilliseconds => _writtenMilliseconds + SettleMilliseconds;

    private long BatchBytesMinAsLeader =>
        _log.IsFull ? long.MaxValue
        : _context.Parts.Log.WritesInFlight == 0 ? 0 : LogWriting.OverlapBytesMin;

    private long NextTickMilliseconds => _tickedMilliseconds + _options.HeartbeatMilliseconds;

    /// <summary>A leader without followers needs no ticks.</summary>
    private bool NeedsTicks => _hasOthers || _core.Role != RaftRole.Leader;

    /// <remarks>The leader stamps the batch: this member's clock may differ from cluster time.</remarks>
    public void Propose(Batch batch, long clusterTimeMilliseconds)
    {
        _own.Add(batch);
        _dispatch.SendWaiting();
        Advance();
    }

    public void Poll()
    {
        if (Replica.Failure is { } failure)
        {
            throw failure;
        }

        TakeDurable();
        _corruptionCheck.Respond();
        if (_corruptionCheck.IsOutvoted)
        {
            Quarantine();
            return;
        }

        _core.Arbiters = _options.Arbiters();
        _loader.Respond(_core);
        TakeMessages();
        TakeTransfers();
        Replica.Changes.StartPending(_core);
        Tick();
        RequestReads();
        _dispatch.SendWaiting();
        Advance();
        _context.Segments.Exchange(_context.Parts.Log, HeldLog);
        if (_log.IsFull)
        {
            // The awaited segment may have just arrived, and nobody wakes the commit loop for it again.
            Advance();
        }

        _core.CompactThrough(_locations.First.Previous);
    }

    /// <summary>
    /// Whether the log has the entry or begins after it. Must not run concurrently with the commit loop.
    /// </summary>
    public bool Holds(EntryId entry) => _core.Holds(entry);

    /// <summary>
    /// Whether log and state may be replaced by a state as of this entry; called after the loops have ended. Not if the
    /// log has the entry: another leader may have replicated it meanwhile, and what this member acknowledged must stay.
    /// A corrupt state may still be replaced if the new one covers this whole log.
    /// </summary>
    public bool MayBeReplacedBy(EntryId last) =>
        !_core.Covers(last) || (Replica.IsOutvoted && last.Index >= _core.Last.Index);

    public void Settle() => _log.Settle();

    public bool TryTakeCommitted([NotNullWhen(true)] out Batch? batch)
    {
        batch = null;
        return !Replica.IsOutvoted && _committed.TryTake(out batch);
    }

    public void Written(LogWrite write) => _log.Written(write);

    public void Published(StoreState state) => Replica.Published(state);

    public void Finish() => _log.TakeDurable();

    public void Abandon(Exception failure)
    {
        _loader.End();
        if (failure is not Store.StoreException && _core.HandOver(mayBeBehind: true))
        {
            // The store has failed, but its process may go on, so the others would wait for an election timeout.
            _options.Send(new Message
            {
                Kind = MessageKind.TimeoutNow,
                From = _options.Self,
                To = _core.Transferee,
                Term = _core.Term,
            });
        }

        _own.Fail(failure);
        Replica.Close();
    }

    private bool TakeDurable()
    {
        long write = _log.TakeDurable();
        if (write != 0)
        {
            _core.Persisted(write);
        }

        return write != 0;
    }

    private void TakeMessages()
    {
        while (Replica.Inbox.TryTake(out Message? message))
        {
            if (_core.ProvesLoss(message))
            {
                throw ExplainLoss(message);
            }

            if (message.Kind is MessageKind.StateHash or MessageKind.StateHashResponse)
            {
                _corruptionCheck.Take(message, _core.Configuration);
            }
            else if (ContradictsCommitted(message))
            {
                _options.Contradicted(message.From);
            }
            else if (message.Kind == MessageKind.Append && WaitsForSegment && _context.Segments.IsOutOfSpace)
            {
                // Entries would pile up in memory while the disk is full. The leader sends them again.
            }
            else if (_core.WouldInstall(message))
            {
                // The state arrives on its own connection, and a new engine starts from it.
                _behindUntil = message.Previous.Index;
                _options.Behind(message.From);
            }
            else
            {
                _core.Step(message);
            }
        }

        while (Replica.Unreachable.TryDequeue(out (MemberId Member, bool HasEnded) lost))
        {
            if (lost.HasEnded)
            {
                _core.ReportEnded(lost.Member);
            }
            else
            {
                _core.ReportUnreachable(lost.Member);
            }
        }
    }

    /// <summary>Raft assumes that a leader has all committed entries, and would overwrite them or stall.</summary>
    private bool ContradictsCommitted(Message message)
    {
        if (message.Kind is not (MessageKind.Append or MessageKind.Snapshot) || message.Term < _core.Term)
        {
            return false;
        }

        EntryId known = _options.KnownCommitted();
        bool contradicts = CommittedTerms.Exclude(known, message.Previous);
        for (int position = 0; position < message.Entries.Count && !contradicts; position++)
        {
            Entry entry = message.Entries[position];
            contradicts = CommittedTerms.Exclude(known, new EntryId(entry.Index, entry.Term));
        }

        return contradicts;
    }

    private IOException ExplainLoss(Message heartbeat)
    {
        string cause = $"member {_options.Self} has acknowledged entry {heartbeat.Commit}, but its log ends with entry "
            + $"{_core.Last.Index}";
        // A restored store has one entry, in both roots. A replacement would bring back the data that was to go.
        return _core.Last.Index.Value == 1 && _context.Parts.Roots is [_, { State.AppliedIndex.Value: 1 }]
            ? new IOException($"{cause}: it was restored while its cluster runs. Stop all members, and restore each")
            : new LostLogException(cause);
    }

    /// <summary>
    /// A member with a corrupt state must not vote or acknowledge anything. It behaves as if partitioned until it has
    /// received the leader's state.
    /// </summary>
    private void Quarantine()
    {
        if (!Replica.IsOutvoted)
        {
            Replica.Quarantine();
        }

        _tickedMilliseconds = _context.Clock.LocalMilliseconds;
        while (Replica.Inbox.TryTake(out Message? message))
        {
            if (message.Kind is MessageKind.Append or MessageKind.Heartbeat or MessageKind.Snapshot)
            {
                _options.Behind(message.From);
            }
        }
    }

    private void TakeTransfers()
    {
        while (Replica.Transfers.TryDequeue(out TransferRequest? transfer))
        {
            transfer.Respond(transfer.Target.Value == 0
                ? _core.HandOver(transfer.MayBeBehind)
                : _core.TransferLeadership(transfer.Target));
        }
    }

    // Missed ticks are skipped: a process that was suspended has received no messages in that time.
    private void Tick()
    {
        if (_isAlone && _core.Role != RaftRole.Leader)
        {
            CampaignAlone();
        }

        long now = _context.Clock.LocalMilliseconds;
        if (now < NextTickMilliseconds)
        {
            return;
        }

        bool isLate = now - NextTickMilliseconds >= _options.HeartbeatMilliseconds;
        if (isLate && _core.Role == RaftRole.Leader && !_isAlone)
        {
            Replica.NoteLateHeartbeat();
        }

        _tickedMilliseconds = isLate ? now : NextTickMilliseconds;
        _core.Tick();
        if (_core.Role == RaftRole.Leader && Replica.Latency.TakeHandover(_core.Term, now)
            && _core.HandOver(mayBeBehind: false))
        {
            _options.YieldsAsSlow();
        }

        _dispatch.ResendOverdue();
        if (++_ticks % _options.ElectionTicks == 0)
        {
            ResetPendingSnapshots();
            CompareStates();
            if (_core.Committed >= _behindUntil)
            {
                _options.CaughtUp();
            }
        }
    }

    private void CompareStates()
    {
        if (_core.Role == RaftRole.Leader)
        {
            _corruptionCheck.Start(_core.Term, _core.Configuration);
        }

        if (_corruptionCheck.IsUndecided && !_isUndecided)
        {
            _isUndecided = true;
            _options.Undecided();
        }
    }

    /// <summary>
    /// A follower that needs a snapshot may have missed the message, or may have the state by now; the next heartbeat
    /// finds out.
    /// </summary>
    private void ResetPendingSnapshots()
    {
        foreach (MemberProgress behind in _core.Progress.Where(each => each.State == ProgressState.Snapshot))
        {
            _core.ReportSnapshot(behind.Member, arrived: false);
        }
    }

    /// <summary>A single voter campaigns immediately.</summary>
    private void CampaignAlone()
    {
        int ticksMax = (2 * _options.ElectionTicks) + _raft.ReluctanceTicks;
        for (int tick = 0; tick <= ticksMax && _core.Role == RaftRole.Follower; tick++)
        {
            _core.Tick();
        }
    }

    private void RequestReads()
    {
        Replica.Reads.TakeRequests(_readTokens);
        _readTokens.ForEach(_core.RequestRead);
        _readTokens.Clear();
    }

    /// <summary>Processes Raft's output until there is none left.</summary>
    private void Advance()
    {
        bool again = true;
        _core.TellsCommits = _notices.AreDue(_context.Clock.LocalMilliseconds);
        while (again)
        {
            _core.HandsOut = _committed.IsEmpty;
            Ready? ready = _core.TakeReady();
            // Updated before any message is sent: a member that is no longer the only one must not serve reads as if it
            // were.
            NoteStatus();
            if (ready is not null)
            {
                Take(ready);
            }

            _log.Flush(mayWait: MayBlock);
            again = TakeDurable() || ready is not null;
        }

        _notices.Sent(_core.HasUntoldCommits, _context.Clock.LocalMilliseconds);
        NoteStatus();
        if (Replica.Latency.IsSampling)
        {
            Replica.Latency.Observe(_core.Durable, _core.Committed, _context.Clock.LocalMilliseconds);
        }
    }

    private void Take(Ready ready)
    {
        if (ready.Write != 0)
        {
            _writtenMilliseconds = _context.Clock.LocalMilliseconds;
            NoteTime(ready.Entries);
            NoteWrite(ready.Entries);
            _log.Add(ready);
        }

        foreach (Message message in ready.Messages)
        {
            _options.Send(message);
        }

        foreach (EntryRange range in ready.Recalls)
        {
            _loader.Request(range);
        }

        _committed.Add(ready.Committed);
        Replica.Changes.Committed(ready.Committed);
        foreach (ReadPermit permit in ready.Reads)
        {
            Replica.Reads.Permit(permit.Token, permit.Index);
        }

        foreach (ForwardedProposal proposal in ready.Forwarded)
        {
            _dispatch.TakeForwarded(proposal);
        }

        foreach (RefusedProposal refused in ready.Refused)
        {
            _dispatch.TakeRefused(refused);
        }
    }

    private void NoteWrite(IReadOnlyList<Entry> entries)
    {
        if (entries.Count == 0)
        {
            return;
        }

        Replica.LastAppended = entries[^1].Index;
        Replica.Latency.Begin(entries[^1].Index, _core.Term, _writtenMilliseconds);
        if (_core.Role == RaftRole.Leader)
        {
            _context.Clock.Expect(entries[^1].Index);
            _notices.Appended(_writtenMilliseconds);
        }
    }

    /// <summary>Remembers the cluster time in the last entry, from which the next leader continues.</summary>
    private void NoteTime(IReadOnlyList<Entry> entries)
    {
        for (int position = entries.Count - 1; position >= 0; position--)
        {
            if (entries[position] is { Kind: EntryKind.Normal, Payload.IsEmpty: false } entry)
            {
                _lastTimeMilliseconds = new BatchReader(entry.Payload.Span).ClusterTimeMilliseconds;
                if (_core.Role != RaftRole.Leader)
                {
                    _context.Clock.ResumeFrom(_lastTimeMilliseconds);
                }

                return;
            }
        }
    }

    private void NoteStatus()
    {
        Replica.NoteCommitted(_core.Committed);
        ReplicaStatus before = Replica.Status;
        if (before.Role == _core.Role && before.Term == _core.Term && before.Leader == _core.Leader
            && ReferenceEquals(before.Configuration, _core.Configuration))
        {
            return;
        }

        if (_core.Role == RaftRole.Leader && (before.Role != RaftRole.Leader || before.Term != _core.Term))
        {
            // Time without a leader does not count towards leases.
            _context.Clock.ResumeFrom(_lastTimeMilliseconds);
            _termStart = _core.Last.Index;
            while (_core.Holds(new EntryId(_termStart.Previous, _core.Term)))
            {
                _termStart = _termStart.Previous;
            }
        }

        Replica.NoteStatus(TakeStatus());
    }

    private ReplicaStatus TakeStatus()
    {
        _isAlone = _core.Configuration.IsAlone(_options.Self);
        _hasOthers = _core.Configuration.HasOthers(_options.Self);
        // The garbage collector copies retained entries repeatedly, so none are retained that no follower needs.
        _core.WindowBytesMax = _hasOthers && !_options.IsArbiter ? _raft.WindowBytesMax : AloneWindowBytes;
        return new ReplicaStatus(_core.Role, _core.Term, _core.Leader, _core.Configuration)
        {
            // A learner commits nothing, but it acknowledges its clients' writes, perhaps before they are applied here.
            IsAlone = !_hasOthers && _core.Role == RaftRole.Leader,
            Since = _core.ConfigurationIndex,
            TermStart = _termStart,
        };
    }
}
