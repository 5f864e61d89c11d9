using Keelson.Raft.Membership;
using Keelson.Raft.Messages;
using Keelson.Raft.Tests.Cluster;

namespace Keelson.Raft.Tests;

/// <summary>Linearizable reads. The numbers in the names refer to docs/raft.md.</summary>
public sealed class ReadTests
{
    [Test]
    public void Point07_NewLeader_GrantsNothingBeforeItsFirstCommit()
    {
        var cluster = new TestCluster(7, 3, 3);
        cluster.Read(cluster.ElectOnly());
        IReadOnlyList<Message> rounds = cluster.Take(MessageKind.Heartbeat);
        Assert.That(rounds.Where(message => message.Round > 0), Is.Empty);
        cluster.Settle();
        Assert.That(cluster.ReadsGranted, Is.EqualTo(1));
    }

    [Test]
    public void Point07_AnswerToAnEarlierRound_ProvesNothingForALaterRead()
    {
        var cluster = new TestCluster(7, 3, 3);
        TestMember leader = cluster.Elect();
        cluster.Read(leader);
        DeliverAll(cluster, MessageKind.Heartbeat);
        IReadOnlyList<Message> responses = cluster.Take(MessageKind.HeartbeatResponse);
        cluster.Read(leader);
        foreach (Message response in responses)
        {
            cluster.Inject(response);
        }

        Assert.That(cluster.ReadsGranted, Is.EqualTo(1));
        cluster.Settle();
        Assert.That(cluster.ReadsGranted, Is.EqualTo(2));
    }

    [Test]
    public void Point08_Point09_IsolatedLeader_GrantsNothing()
    {
        var cluster = new TestCluster(7, 3, 3);
        TestMember zombie = cluster.Elect();
        cluster.Isolate(zombie.Id);
        cluster.Read(zombie);
        cluster.Settle();
        Assert.That(cluster.ReadsGranted, Is.Zero);
        cluster.RunUntil(() => zombie.Core.Role != RaftRole.Leader);
        Assert.That(cluster.ReadsGranted, Is.Zero, "the read was refused when the leader stepped down");
    }

    [Test]
    public void Read_OnAFollower_IsGrantedByTheLeader()
    {
        var cluster = new TestCluster(7, 3, 3);
        TestMember leader = cluster.Elect();
        TestMember follower = cluster.Members.First(member => member != leader);
        cluster.Tick(leader);
        cluster.Settle();
        cluster.Read(follower);
        cluster.Settle();
        Assert.That(cluster.ReadsGranted, Is.EqualTo(1));
    }

    /// <summary>The leader and the requesting member are a majority of three members, but not of five.</summary>
    [TestCase(3, 0)]
    [TestCase(5, 2)]
    public void Read_OnAFollower_CostsARoundWhereBothAreNoMajority(int members, int heartbeats)
    {
        var cluster = new TestCluster(7, members, members);
        TestMember leader = cluster.Elect();
        cluster.Settle();
        cluster.Read(cluster.Members.First(member => member != leader));
        DeliverAll(cluster, MessageKind.ReadIndex);
        Assert.That(cluster.Take(MessageKind.Heartbeat), Has.Count.EqualTo(heartbeats));
        Assert.That(cluster.Take(MessageKind.ReadIndexResponse), Has.Count.EqualTo(heartbeats == 0 ? 1 : 0));
    }

    [Test]
    public void Reads_ThatWaitTogether_ShareARound()
    {
        var cluster = new TestCluster(7, 3, 3);
        TestMember leader = cluster.Elect();
        for (long token = 1; token <= 100; token++)
        {
            leader.Core.RequestRead(-token);
        }

        cluster.Run(leader);
        Assert.That(cluster.Take(MessageKind.Heartbeat), Has.Count.EqualTo(1));
    }

    [Test]
    public void Read_WhoseRoundIsNotAnswered_IsGrantedAfterTheNextHeartbeat()
    {
        var cluster = new TestCluster(7, 3, 3);
        TestMember leader = cluster.Elect();
        cluster.Settle();
        cluster.Read(leader);
        Message asked = cluster.Take(MessageKind.Heartbeat).Single();
        cluster.Isolate(asked.To);
        cluster.Tick(leader);
        cluster.Settle();
        Assert.That(cluster.ReadsGranted, Is.EqualTo(1));

        cluster.Read(leader);
        Assert.That(
            cluster.Take(MessageKind.Heartbeat).Single().To, Is.Not.EqualTo(asked.To), "who answered is asked next");
    }

    /// <summary>The round was sent to the other member, whose responses count no more.</summary>
    [Test]
    public void Read_WhileTheOnlyOtherMemberIsRemoved_IsGranted()
    {
        var cluster = new TestCluster(7, 2, 2);
        TestMember leader = cluster.Elect();
        cluster.Settle();
        TestMember other = cluster.Members.Single(member => member != leader);
        cluster.Change(leader, new MemberChange(ChangeKind.Remove, other.Id));
        cluster.Read(leader);
        Assert.That(cluster.Take(MessageKind.Heartbeat), Has.Count.EqualTo(1));
        cluster.Settle();
        Assert.That(leader.Core.Configuration.IsAlone(leader.Id));
        Assert.That(cluster.ReadsGranted, Is.EqualTo(1));
    }

    private static void DeliverAll(TestCluster cluster, MessageKind kind)
    {
        foreach (Message message in cluster.Take(kind))
        {
            cluster.Inject(message);
        }
    }
}
