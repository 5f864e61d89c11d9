using Keelson.Simulation.Model;

namespace Keelson.Simulation.Cluster;

/// <summary>Goal: two members and an arbiter survive the loss of either, and it leads only if it must.</summary>
public sealed class ArbiterScenarioTests
{
    private const long Second = ScriptedCluster.Second;

    [Test]
    public void Arbiter_ThatAloneHasAWrite_LeadsWithinThreeSeconds_ThenHandsOver([Range(1, 5)] int seed)
    {
        using var cluster = new ScriptedCluster((ulong)seed, default, arbiters: 1);
        (ClusterNode arbiter, ClusterNode leader, ClusterNode other) =
            (cluster.Nodes[0], cluster.Leader!, cluster.Followers[1]);
        cluster.Cut(leader, other);
        cluster.Call(new Operation.Put("acknowledged", "with the arbiter"));

        leader.LoseMachine();
        long lost = cluster.Now;
        cluster.Call(new Operation.Put("later", "write"));

        Assert.That(cluster.Now - lost, Is.LessThan(5 * Second / 2));
        Assert.That(cluster.Leader, Is.SameAs(arbiter));
        cluster.Wait(2 * Second);
        Assert.That(cluster.Leader, Is.SameAs(other));
        Assert.That(ScriptedCluster.Has(other, "acknowledged"));
    }

    [Test]
    public void Leader_ThatIsLostOrYields_IsFollowedByTheOtherMember([Range(1, 4)] int seed, [Values] bool yields)
    {
        using var cluster = new ScriptedCluster((ulong)seed, default, arbiters: 1);
        (ClusterNode leader, ClusterNode other) = (cluster.Leader!, cluster.Followers[1]);
        if (yields)
        {
            leader.Replica!.YieldLeadership();
        }
        else
        {
            leader.LoseMachine();
        }

        cluster.Require(() => cluster.Leader is { } next && next != leader, "another member leads");

        Assert.That(cluster.Leader, Is.SameAs(other));
    }
}
