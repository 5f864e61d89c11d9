using Keelson.Raft.Messages;
using Keelson.Raft.Tests.Cluster;
using static Keelson.Raft.Tests.Cluster.Numbers;

namespace Keelson.Raft.Tests.Rules;

/// <summary>Which reads are refused, and whom a leader asks to confirm the others.</summary>
public sealed class ReadRuleTests
{
    [Test]
    public void Read_WithoutALeader_IsRefusedAtOnce()
    {
        var member = new ScriptedMember();
        member.Read(7);
        Assert.That(member.Reads, Is.EqualTo(new[] { new ReadPermit(7, null) }));
    }

    [Test]
    public void Read_OnTheOnlyVoter_IsGrantedAtOnce()
    {
        ScriptedMember leader = ScriptedMember.Leading(voters: 1);
        leader.Read(7);
        Assert.That(leader.Reads, Is.EqualTo(new[] { new ReadPermit(7, At(1)) }));
    }

    [Test]
    public void Request_ToAMemberThatDoesNotLead_IsRejected()
    {
        ScriptedMember member = ScriptedMember.Following();
        Message response = member.Receive(member.From(3, MessageKind.ReadIndex) with { Round = 7 }).Single();
        Assert.That(response.Kind, Is.EqualTo(MessageKind.ReadIndexResponse));
        Assert.That((response.Rejected, response.Round), Is.EqualTo((true, 7L)));
    }

    [Test]
    public void Rejection_PermitsNoRead()
    {
        ScriptedMember member = ScriptedMember.Following();
        member.Read(7);
        member.Receive(member.From(2, MessageKind.ReadIndexResponse) with { Rejected = true, Round = 7 });
        Assert.That(member.Reads, Is.EqualTo(new[] { new ReadPermit(7, null) }));
    }

    [Test]
    public void Reads_RefusedByALeaderThatStepsDown_AreNotGrantedInItsNextTerm()
    {
        // The first read has its round, and the second still waits for one.
        ScriptedMember leader = ScriptedMember.Leading();
        leader.Read(7);
        leader.Core.RequestRead(8);
        leader.Receive(leader.From(2, MessageKind.Heartbeat) with { Term = new Term(2) });

        leader.Win();
        leader.Acknowledge(2, 3);
        Respond(leader, member: 2, leader.Read(9).Single().Round);
        Assert.That(leader.Reads, Is.EqualTo(new ReadPermit[] { new(7, null), new(8, null), new(9, At(2)) }));
    }

    [Test]
    public void Round_GoesToWhoAnsweredTheLastOneFirst_WhateverHeartbeatsFollowed()
    {
        ScriptedMember leader = ScriptedMember.Leading();
        long round = leader.Read(7).Single().Round;
        Respond(leader, member: 3, round);
        Respond(leader, member: 2, round);
        Respond(leader, member: 3, round);
        Assert.That(leader.Read(8).Single().To, Is.EqualTo(Member(3)));
    }

    [Test]
    public void Round_AvoidsAMemberThatIsProbed()
    {
        ScriptedMember leader = ScriptedMember.Leading();
        leader.Core.ReportUnreachable(Member(2));
        leader.Run();
        Assert.That(leader.Read(7).Single().To, Is.EqualTo(Member(3)));
    }

    private static void Respond(ScriptedMember leader, int member, long round) =>
        leader.Receive(leader.From(member, MessageKind.HeartbeatResponse) with { Round = round });
}
