using Keelson.Raft.Messages;

namespace Keelson.Raft;

/// <summary>Terms, elections and role changes.</summary>
/// <remarks>
/// A member that hears from no leader first sends pre-votes: it asks whether it could win, and keeps its term. It
/// enters the next term and requests real votes only after a majority agreed (dissertation, section 9.6). Example:
/// member 3 of three loses its network for an hour. Without pre-votes it would enter a new term at every timeout, and
/// depose the leader when it returns. With them it is still in the old term and follows the leader's next heartbeat.
/// </remarks>
internal sealed partial class RaftCore
{
    /// <summary>
    /// The first campaigns after a leader's process ended use a short timeout, in case a vote is split. Later ones use
    /// the normal timeout, in case the short one does not suit this network.
    /// </summary>
    private const int EarlyCampaignsMax = 4;

    private readonly Dictionary<MemberId, bool> _votes = [];
    private long _ownVoteWrite;
    private int _earlyCampaigns;

    /// <summary>
    /// Reports that the member's process seems to have ended. Its followers then campaign within half an election
    /// timeout. A wrong report does no harm: members that still hear from the leader reject the pre-vote, and the
    /// leader's next message restores it here.
    /// </summary>
    public void ReportEnded(MemberId member)
    {
        ReportUnreachable(member);
        if (Role == RaftRole.Follower && member == Leader)
        {
            Leader = default;
            _elapsed = 0;
            _earlyCampaigns = EarlyCampaignsMax;
            ResetElectionTimeout();
        }
    }

    private void Campaign(bool forced)
    {
        _elapsed = 0;
        // A member that may not campaign must forget its leader too, or it would ignore vote requests.
        Leader = default;
        ResetElectionTimeout();
        // A member that the last configuration removed may still be needed to commit it (dissertation, section 4.2.2).
        if (!_configurations.MayBeVoter(Self, _log.Committed) || _snapshot is not null)
        {
            return;
        }

        if (forced)
        {
            BecomeCandidate(forced: true);
        }
        else
        {
            BecomePreCandidate();
        }
    }

    private void BecomePreCandidate()
    {
        Role = RaftRole.PreCandidate;
        _votes.Clear();
        RequestVotes(MessageKind.PreVote, _term.Next, forced: false);
        CountVote(Self, granted: true);
    }

    // A candidate's own vote counts only once it is durable (see Persisted), and the candidate cannot win without it. A
    // leader that forgot its vote in a crash could campaign for the same term again and lead it twice.
    private void BecomeCandidate(bool forced)
    {
        EnterTerm(_term.Next);
        Role = RaftRole.Candidate;
        _vote = Self;
        _ownVoteWrite = _writes.Next;
        _votes.Clear();
        RequestVotes(MessageKind.Vote, _term, forced);
    }

    private void RequestVotes(MessageKind kind, Term term, bool forced)
    {
        foreach (MemberId member in Configuration.Members.Where(each => each != Self && Configuration.IsVoter(each)))
        {
            Send(Make(kind, member) with { Term = term, Previous = _log.LastId, Forced = forced });
        }
    }

    private void CountVote(MemberId member, bool granted)
    {
        _votes.TryAdd(member, granted);
        bool? won = Configuration.Decide(each => _votes.TryGetValue(each, out bool vote) ? vote : null);
        if (won == false)
        {
            BecomeFollower(_term, default);
        }
        else if (won == true && Role == RaftRole.PreCandidate)
        {
            BecomeCandidate(forced: false);
        }
        else if (won == true && _votes.ContainsKey(Self))
        {
            BecomeLeader();
        }
    }

    private void BecomeFollower(Term term, MemberId leader)
    {
        if (term > _term)
        {
            EnterTerm(term);
        }

        if (Role == RaftRole.Leader)
        {
            StopLeading();
        }

        Role = RaftRole.Follower;
        Leader = leader;
        _elapsed = 0;
        if (leader.Value != 0)
        {
            _earlyCampaigns = 0;
        }

        ResetElectionTimeout();
    }

