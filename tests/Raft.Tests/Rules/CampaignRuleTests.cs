using Keelson.Raft.Messages;
using Keelson.Raft.Tests.Cluster;
using static Keelson.Raft.Tests.Cluster.Numbers;

namespace Keelson.Raft.Tests.Rules;

/// <summary>When a member campaigns, and how pre-votes are answered and counted.</summary>
public sealed class CampaignRuleTests
{
    private const int Normal = ScriptedMember.TimeoutTicks;

    /// <summary>One tick and the random delay, which is less than half an election timeout.</summary>
    private const int Early = 4;

    [Test]
    public void EndOfTheLeader_MakesFourCampaignsEarly()
    {
        ScriptedMember member = ScriptedMember.Following();
        member.Core.ReportEnded(Member(2));
        int[] waits = [.. Enumerable.Range(0, 6).Select(_ => member.TickUntilCampaign())];
        Assert.That(waits, Is.EqualTo(new[] { Early, Early, Early, Early, Normal, Normal }));
    }

    [Test]
    public void EndOfTheLeader_ThatItsHeartbeatDisproves_HastensNothing()
    {
        ScriptedMember member = ScriptedMember.Following();
        member.Core.ReportEnded(Member(2));
        member.Receive(member.From(2, MessageKind.Heartbeat));
        Assert.That(member.TickUntilCampaign(), Is.EqualTo(Normal));
    }

    [Test]
    public void EndOfAnotherFollower_HastensNothing()
    {
        ScriptedMember member = ScriptedMember.Following();
        member.Core.ReportEnded(Member(3));
        Assert.That(member.TickUntilCampaign(), Is.EqualTo(Normal));
    }

    /// <summary>Later campaigns need the random delay again, or two reluctant members would always collide.</summary>
    [Test]
    public void ReluctantMember_SkipsTheRandomDelay_OnlyInItsFirstCampaignAfterALeader()
    {
        ScriptedMember member = ScriptedMember.Following(ScriptedMember.Defaults with { ReluctanceTicks = 15 });
        Assert.That(member.TickUntilCampaign(), Is.EqualTo(10 + 15 + 1));
        Assert.That(member.TickUntilCampaign(), Is.EqualTo(Normal + 15));
    }

    [TestCase(9, 0)]
    [TestCase(10, 1)]
    public void Point19_PreVote_IsIgnoredForOneElectionTimeoutAfterTheLeaderWasHeard(int ticks, int responses)
    {
        ScriptedMember member = ScriptedMember.Following();
        member.Tick(ticks);
        Assert.That(member.Receive(PreVote(member, term: 3, last: 4)), Has.Count.EqualTo(responses));
    }

    /// <summary>The member has voted for another one in term 3. A rejection carries that term.</summary>
    [TestCase(4, 4, true)]
    [TestCase(4, 3, false)]
    [TestCase(3, 4, false)]
    [TestCase(2, 4, false)]
    public void PreVote_IsGranted_OnlyIfTheVoteWouldBe(long term, long last, bool isGranted)
    {
        ScriptedMember member = ScriptedMember.Following();
        member.Receive(member.From(2, MessageKind.Vote) with
        {
            Term = new Term(3),
            Previous = member.Core.Last,
            Forced = true,
        });

        Message response = member.Receive(PreVote(member, term, last)).Single();
        Assert.That(response.Rejected, Is.EqualTo(!isGranted));
        Assert.That(response.Term, Is.EqualTo(new Term(isGranted ? term : 3)));
    }

    [Test]
    public void PreCandidate_ThatAMajorityRejects_GivesUp()
    {
        ScriptedMember member = ScriptedMember.Following();
        member.TickUntilCampaign();
        member.Receive(member.From(2, MessageKind.PreVoteResponse) with { Rejected = true });
        Assert.That(member.Core.Role, Is.EqualTo(RaftRole.PreCandidate));
        member.Receive(member.From(3, MessageKind.PreVoteResponse) with { Rejected = true });
        Assert.That(member.Core.Role, Is.EqualTo(RaftRole.Follower));
    }

    [Test]
    public void PreVote_GrantedForAnEarlierCampaign_DoesNotCount()
    {
        ScriptedMember member = ScriptedMember.Following();
        member.TickUntilCampaign();
        member.Receive(member.From(3, MessageKind.PreVoteResponse));
        Assert.That(member.Core.Role, Is.EqualTo(RaftRole.PreCandidate));
    }

    [TestCase(2, RaftRole.Candidate)]
    [TestCase(3, RaftRole.Follower)]
    public void Point14_OrderToCampaign_IsObeyedOnlyFromTheLeader(int sender, RaftRole role)
    {
        ScriptedMember member = ScriptedMember.Following();
        member.Receive(member.From(sender, MessageKind.TimeoutNow));
        Assert.That(member.Core.Role, Is.EqualTo(role));
    }

    private static Message PreVote(ScriptedMember member, long term, long last) =>
        member.From(3, MessageKind.PreVote) with { Term = new Term(term), Previous = Appends.Id(last, 1) };
}
