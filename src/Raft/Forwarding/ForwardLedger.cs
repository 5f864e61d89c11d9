using Keelson.Raft.Log;

namespace Keelson.Raft.Forwarding;

/// <summary>
/// Records the decisions of this member about forwarded proposals, as leader of the last term that it led. A proposal
/// is taken at most once in a term, however often its message arrives. A refused proposal was never taken by this
/// member, and never will be.
/// </summary>
internal sealed class ForwardLedger
{
    private readonly Dictionary<(MemberId From, ulong Incarnation), DecisionWindow> _decided = [];
    private readonly int _forwardersMax;
    private Term _ledTerm;
    private Term _forgotten;

    /// <summary>
    /// A restart forgets all decisions. They are unknown for the terms before that of <paramref name="start"/>. For
    /// this term they are unknown only if the member voted for itself, because it cannot have led without that vote on
    /// disk.
    /// </summary>
    public ForwardLedger(int forwardersMax, HardState start, MemberId self)
    {
        _forwardersMax = forwardersMax;
        _forgotten = start.Vote == self ? start.Term : new Term(start.Term.Value - 1);
    }

    /// <summary>Called when this member begins to lead a term. The decisions of earlier terms are forgotten.</summary>
    public void StartTerm(Term term)
    {
        _decided.Clear();
        _forgotten = new Term(term.Value - 1);
        _ledTerm = term;
    }

    /// <summary>Finds the decision about a proposal of the term that this member leads.</summary>
    public ForwardDecision Find(ForwardedProposal proposal) =>
        _decided.TryGetValue((proposal.From, proposal.Incarnation), out DecisionWindow? numbers)
            ? numbers[proposal.Number]
            : ForwardDecision.Unseen;

    /// <summary>
    /// Records the decision about a proposal of the term that this member leads. False if there are already too many
    /// processes; then no proposal of this process can be taken until the term is over.
    /// </summary>
    public bool TryDecide(ForwardedProposal proposal, ForwardDecision decision)
    {
        (MemberId From, ulong Incarnation) process = (proposal.From, proposal.Incarnation);
        if (!_decided.TryGetValue(process, out DecisionWindow? numbers))
        {
            if (_decided.Count >= _forwardersMax)
            {
                return false;
            }

            numbers = new DecisionWindow();
            _decided.Add(process, numbers);
        }

        numbers.Decide(proposal.Number, decision);
        return true;
    }

    /// <summary>
    /// Called when the host gives back a proposal that it was handed. It has no effect if the decision is forgotten.
    /// </summary>
    public void Refuse(ForwardedProposal proposal)
    {
        if (proposal.MadeIn == _ledTerm && Find(proposal) == ForwardDecision.Taken)
        {
            TryDecide(proposal, ForwardDecision.Refused);
        }
    }

    /// <summary>
    /// Whether this member can refuse a proposal of a term that it does not lead and never will: it must be certain
    /// that it has not taken it.
    /// </summary>
    public bool IsRefusable(ForwardedProposal proposal) => proposal.MadeIn > _forgotten
        && (proposal.MadeIn != _ledTerm || Find(proposal) is ForwardDecision.Unseen or ForwardDecision.Refused);
}
