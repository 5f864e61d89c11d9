using Keelson.Base;
using Keelson.Raft.Forwarding;
using static Keelson.Raft.Tests.Cluster.Numbers;

namespace Keelson.Raft.Tests.Parts;

/// <summary>What a leader remembers about forwarded proposals, so that it takes none of them twice.</summary>
public sealed class ForwardLedgerTests
{
    private const int Window = DecisionWindow.Window;

    /// <summary>Numbers share slots, and none may show the decision about another one.</summary>
    [Test]
    public void Window_AfterAGapInTheNumbers_KnowsExactlyTheLatestDecisions(
        [Values(1, 2, Window - 1, Window, Window + 1, 1L << 50)] long gap)
    {
        var window = new DecisionWindow();
        for (long number = 1; number <= Window; number++)
        {
            window.Decide(number, ForwardDecision.Taken);
        }

        long highest = Window + gap;
        window.Decide(highest, ForwardDecision.Refused);

        Assert.That(window[highest - Window], Is.EqualTo(ForwardDecision.Forgotten));
        Assert.That(window[highest], Is.EqualTo(ForwardDecision.Refused));
        Assert.That(window[highest + Window], Is.EqualTo(ForwardDecision.Unseen));
        for (long number = highest - Window + 1; number < highest; number++)
        {
            Assert.That(window[number], Is.EqualTo(number <= Window ? ForwardDecision.Taken : ForwardDecision.Unseen));
        }
    }

    [Test]
    public void Window_RefusesADecisionAboutAForgottenNumber()
    {
        var window = new DecisionWindow();
        window.Decide(Window + 1, ForwardDecision.Taken);
        Assert.Throws<InvariantException>(() => window.Decide(1, ForwardDecision.Refused));
    }

    [Test]
    public void NewTerm_ForgetsTheDecisions_AndSoRefusesNothingOfEarlierTerms()
    {
        ForwardLedger ledger = LedgerThatTook(Proposal(term: 2));
        ledger.StartTerm(new Term(3));

        Assert.That(ledger.Find(Proposal(term: 3)), Is.EqualTo(ForwardDecision.Unseen));
        Assert.That(ledger.IsRefusable(Proposal(term: 2)), Is.False);
        Assert.That(ledger.IsRefusable(Proposal(term: 3)), Is.True);
    }

    [Test]
    public void Refusal_OfTheSameNumberInAnotherTerm_LeavesTheProposalTaken()
    {
        ForwardLedger ledger = LedgerThatTook(Proposal(term: 3));
        ledger.Refuse(Proposal(term: 2));
        Assert.That(ledger.IsRefusable(Proposal(term: 3)), Is.False);
    }

    private static ForwardLedger LedgerThatTook(ForwardedProposal proposal)
    {
        var ledger = new ForwardLedger(forwardersMax: 1, start: default, Member(1));
        ledger.StartTerm(proposal.MadeIn);
        Assert.That(ledger.TryDecide(proposal, ForwardDecision.Taken), Is.True);
        return ledger;
    }

    private static ForwardedProposal Proposal(long term) =>
        new(Member(2), Incarnation: 7, Number: 1, Payload: default) { MadeIn = new Term(term) };
}
