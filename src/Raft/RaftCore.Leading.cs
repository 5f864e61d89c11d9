using Keelson.Raft.Log;
using Keelson.Raft.Membership;
using Keelson.Raft.Messages;
using Keelson.Raft.Replication;

namespace Keelson.Raft;

/// <summary>The leader's part: proposals, the replication progress of each follower, and the commit index.</summary>
/// <remarks>
/// <para>
/// A leader does not know at first where a follower's log agrees with its own. It probes: it sends one append at a
/// time, and a follower that rejects it returns a hint. Example: the leader holds entries 1 to 9, of which 5 to 9 are
/// of term 3, and the follower holds 1 to 6, of which 5 and 6 are of term 2. The append that follows entry 9 is
/// rejected with the hint "entry 6, term 2". The leader has no entry of term 2 or older after entry 4, so it next
/// appends after entry 4, which matches, instead of stepping back one entry at a time.
/// </para>
/// <para>
/// After a match the leader pipelines appends without waiting for responses, up to
/// <see cref="RaftOptions.AppendsInFlightMax"/> messages. A lost connection or a rejection returns the follower to
/// probing. A follower that needs entries that were compacted gets a snapshot.
/// </para>
/// </remarks>
internal sealed partial class RaftCore
{
    private readonly ProgressTable _progress = new();
    private readonly Queue<(LogIndex Index, int Bytes)> _uncommitted = new();
    private long _uncommittedBytes;
    private int _heartbeatElapsed;
    private long _leaderTicks;
    private long _oldestWrite;
    private int _oldestWriteTicks;

    /// <summary>
    /// The replication progress of the other members in ascending order; empty unless this member leads.
    /// </summary>
    public IReadOnlyList<MemberProgress> Progress =>
        [.. _progress.Values.Select(each => new MemberProgress(
            each.Member, each.Match, each.Next, each.State, each.RecentlyActive))];

    /// <summary>Adds an entry to the leader's log.</summary>
    /// <param name="madeIn">The term in which the caller decided to propose it.</param>
    /// <param name="payload">Not to be changed afterwards.</param>
    /// <param name="entry">The index and term of the new entry.</param>
    public ProposalResult Propose(Term madeIn, ReadOnlyMemory<byte> payload, out EntryId entry)
    {
        entry = default;
        ProposalResult result = MayPropose(madeIn);
        if (result == ProposalResult.Appended)
        {
            entry = AppendOwn(EntryKind.Normal, payload);
        }

        return result;
    }

    /// <summary>Reports that the member is unreachable: the last messages to it may be lost.</summary>
    public void ReportUnreachable(MemberId member)
    {
        if (!_progress.TryGetValue(member, out Progress? progress))
        {
            return;
        }

        progress.HeardTick = null;
        if (progress.State == ProgressState.Replicate)
        {
            progress.BecomeProbe();
        }
    }

    /// <summary>
    /// Reports the end of the transfer that <see cref="MessageKind.Snapshot"/> started. The next heartbeat finds out
    /// what the member holds now.
    /// </summary>
    public void ReportSnapshot(MemberId member, bool arrived)
    {
        if (_progress.TryGetValue(member, out Progress? progress) && progress.State == ProgressState.Snapshot)
        {
            if (!arrived)
            {
                progress.ForgetSnapshot();
            }

            progress.BecomeProbe();
            progress.ProbeSent = true;
        }
    }

    private ProposalResult MayPropose(Term madeIn) =>
        Role != RaftRole.Leader ? ProposalResult.NotLeader
        : madeIn != _term ? ProposalResult.TermIsOver
        : _transferee.Value != 0 ? ProposalResult.Transferring
        : _uncommittedBytes > _options.UncommittedBytesMax ? ProposalResult.TooMuch
        : ProposalResult.Appended;

    private EntryId AppendOwn(EntryKind kind, ReadOnlyMemory<byte> payload)
    {
        var entry = new Entry(_log.Last.Next, _term, kind, payload);
        AppendToLog(entry);
        _uncommitted.Enqueue((entry.Index, entry.Bytes));
        _uncommittedBytes += entry.Bytes;
        return new EntryId(entry.Index, entry.Term);
    }

