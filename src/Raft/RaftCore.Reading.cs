using Keelson.Raft.Messages;
using Keelson.Raft.Replication;

namespace Keelson.Raft;

/// <summary>Linearizable reads without a log entry: the read index protocol (dissertation, section 6.4).</summary>
/// <remarks>
/// The leader notes its commit index, confirms with a round of heartbeats that it still leads, and then lets the read
/// run on any state that has applied at least that index. Reads that wait at the same time share one round. Example: a
/// follower receives a read and sends a read-index request. The leader's commit index is 40, and a majority answers
/// heartbeat round 8. The leader replies 40, and the follower serves the read once it has applied entry 40.
/// </remarks>
internal sealed partial class RaftCore
{
    private readonly List<Reader> _nextRound = [];
    private readonly Queue<Round> _rounds = new();
    private readonly List<ReadPermit> _permits = [];
    private long _round;
    private long _roundResponses;

    /// <summary>
    /// Requests a read index. The result comes with a <see cref="Ready"/>. On a follower it may never come if a message
    /// is lost: the host then repeats the request.
    /// </summary>
    /// <param name="token">The host's token for the read.</param>
    public void RequestRead(long token)
    {
        if (Role == RaftRole.Leader)
        {
            _nextRound.Add(new Reader(Self, token));
        }
        else if (Leader.Value == 0)
        {
            _permits.Add(new ReadPermit(token, null));
        }
        else
        {
            Send(Make(MessageKind.ReadIndex, Leader) with { Round = token });
        }
    }

    private void HandleReadIndex(Message message)
    {
        if (Role == RaftRole.Leader)
        {
            ExpectCommitSoon(message.From);
            AddReader(new Reader(message.From, message.Round));
        }
        else
        {
            RefuseRead(new Reader(message.From, message.Round));
        }
    }

    // A follower that sent the request in this term still followed this leader after its read began. If the two of them
    // form a majority, as in a cluster of three, no other leader can exist, and no heartbeat round is needed. A delayed
    // old request is harmless: a member ignores responses of a term that it has left.
    private void AddReader(Reader reader)
    {
        if (HasCommittedInTerm && Configuration.Decide(member => member == Self || member == reader.Member) == true)
        {
            GrantRead(reader, _log.Committed);
        }
        else
        {
            _nextRound.Add(reader);
        }
    }

    private bool HasCommittedInTerm => Role == RaftRole.Leader && _log.TermOf(_log.Committed) == _term;

    private void HandleReadIndexResponse(Message message) =>
        _permits.Add(new ReadPermit(message.Round, message.Rejected ? null : message.Index));

    // Rounds are numbered, because a response to an earlier heartbeat proves nothing for a read that came after it.
    private void FlushReads()
    {
        if (_nextRound.Count == 0 || !HasCommittedInTerm)
        {
            return;
        }

        _round++;
        _rounds.Enqueue(new Round(_round, _log.Committed, [.. _nextRound]));
        _nextRound.Clear();
        SendRoundToQuorum();
        GrantReads();
    }

    // Each recipient costs two messages and wakes a process, so a round goes to no more of them than a quorum needs:
    // those that answered the last round first. If one is slow or gone, the next regular heartbeat repeats the round to
    // all, and those that respond to it first get the later rounds.
    private void SendRoundToQuorum()
    {
        var asked = new List<MemberId> { Self };
        foreach (Progress progress in _progress.Values
            .Where(each => Configuration.IsVoter(each.Member))
            .OrderByDescending(each => each.State == ProgressState.Replicate)
            .ThenByDescending(IsPreferredToArbiters)
            .ThenByDescending(each => each.Round)
            .ThenBy(each => each.RoundAnswered))
        {
            if (Configuration.Decide(member => asked.Contains(member)) == true)
            {
                return;
            }

            asked.Add(progress.Member);
            SendHeartbeat(progress);
        }
    }

    private void GrantReads()
    {
        while (_rounds.TryPeek(out Round? round) && IsConfirmed(round.Number))
        {
            _rounds.Dequeue();
            foreach (Reader reader in round.Readers)
            {
                GrantRead(reader, round.Index);
            }
        }
    }

    private bool IsConfirmed(long round) => Configuration.Decide(
        member => member == Self || (_progress.TryGetValue(member, out Progress? each) && each.Round >= round)) == true;

    private void GrantRead(Reader reader, LogIndex index)
    {
        if (reader.Member == Self)
        {
            _permits.Add(new ReadPermit(reader.Token, index));
        }
        else
        {
            Send(Make(MessageKind.ReadIndexResponse, reader.Member) with { Index = index, Round = reader.Token });
        }
    }

    private void RefuseRead(Reader reader)
    {
        if (reader.Member == Self)
        {
            _permits.Add(new ReadPermit(reader.Token, null));
        }
        else
        {
            Send(Make(MessageKind.ReadIndexResponse, reader.Member) with { Rejected = true, Round = reader.Token });
        }
    }

    private void RefuseReads()
    {
        _rounds.SelectMany(round => round.Readers).Concat(_nextRound).ToList().ForEach(RefuseRead);
        _rounds.Clear();
        _nextRound.Clear();
    }

    private ReadPermit[] TakePermits()
    {
        ReadPermit[] permits = [.. _permits];
        _permits.Clear();
        return permits;
    }

    private readonly record struct Reader(MemberId Member, long Token);

    private sealed record Round(long Number, LogIndex Index, IReadOnlyList<Reader> Readers);
}
