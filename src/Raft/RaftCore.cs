using Keelson.Base.Seams;
using Keelson.Raft.Forwarding;
using Keelson.Raft.Log;
using Keelson.Raft.Membership;
using Keelson.Raft.Messages;

namespace Keelson.Raft;

/// <summary>
/// One member's Raft state machine (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014,
/// and Ongaro's dissertation). It is synchronous and has no side effects: the host passes in messages, ticks and
/// completed disk writes, and carries out what <see cref="TakeReady"/> returns. One thread owns it.
/// </summary>
/// <remarks>
/// <para>
/// A configuration takes effect as soon as it is in a member's log, committed or not, and is undone when its entry is
/// truncated (Raft, section 6). Votes therefore never depend on how far a member has applied the log.
/// </para>
/// <para>
/// A write on a cluster of three: the leader's <see cref="Propose"/> appends entry 7, and the next <see cref="Ready"/>
/// holds the entry to write and two append messages. A follower writes the entry and only then sends its response. Once
/// the entry is durable on any two members, the leader commits it, and a later <see cref="Ready"/> returns it in
/// <see cref="Ready.Committed"/>.
/// </para>
/// </remarks>
internal sealed partial class RaftCore
{
    private readonly RaftOptions _options;
    private readonly IRandom _random;
    private readonly RaftLog _log;
    private readonly PendingWrites _writes = new();
    private readonly List<Message> _messages = [];
    private Term _term;
    private MemberId _vote;
    private HardState _written;
    private LogIndex _unwritten = new(1);
    private SnapshotPoint? _snapshot;
    private int _elapsed;
    private int _electionTimeout;

    /// <summary>Starts as a follower that does not know the leader.</summary>
    public RaftCore(RaftOptions options, RaftStart start, IRandom random)
    {
        options.Check();
        _options = options;
        _random = random;
        _log = new RaftLog
        {
            WindowBytesMax = options.WindowBytesMax,
            BacklogBytesMax = options.BacklogBytesMax,
        };
        _log.Reset(start.Base);
        _configurations = new ConfigurationHistory(start.Base.Index, start.Configuration);
        foreach (Entry entry in start.Tail)
        {
            AppendToLog(entry);
            _log.MarkDurable(entry.Index);
        }

        _log.Resume(start.Applied);
        _unwritten = _log.Last.Next;
        _written = start.HardState;
        _term = start.HardState.Term;
        _vote = start.HardState.Vote;
        _forwards = new ForwardLedger(options.ForwardersMax, start.HardState, options.Self);
        Invariant.Require(_log.LastId.Term <= _term);
        ResetElectionTimeout();
    }

    public MemberId Self => _options.Self;

    public RaftRole Role { get; private set; }

    public Term Term => _term;

    /// <summary>The leader of the current term; 0 while it is unknown.</summary>
    public MemberId Leader { get; private set; }

    public LogIndex Committed => _log.Committed;

    public EntryId Last => _log.LastId;

    /// <summary>The last entry that is durable here.</summary>
    public LogIndex Durable => _log.Durable;

    /// <summary>The last configuration in the log.</summary>
    public Configuration Configuration => _configurations.Current;

    /// <summary>
    /// The index of that configuration's entry, committed or not. If the configuration came with a start or a snapshot,
    /// it is the index before the log's first.
    /// </summary>
    public LogIndex ConfigurationIndex => _configurations.CurrentIndex;

    /// <summary>See <see cref="RaftOptions.WindowBytesMax"/>. A single-member cluster needs almost none.</summary>
    public long WindowBytesMax
    {
        get => _log.WindowBytesMax;
        set => _log.WindowBytesMax = value;
    }

    /// <summary>Set to false while the host cannot accept more committed entries; they stay in the log.</summary>
    public bool HandsOut { get; set; } = true;

    /// <summary>Whether the log contains the entry, or the snapshot that the log starts from includes it.</summary>
    public bool Holds(EntryId entry) => _log.Holds(entry);

    /// <summary>
    /// Whether this member needs no snapshot at this entry. Committed entries are the same everywhere, even if this log
    /// starts after the entry.
    /// </summary>
    public bool Covers(EntryId entry) => entry.Index <= _log.Committed || _log.Holds(entry);

    /// <summary>
    /// True when stepping the message would replace this log with a snapshot (<see cref="Ready.Snapshot"/>). A host
    /// that downloads the snapshot first and then restarts from it must not step the message.
    /// </summary>
    public bool WouldInstall(Message message) => message.Kind == MessageKind.Snapshot && message.Term >= _term
        && message.Previous.Index > _log.Committed && !_log.Holds(message.Previous);

    /// <summary>
    /// True when the message shows that this member has lost entries which it had acknowledged: a leader's heartbeat
    /// commits only those. The member may have forgotten votes too, and must not go on under its ID.
    /// </summary>
    public bool ProvesLoss(Message message) =>
        message.Kind == MessageKind.Heartbeat && message.To == Self && message.Commit > _log.Last;

    /// <summary>Advances time by one tick; the host decides how long a tick is.</summary>
    public void Tick()
    {
        _elapsed++;
        if (Role == RaftRole.Leader)
        {
            TickLeader();
        }
        else if (_elapsed >= _electionTimeout || HaveOthersHadTheirTurn)
        {
            Campaign(forced: false);
        }
    }