    private void BecomeLeader()
    {
        Role = RaftRole.Leader;
        Leader = Self;
        _elapsed = 0;
        _heartbeatElapsed = 0;
        _oldestWriteTicks = 0;

        // The member that has just handed over to an arbiter may be about to stop, and must not get the lead back.
        _arbiterYieldTick = _leaderTicks + _options.ElectionTicks;
        _forwards.StartTerm(_term);
        ApplyConfiguration();
        // A leader commits older entries only together with one of its own term (Raft, section 5.4.2).
        AppendOwn(EntryKind.Normal, default);
        SendHeartbeats();
    }

    private void StopLeading()
    {
        _progress.Replace([]);
        _uncommitted.Clear();
        _uncommittedBytes = 0;
        _transferee = default;
        RefuseReads();
        RefuseWaiting();
    }

    private void TickLeader()
    {
        _leaderTicks++;
        TransferIfDiskStalls();
        TickTransfer();
        TransferIfArbiter();
        TickExpectedCommits();
        if (_elapsed >= _options.ElectionTicks)
        {
            _elapsed = 0;
            if (!IsQuorumActive())
            {
                BecomeFollower(_term, default);
                return;
            }
        }

        if (++_heartbeatElapsed >= _options.HeartbeatTicks)
        {
            SendHeartbeats();
        }
    }

    private bool IsQuorumActive()
    {
        bool isActive = Configuration.Decide(
            member => member == Self || (_progress.TryGetValue(member, out Progress? each) && each.RecentlyActive))
            == true;
        foreach (Progress progress in _progress.Values)
        {
            (progress.WasActive, progress.RecentlyActive) = (progress.RecentlyActive, false);
        }

        return isActive;
    }

    // A leader whose disk stalls blocks the whole cluster, so it hands leadership to the most up-to-date active voter.
    private void TransferIfDiskStalls()
    {
        bool isStalled = !_writes.IsEmpty && _writes.Oldest == _oldestWrite;
        _oldestWriteTicks = isStalled ? _oldestWriteTicks + 1 : 0;
        _oldestWrite = _writes.Oldest;
        if (_oldestWriteTicks < _options.ElectionTicks || _transferee.Value != 0)
        {
            return;
        }

        _oldestWriteTicks = 0;
        HandOver(mayBeBehind: true);
    }

    private void SendHeartbeats()
    {
        _heartbeatElapsed = 0;
        foreach (Progress progress in _progress.Values)
        {
            SendHeartbeat(progress);
        }
    }

    private void SendHeartbeat(Progress progress)
    {
        LogIndex commit = progress.Match < _log.Committed ? progress.Match : _log.Committed;
        Send(Make(MessageKind.Heartbeat, progress.Member) with { Commit = commit, Round = _round });
    }

    private void HandleFollowerMessage(Message message)
    {
        if (message.Kind == MessageKind.ReadIndex)
        {
            HandleReadIndex(message);
        }

        if (Role != RaftRole.Leader || !_progress.TryGetValue(message.From, out Progress? progress))
        {
            return;
        }

        progress.RecentlyActive = true;
        progress.HeardTick = _leaderTicks;
        if (message.Kind == MessageKind.AppendResponse)
        {
            HandleAppendResponse(progress, message);
        }
        else if (message.Kind == MessageKind.HeartbeatResponse)
        {
            HandleHeartbeatResponse(progress, message.Round);
        }
    }

    private void HandleAppendResponse(Progress progress, Message message)
    {
        if (message.Rejected)
        {
            progress.Reject(message.Index, _log.LastAtMost(message.Hint.Index, message.Hint.Term).Index);
            return;
        }

        if (message.Index > _log.Last)
        {
            return;
        }

        bool isMatch = progress.State == ProgressState.Probe && message.Index == progress.Match;
        if (!progress.Accept(message.Index) && !isMatch)
        {
            return;
        }

        if (progress.State == ProgressState.Probe
            || (progress.State == ProgressState.Snapshot && progress.Match >= _log.Base.Index))
        {
            progress.BecomeReplicate();
        }

        AdvanceCommitIndex();
        ContinueTransfer(progress);
    }

