using System.Text;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Raft;
using Keelson.Simulation.Disk;
using Keelson.Simulation.Network;
using Keelson.Simulation.OneNode;
using Keelson.Simulation.World;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;

namespace Keelson.Simulation.Cluster;

/// <summary>Tests with disks that need seconds for each read, many election timeouts.</summary>
public sealed class SlowReadsTests
{
    private const long Second = 1_000_000;
    private const int Puts = 100;

    private readonly SimulatedWorld _world = new(7);
    private readonly SimulatedNetwork<MemberMessage> _network;
    private readonly List<ClusterNode> _nodes;

    public SlowReadsTests()
    {
        SeededRandom random = _world.RandomOf("settings");
        MemberId[] members = [new(1), new(2), new(3)];
        var cluster = new ClusterSettings(members, 50, 10, NetworkSettings.Good)
        {
            NetworkFaults = NetworkFaultSettings.Draw(random),
            WindowBytes = 1000,
        };
        NodeSettings machine = ClusterSettings.Member(random) with
        {
            Schedule = ScheduleSettings.Quiet,
            Disk = DiskTiming.Good with { Read = new Distribution(3 * Second, 4 * Second) },
        };

        // A store this small has no patches, whose images a checkpoint would read.
        machine = machine with { Tuning = machine.Tuning with { LeafPatchShare = null } };
        _network = new SimulatedNetwork<MemberMessage>(_world, NetworkSettings.Good, MemberMessage.Format);
        _nodes = [.. members.Select(id => new ClusterNode(_world, machine, cluster, _network, id))];
    }

    private ClusterNode? Leader => _nodes.Find(node => node.Replica!.Status.Role == RaftRole.Leader);

    /// <summary>
    /// Reading old entries from a slow disk only delays the follower that needs them, never heartbeats.
    /// </summary>
    [Test]
    public void MemberBehind_LeadersDiskIsSlowToRead_CatchesUpWithoutAnElection()
    {
        _nodes.ForEach(node => node.Start());
        RunUntil(() => Leader is not null, "there is a leader");
        ClusterNode leader = Leader!;
        ClusterNode behind = _nodes.First(node => node != leader);
        Link(leader, behind, _network.Cut);
        for (int number = 0; number < Puts; number++)
        {
            Put(leader, number);
        }

        long term = leader.Replica!.Status.Term.Value;
        Link(leader, behind, _network.Repair);
        long begun = _world.Now;
        RunUntil(() => behind.Engine!.State.Revision == leader.Engine!.State.Revision, "the member has caught up");
        Assert.That(_world.Now - begun, Is.GreaterThan(3 * Second), "the entries were read from the slow disk");
        Assert.That(leader.Replica.Status.Role, Is.EqualTo(RaftRole.Leader));
        Assert.That(leader.Replica.Status.Term.Value, Is.EqualTo(term));
    }

    private static void Link(ClusterNode one, ClusterNode other, Action<MemberId, MemberId> change)
    {
        change(one.Id, other.Id);
        change(other.Id, one.Id);
    }

    private void Put(ClusterNode node, int number)
    {
        var request = new ProtoBuffer();
        request.Bytes(1, Encoding.UTF8.GetBytes($"k{number}"));
        request.Bytes(2, new byte[500]);
        ValueTask<RequestOutcome> put = node.Engine!.ProposeAsync(RequestKind.Put, request.WrittenMemory, null);
        RunUntil(() => put.IsCompleted, $"put {number} is answered");
    }

    private void RunUntil(Func<bool> condition, string what)
    {
        long limit = _world.Now + (300 * Second);
        while (!condition())
        {
            Assert.That(_world.Step(limit), what);
        }
    }
}