    /// <summary>Processes a message. Duplicated, reordered and delayed messages are safe.</summary>
    public void Step(Message message)
    {
        if (message.To != Self || message.From == Self || message.From.Value == 0 || message.Term.Value < 0)
        {
            return;
        }

        if (message.Term > _term)
        {
            if (!HandleNewerTerm(message))
            {
                return;
            }
        }
        else if (message.Term < _term)
        {
            HandleOlderTerm(message);
            return;
        }

        Dispatch(message);
    }

    /// <summary>Reports that all writes up to this number are durable. Writes complete in order.</summary>
    public void Persisted(long write)
    {
        LogIndex durable = _writes.Complete(write, _messages);
        if (durable > _log.Durable)
        {
            _log.MarkDurable(durable);
        }

        if (Role == RaftRole.Candidate && write >= _ownVoteWrite)
        {
            CountVote(Self, granted: true);
        }
        else if (Role == RaftRole.Leader)
        {
            AdvanceCommitIndex();
        }
    }

    /// <summary>
    /// Returns entries that <see cref="Ready.Recalls"/> requested. The host may return fewer than requested, or none if
    /// the log no longer goes back that far.
    /// </summary>
    public void Recalled(EntryRange range, IReadOnlyList<Entry> entries) => _log.Recalled(range.First, entries);

    /// <summary>
    /// Reports that the host's durable state includes all entries up to this index, so that the log before it may be
    /// removed.
    /// </summary>
    public void CompactThrough(LogIndex index)
    {
        if (index > _log.Base.Index)
        {
            _log.CompactThrough(index);
            _configurations.CompactThrough(index);
        }
    }

    /// <summary>Returns all pending work, or null when there is none.</summary>
    public Ready? TakeReady()
    {
        FlushReads();
        FlushAppends();
        var hardState = new HardState(_term, _vote);
        bool writes = HasUnwritten;
        List<Entry> entries = TakeUnwritten();
        var ready = new Ready
        {
            Write = writes ? _writes.Take(entries.Count > 0 ? _log.Last : _snapshot?.Last.Index ?? default) : 0,
            Snapshot = _snapshot,
            HardState = hardState == _written ? null : hardState,
            Entries = entries,
            Messages = TakeMessages(),
            Committed = HandsOut && _snapshot is null ? _log.TakeCommitted(_options.CommittedBytesMax) : [],
            Reads = TakePermits(),
            Forwarded = TakeForwarded(),
            Refused = TakeRefused(),
            Recalls = _log.TakeWanted(),
        };
        _written = hardState;
        _snapshot = null;
        bool any = writes || ready.Messages.Count > 0 || ready.Committed.Count > 0 || ready.Reads.Count > 0
            || ready.Forwarded.Count > 0 || ready.Refused.Count > 0 || ready.Recalls.Count > 0;
        return any ? ready : null;
    }

    private bool HasUnwritten =>
        new HardState(_term, _vote) != _written || _unwritten <= _log.Last || _snapshot is not null;

    private Message[] TakeMessages()
    {
        Message[] messages = [.. _messages];
        _messages.Clear();
        return messages;
    }

    // All unwritten entries leave in one write; the leader's in-flight limit bounds its size. Entries that were not
    // written yet are always in memory.
    private List<Entry> TakeUnwritten()
    {
        var entries = new List<Entry>();
        while (_unwritten <= _log.Last)
        {
            entries.AddRange(_log.Read(_unwritten, _log.Last, int.MaxValue));
            _unwritten = entries[^1].Index.Next;
        }

        return entries;
    }

    private void AppendToLog(Entry entry)
    {
        _log.Append(entry);
        if (entry.Kind == EntryKind.Configuration)
        {
            bool valid = ConfigurationCodec.TryDecode(entry.Payload.Span, out Configuration configuration, out _);
            Invariant.Require(valid);
            _configurations.Add(entry.Index, configuration);
        }
    }

    private void TruncateLog(LogIndex index)
    {
        _log.TruncateFrom(index);
        _configurations.TruncateFrom(index);
        _writes.TruncateFrom(index);
        if (index < _unwritten)
        {
            _unwritten = index;
        }
    }

    private void ResetElectionTimeout()
    {
        bool early = _earlyCampaigns > 0;
        _earlyCampaigns -= early ? 1 : 0;
        int min = early ? 1 : _options.ElectionTicks;
        int range = early ? Math.Max(1, _options.ElectionTicks / 2) : _options.ElectionTicks;
        _electionTimeout = min + (int)(_random.Next() % (ulong)range) + _options.ReluctanceTicks;
    }

    private Message Make(MessageKind kind, MemberId to) => new() { Kind = kind, From = Self, To = to, Term = _term };

    private void Send(Message message) => _messages.Add(message);

    /// <summary>Sends the message once everything that it acknowledges is durable.</summary>
    private void SendWhenWritten(Message message)
    {
        if (HasUnwritten)
        {
            _writes.Hold(message, _writes.Next);
        }
        else if (!_writes.IsEmpty)
        {
            _writes.Hold(message, _writes.Last);
        }
        else
        {
            Send(message);
        }
    }
}
