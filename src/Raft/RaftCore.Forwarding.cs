using Keelson.Raft.Forwarding;
using Keelson.Raft.Log;
using Keelson.Raft.Messages;

namespace Keelson.Raft;

/// <summary>
/// Proposals that a follower forwards to the leader. Each becomes at most one entry, in the term in which it was made.
/// The leader accepts each number once, and a member reports a proposal as rejected only when it knows that it did not
/// accept it.
/// </summary>
/// <remarks>
/// <para>
/// Example: member 2 forwards proposal 5 in term 3 and gets no response, because the connection broke. It sends
/// proposal 5 again. If the leader has accepted the first message, it ignores the second one. If another leader was
/// elected in term 4 meanwhile, it does not accept the second message, which is of term 3.
/// </para>
/// <para>
/// Terms never decrease along the log. A member that has applied an entry of a later term therefore knows that
/// proposals forwarded in an earlier term, and not seen yet, will never appear.
/// </para>
/// </remarks>
internal sealed partial class RaftCore
{
    private readonly ForwardLedger _forwards;
    private readonly List<ForwardedProposal> _forwarded = [];
    private readonly List<RefusedProposal> _refused = [];
    private long _forwardedBytes;

    /// <summary>
    /// Sends a proposal to the leader. It may be lost without notice. Within the term it may be sent again under the
    /// same number, and is still applied at most once.
    /// </summary>
    /// <param name="madeIn">The term in which the caller decided to propose it.</param>
    /// <param name="incarnation">The caller's process: a random number, not 0.</param>
    /// <param name="number">
    /// Positive. A new proposal gets a higher number than all earlier ones of this process. A proposal is sent again
    /// only while its number is at most <see cref="DecisionWindow.Window"/> below the highest.
    /// </param>
    /// <param name="payload">Not to be changed afterwards.</param>
    public ProposalResult Forward(Term madeIn, ulong incarnation, long number, ReadOnlyMemory<byte> payload)
    {
        Invariant.Require(incarnation != 0 && number > 0);
        if (madeIn != _term)
        {
            return ProposalResult.TermIsOver;
        }

        if (Leader.Value == 0 || Leader == Self)
        {
            return ProposalResult.NotLeader;
        }

        Send(Make(MessageKind.Forward, Leader) with
        {
            Incarnation = incarnation,
            Round = number,
            Entries = [new Entry(default, default, EntryKind.Normal, payload)],
        });
        return ProposalResult.Forwarded;
    }

    /// <summary>Rejects a forwarded proposal that the host will not propose, and tells its sender.</summary>
    public void RefuseForwarded(ForwardedProposal proposal)
    {
        _forwards.Refuse(proposal);
        Send(Make(MessageKind.ForwardRefused, proposal.From) with
        {
            Incarnation = proposal.Incarnation,
            Round = proposal.Number,
            Hint = new EntryId(default, proposal.MadeIn),
        });
    }

    private void HandleForward(Message message)
    {
        if (message.Entries.Count != 1 || message.Incarnation == 0 || message.Round <= 0)
        {
            return;
        }

        var proposal = new ForwardedProposal(
            message.From, message.Incarnation, message.Round, message.Entries[0].Payload)
        { MadeIn = message.Term };
        if (Role == RaftRole.Leader && message.Term == _term)
        {
            TakeForwarded(proposal, message.Entries[0].Bytes);
        }
        else if (MayRefuse(proposal))
        {
            RefuseForwarded(proposal);
        }
    }

    // A candidate must not reject proposals of its own term: it may win and then accept them.
    private bool MayRefuse(ForwardedProposal proposal) => (Role != RaftRole.Candidate || proposal.MadeIn != _term)
        && _forwards.IsRefusable(proposal);

    // A rejection for lack of capacity is recorded too, since the sender may repeat the message when there is capacity.
    private void TakeForwarded(ForwardedProposal proposal, int bytes)
    {
        ExpectCommitSoon(proposal.From);
        ForwardDecision before = _forwards.Find(proposal);
        if (before is ForwardDecision.Taken or ForwardDecision.Forgotten)
        {
            return;
        }

        bool fits = _forwarded.Count == 0 || _forwardedBytes + bytes <= _options.ForwardedBytesMax;
        bool accepts = before == ForwardDecision.Unseen && fits && Configuration.Contains(proposal.From);
        if (_forwards.TryDecide(proposal, accepts ? ForwardDecision.Taken : ForwardDecision.Refused) && accepts)
        {
            _forwarded.Add(proposal);
            _forwardedBytes += bytes;
        }
        else
        {
            RefuseForwarded(proposal);
        }
    }

    private void HandleForwardRefused(Message message) =>
        _refused.Add(new RefusedProposal(message.Incarnation, message.Round, message.Hint.Term));

    // The host never received these proposals, so they are in no log.
    private void RefuseWaiting() => TakeForwarded().ToList().ForEach(RefuseForwarded);

    private ForwardedProposal[] TakeForwarded()
    {
        ForwardedProposal[] forwarded = [.. _forwarded];
        _forwarded.Clear();
        _forwardedBytes = 0;
        return forwarded;
    }

    private RefusedProposal[] TakeRefused()
    {
        RefusedProposal[] refused = [.. _refused];
        _refused.Clear();
        return refused;
    }
}
