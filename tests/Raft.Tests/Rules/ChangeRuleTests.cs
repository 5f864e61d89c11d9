using Keelson.Raft.Membership;
using Keelson.Raft.Messages;
using Keelson.Raft.Tests.Cluster;
using static Keelson.Raft.Tests.Cluster.Numbers;

namespace Keelson.Raft.Tests.Rules;

/// <summary>Which configuration changes a leader accepts, and how it finishes them.</summary>
public sealed class ChangeRuleTests
{
    [Test]
    public void Change_OnAFollower_IsRefused() =>
        Assert.That(ScriptedMember.Following().Change(ChangeKind.AddVoter, 4), Is.EqualTo(ProposalResult.NotLeader));

    [TestCase(new int[0], ProposalResult.Appended)]
    [TestCase(new[] { 4, 0 }, ProposalResult.ConfigurationInvalid)]
    public void Change_MayNameNoMember_ButNotMemberZero(int[] members, ProposalResult result) =>
        Assert.That(ScriptedMember.Leading().Change(ChangeKind.AddLearner, members), Is.EqualTo(result));

    [Test]
    public void Point10_ChangeOfLearners_HoldsUpTheNextUntilItIsCommitted()
    {
        ScriptedMember leader = ScriptedMember.Leading();
        leader.Change(ChangeKind.AddLearner, 4);
        Assert.That(leader.Change(ChangeKind.AddLearner, 5), Is.EqualTo(ProposalResult.ConfigurationPending));
        leader.Acknowledge(2);
        Assert.That(leader.Change(ChangeKind.AddLearner, 5), Is.EqualTo(ProposalResult.Appended));
    }

    [Test]
    public void Point10_JointConfiguration_IsLeftOnlyWhenItsOwnEntryIsCommitted()
    {
        ScriptedMember leader = ScriptedMember.Leading();
        leader.Propose();
        leader.Change(ChangeKind.AddVoter, 4);

        leader.AcknowledgeThrough(At(2), 2, 3);
        Assert.That((leader.Core.Committed, leader.Core.Configuration.IsJoint), Is.EqualTo((At(2), true)));
        leader.AcknowledgeThrough(At(3), 2, 3);
        Assert.That(leader.Core.Configuration.IsJoint, Is.False);
    }

    [Test]
    public void Point11_RemovedLeader_TellsTheCommit_AndHandsOverToAReachableVoterWithTheWholeLog()
    {
        ScriptedMember leader = ScriptedMember.Leading(voters: 5);
        leader.Change(ChangeKind.Remove, 1);
        leader.Acknowledge(2, 3, 4, 5);

        // Member 2 lacks the entry that leaves the joint configuration, and member 3 ends after it got it.
        leader.Acknowledge(3);
        leader.Core.ReportEnded(Member(3));
        List<Message> sent = leader.Acknowledge(4, 5);

        Assert.That(leader.Core.Role, Is.EqualTo(RaftRole.Follower));
        Assert.That(
            sent.Where(message => message.To == Member(4)).Select(message => (message.Kind, message.Commit)),
            Is.EqualTo(new[] { (MessageKind.Append, At(3)), (MessageKind.TimeoutNow, At(0)) }));
    }

    [Test]
    public void Transfer_ToAVoterThatStays_OutlastsTheJointConfiguration()
    {
        ScriptedMember leader = ScriptedMember.Leading();
        leader.Change(ChangeKind.AddVoter, 4);
        leader.Core.TransferLeadership(Member(3));
        leader.Acknowledge(2, 4);
        Assert.That((leader.Core.Configuration.IsJoint, leader.Core.Transferee), Is.EqualTo((false, Member(3))));
    }
}