    private void EnterTerm(Term term)
    {
        _term = term;
        _vote = default;
        _writes.DropHeld();
    }

    // Returns false when the message is to be ignored.
    private bool HandleNewerTerm(Message message)
    {
        bool asksForVote = message.Kind is MessageKind.PreVote or MessageKind.Vote;
        if (asksForVote && !message.Forced && Leader.Value != 0 && _elapsed < _options.ElectionTicks)
        {
            // This member hears from a leader, so the candidate was partitioned or removed (dissertation, section
            // 4.2.3).
            return false;
        }

        bool keepsTerm = message.Kind == MessageKind.PreVote
            || (message.Kind == MessageKind.PreVoteResponse && !message.Rejected);
        if (!keepsTerm)
        {
            BecomeFollower(message.Term, IsFromLeader(message) ? message.From : default);
        }

        return true;
    }

    // The rejection tells a stale leader about the newer term, so that it steps down. Without it, two members could
    // wait for each other forever.
    private void HandleOlderTerm(Message message)
    {
        if (IsFromLeader(message))
        {
            Send(Make(MessageKind.AppendResponse, message.From) with { Rejected = true });
        }
        else if (message.Kind == MessageKind.PreVote)
        {
            Send(Make(MessageKind.PreVoteResponse, message.From) with { Rejected = true });
        }
        else if (message.Kind == MessageKind.Forward)
        {
            HandleForward(message);
        }
        else if (message.Kind == MessageKind.ForwardRefused)
        {
            // A rejection is final, whatever the term.
            HandleForwardRefused(message);
        }
    }

    private static bool IsFromLeader(Message message) =>
        message.Kind is MessageKind.Append or MessageKind.Heartbeat or MessageKind.Snapshot;

    private void HandlePreVote(Message message)
    {
        bool granted = message.Term > _term || MayVoteFor(message.From);
        granted &= _log.IsUpToDate(message.Previous);
        Term term = granted ? message.Term : _term;
        Send(Make(MessageKind.PreVoteResponse, message.From) with { Term = term, Rejected = !granted });
    }

    // Learners vote too: the candidate may know of a promotion that has not reached them yet.
    private void HandleVote(Message message)
    {
        bool granted = MayVoteFor(message.From) && _log.IsUpToDate(message.Previous);
        if (granted)
        {
            _vote = message.From;
            _elapsed = 0;
        }

        SendWhenWritten(Make(MessageKind.VoteResponse, message.From) with { Rejected = !granted });
    }

    private bool MayVoteFor(MemberId candidate) => _vote == candidate || (_vote.Value == 0 && Leader.Value == 0);

    private void HandlePreVoteResponse(Message message)
    {
        bool isCurrent = message.Rejected ? message.Term == _term : message.Term == _term.Next;
        if (Role == RaftRole.PreCandidate && isCurrent)
        {
            CountVote(message.From, !message.Rejected);
        }
    }

    private void HandleVoteResponse(Message message)
    {
        if (Role == RaftRole.Candidate)
        {
            CountVote(message.From, !message.Rejected);
        }
    }

    private void Dispatch(Message message)
    {
        if (IsFromLeader(message))
        {
            FollowLeader(message);
            return;
        }

        switch (message.Kind)
        {
            case MessageKind.PreVote:
                HandlePreVote(message);
                break;
            case MessageKind.Vote:
                HandleVote(message);
                break;
            case MessageKind.PreVoteResponse:
                HandlePreVoteResponse(message);
                break;
            case MessageKind.VoteResponse:
                HandleVoteResponse(message);
                break;
            case MessageKind.TimeoutNow:
                HandleTimeoutNow(message);
                break;
            case MessageKind.ReadIndexResponse:
                HandleReadIndexResponse(message);
                break;
            case MessageKind.Forward:
                HandleForward(message);
                break;
            case MessageKind.ForwardRefused:
                HandleForwardRefused(message);
                break;
            default:
                HandleFollowerMessage(message);
                break;
        }
    }
}
