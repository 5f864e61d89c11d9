using Keelson.Raft.Membership;
using Keelson.Raft.Messages;
using Keelson.Raft.Tests.Cluster;
using static Keelson.Raft.Tests.Cluster.Numbers;

namespace Keelson.Raft.Tests.Rules;

/// <summary>To whom a leader hands over, and when.</summary>
public sealed class HandoverRuleTests
{
    [Test]
    public void Learner_IsNoSuccessor()
    {
        ScriptedMember leader = ScriptedMember.Leading(voters: 1);
        leader.Change(ChangeKind.AddLearner, 2);
        leader.Acknowledge(2);
        Assert.That(leader.Core.TransferLeadership(Member(2)), Is.False);
        Assert.That(leader.Core.HandOver(mayBeBehind: true), Is.False);
    }

    [Test]
    public void Voter_SilentForAWholeQuorumCheck_IsNoSuccessor()
    {
        ScriptedMember leader = ScriptedMember.Leading();
        leader.Tick(20, responding: 2);
        leader.Core.ReportUnreachable(Member(2));
        Assert.That(leader.Core.FindSuccessor(mayBeBehind: false), Is.EqualTo(Member(0)));
    }

    [Test]
    public void Successor_ThatMayBeBehind_IsTheOneWithTheLongestLog_EvenWhileItIsProbed()
    {
        ScriptedMember leader = ScriptedMember.Leading();
        leader.Propose();
        leader.Acknowledge(3);
        leader.Core.ReportUnreachable(Member(3));
        leader.Tick(1, responding: [2, 3]);
        Assert.That(leader.Core.FindSuccessor(mayBeBehind: true), Is.EqualTo(Member(3)));
    }

    [Test]
    public void Point23_LeaderWhoseDiskStalls_HandsOverEvenToAVoterThatIsBehind()
    {
        var leader = new ScriptedMember();
        leader.Win();
        leader.DiskStalls = true;
        leader.Propose();
        leader.Tick(11, responding: 3);
        Assert.That(leader.Core.Transferee, Is.EqualTo(Member(3)));
    }

    [TestCase(6, 2)]
    [TestCase(7, 3)]
    public void Handover_TurnsToAnotherVoter_AfterTwoMissedHeartbeats(int ticks, int transferee)
    {
        RaftOptions options = ScriptedMember.Defaults with { HeartbeatTicks = 3, ElectionTicks = 9 };
        ScriptedMember leader = ScriptedMember.Leading(options: options);
        leader.Core.HandOver(mayBeBehind: false);
        leader.Tick(ticks, responding: 3);
        Assert.That(leader.Core.Transferee, Is.EqualTo(Member(transferee)));
    }

    [Test]
    public void Handover_DoesNotTurnToAVoterThatIsProbed()
    {
        ScriptedMember leader = ScriptedMember.Leading();
        leader.Core.HandOver(mayBeBehind: false);
        leader.Core.ReportUnreachable(Member(3));
        leader.Tick(5, responding: 3);
        Assert.That(leader.Core.Transferee, Is.EqualTo(Member(2)));
    }

    /// <summary>Each attempt holds up writes, so one that fails is not repeated soon.</summary>
    [Test]
    public void Arbiter_HandsOverAfterOneElectionTimeout_AndTriesAgainAfterTen()
    {
        ScriptedMember leader = ScriptedMember.Leading();
        leader.Core.Arbiters = Members(1);
        int[] attempts = [.. Enumerable.Range(1, 120).Where(_ =>
            leader.Tick(1, responding: [2, 3]).Exists(message => message.Kind == MessageKind.TimeoutNow))];
        Assert.That(attempts, Is.EqualTo(new[] { 10, 110 }));
    }
}
