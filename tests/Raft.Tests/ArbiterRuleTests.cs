using Keelson.Raft.Messages;
using Keelson.Raft.Tests.Cluster;

namespace Keelson.Raft.Tests;

/// <summary>Goal: a leader turns to an arbiter only if no other member will do.</summary>
public sealed class ArbiterRuleTests
{
    [Test]
    public void ReadsAndHandovers_GoToTheArbiter_OnlyWhileTheOtherIsSilent([Range(0, 1)] int position)
    {
        var cluster = new TestCluster(1, 3, 3);
        TestMember leader = cluster.Elect();
        MemberId[] others = [.. from member in cluster.Members where member != leader select member.Id];
        (MemberId arbiter, MemberId other) = (others[position], others[1 - position]);
        leader.Core.Arbiters = [arbiter];
        void Expect(MemberId chosen)
        {
            cluster.Read(leader);
            Run(cluster, leader, ticks: 4);
            cluster.Read(leader);
            Assert.That(cluster.Take(MessageKind.Heartbeat).Single().To, Is.EqualTo(chosen));
            Assert.That(leader.Core.FindSuccessor(mayBeBehind: true), Is.EqualTo(chosen));
        }

        Expect(other);
        cluster.Isolate(other);
        Expect(arbiter);
        cluster.Heal();
        Expect(other);
    }

    [Test]
    public void Arbiter_WithOnlyAnotherArbiter_KeepsTheLead_UntilAMemberReturns()
    {
        var cluster = new TestCluster(1, 3, 3);
        TestMember leader = cluster.Elect();
        TestMember[] others = [.. cluster.Members.Where(member => member != leader)];
        cluster.Isolate(others[1].Id);
        leader.Core.Arbiters = [leader.Id, others[0].Id];

        Run(cluster, leader, ticks: 30);
        Assert.That(cluster.Leader, Is.SameAs(leader));

        cluster.Heal();
        Run(cluster, leader, ticks: 3);
        Assert.That(cluster.Leader, Is.SameAs(others[1]));
    }

    private static void Run(TestCluster cluster, TestMember leader, int ticks)
    {
        for (int tick = 0; tick < ticks; tick++)
        {
            cluster.Tick(leader);
            cluster.Settle();
        }
    }
}