    // Connections deliver in order. If a heartbeat was answered and an earlier append was not, that append was lost
    // with a connection. An append without entries finds out.
    private void HandleHeartbeatResponse(Progress progress, long round)
    {
        progress.ProbeSent = false;
        if (progress.CheckStalled())
        {
            SendAppend(progress, withEntries: false);
        }

        progress.RespondToRound(Math.Min(round, _round), ++_roundResponses);
        GrantReads();
    }

    private LogIndex MatchIndexOf(MemberId member) => member == Self
        ? _log.Durable
        : _progress.TryGetValue(member, out Progress? progress) ? progress.Match : default;

    private void AdvanceCommitIndex()
    {
        LogIndex agreed = Configuration.Agreed(MatchIndexOf);
        if (agreed <= _log.Committed || _log.TermOf(agreed) != _term)
        {
            return;
        }

        _log.Commit(agreed);
        while (_uncommitted.TryPeek(out (LogIndex Index, int Bytes) oldest) && oldest.Index <= agreed)
        {
            _uncommitted.Dequeue();
            _uncommittedBytes -= oldest.Bytes;
        }

        FinishConfiguration();
    }

    // Appends are collected and sent once per <see cref="Ready"/>, so that a batch costs one message per member.
    private void FlushAppends()
    {
        long replicated = long.MaxValue;
        foreach (Progress progress in _progress.Values)
        {
            SendAppends(progress);
            replicated = Math.Min(replicated, progress.Match.Value);
        }

        _log.Replicated = new LogIndex(replicated);
    }

    private void SendAppends(Progress progress)
    {
        bool sent = true;
        while (sent && !progress.IsPaused && progress.Next <= _log.Last)
        {
            // While probing, entries are only sent if they are still in memory: they are not read back from disk for a
            // guess.
            sent = (progress.State == ProgressState.Replicate || _log.IsInMemory(progress.Next))
                && SendAppend(progress, withEntries: true);
        }

        bool probes = progress.State == ProgressState.Probe && !progress.ProbeSent;
        bool sendsCommit = IsBehindCommits(progress) && (TellsCommits || progress.CommitAwaitedTicks > 0);
        if (probes || sendsCommit)
        {
            SendAppend(progress, withEntries: false, isCommitNotice: sendsCommit);
        }
    }

    // Returns false when nothing was sent because the entries must be read back from disk first.
    private bool SendAppend(Progress progress, bool withEntries, bool isCommitNotice = false)
    {
        LogIndex previous = progress.Next.Previous;
        if (_log.TermOf(previous) is not { } term)
        {
            // The entries that the member needs were compacted.
            SendSnapshot(progress);
            return true;
        }

        IReadOnlyList<Entry> entries =
            withEntries ? _log.Read(progress.Next, _log.Last, _options.AppendBytesMax) : [];
        if (withEntries && entries.Count == 0)
        {
            return false;
        }

        Send(Make(MessageKind.Append, progress.Member) with
        {
            Previous = new EntryId(previous, term),
            Entries = entries,
            Commit = _log.Committed,
            IsCommitNotice = isCommitNotice,
        });
        progress.CommitSent = _log.Committed;
        if (entries.Count > 0 || progress.State == ProgressState.Probe)
        {
            progress.Sent(entries.Count > 0 ? entries[^1].Index : previous, entries.Sum(entry => (long)entry.Bytes));
        }

        return true;
    }

    private void SendSnapshot(Progress progress)
    {
        Send(Make(MessageKind.Snapshot, progress.Member) with
        {
            Previous = _log.Base,
            Configuration = _configurations.At(_log.Base.Index),
        });
        progress.BecomeSnapshot(_log.Base.Index);
    }
}
