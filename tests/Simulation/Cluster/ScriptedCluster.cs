using Keelson.Base.Identity;
using Keelson.Raft;
using Keelson.Simulation.Disk;
using Keelson.Simulation.Model;
using Keelson.Simulation.Network;
using Keelson.Simulation.OneNode;
using Keelson.Simulation.World;
using Keelson.Store.Host.Proposals;

namespace Keelson.Simulation.Cluster;

/// <summary>A healthy cluster with a leader, to which only that happens which a scenario does.</summary>
internal sealed class ScriptedCluster : IDisposable
{
    public const long Second = 1_000_000;

    private readonly SimulatedWorld _world;
    private readonly SimulatedNetwork<MemberMessage> _network;
    private ValueTask<RequestOutcome> _outcome;

    /// <param name="arbiters">So many of the first members are arbiters.</param>
    public ScriptedCluster(ulong seed, ClusterCanary canary, int size = 3, int arbiters = 0)
    {
        _world = new SimulatedWorld(seed);
        SeededRandom random = _world.RandomOf("settings");
        MemberId[] members = [.. Enumerable.Range(1, size).Select(static number => new MemberId((ulong)number))];
        var cluster = new ClusterSettings(members, 100, 10, NetworkSettings.Good)
        {
            NetworkFaults = NetworkFaultSettings.Draw(random),
            WindowBytes = 1 << 20,
            Arbiters = members[..arbiters],
        };
        NodeSettings machine = ClusterSettings.Member(random) with
        {
            Schedule = ScheduleSettings.Quiet,
            Disk = DiskTiming.Good,
            Faults = [],
        };
        _network = new SimulatedNetwork<MemberMessage>(_world, NetworkSettings.Good, MemberMessage.Format);
        Nodes = [.. members.Select(id => new ClusterNode(_world, machine, cluster, _network, id) { Canary = canary })];

        // A plan without faults only starts its node whenever that is down.
        Nodes.ForEach(node => _ = new FaultPlan(_world, node, machine));
        Require(() => Nodes.TrueForAll(static node => node.IsServing), "all start");
        Call(new Operation.Put("first", "write"));
        Wait(Second);
    }

    public List<ClusterNode> Nodes { get; }

    public long Now => _world.Now;

    public ClusterNode? Leader => Nodes.Find(static node => node.Replica?.Status.Role == RaftRole.Leader);

    public List<ClusterNode> Followers => [.. Nodes.Where(node => node != Leader)];

    public static bool Has(ClusterNode node, string key) =>
        EngineCalls.Read(node.Engine!, new Operation.Range(key, "")).KeyValues.Count == 1;

    public void Cut(ClusterNode one, ClusterNode other)
    {
        _network.Cut(one.Id, other.Id);
        _network.Cut(other.Id, one.Id);
    }

    /// <summary>Sends a request to the leader, if there is one, and ignores the outcome.</summary>
    public void Send(Operation request)
    {
        if (Leader is not null)
        {
            Propose(request);
        }
    }

    /// <summary>Returns when the leader has acknowledged the request.</summary>
    public void Call(Operation request)
    {
        Require(() => Leader is not null, "a member leads");
        Propose(request);
        Require(() => _outcome.IsCompleted, $"{request} is answered");
        Assert.That(_outcome.Result.Error, Is.EqualTo(Store.StoreError.None));
    }

    public void Wait(long microseconds) => _world.RunUntil(_world.Now + microseconds);

    /// <summary>Waits for a step of the script, which even a planted bug does not prevent.</summary>
    public void Require(Func<bool> condition, string what) =>
        Assert.That(RunUntil(condition, 120 * Second), () => $"expected that {what}\n{_world.Journal}");

    public void Dispose() => Nodes.ForEach(static node => node.Crash(losesPower: false));

    private void Propose(Operation request) =>
        Keep(Leader!.Engine!.ProposeAsync(EngineCalls.KindOf(request), RequestEncoder.Encode(request), null));

    /// <summary>The outcome is polled, since a continuation could run on another thread.</summary>
    private void Keep(ValueTask<RequestOutcome> outcome) => _outcome = outcome;

    private bool RunUntil(Func<bool> condition, long microseconds)
    {
        long limit = _world.Now + microseconds;
        while (!condition())
        {
            if (!_world.Step(limit))
            {
                return false;
            }
        }

        return true;
    }
}
