using Keelson.Base.Identity;
using Keelson.Raft.Membership;
using Keelson.Simulation.Checking;
using Keelson.Simulation.Network;
using Keelson.Simulation.OneNode;
using Keelson.Simulation.World;

namespace Keelson.Simulation.Cluster;

/// <summary>The members, clients, watches and faults of one seed.</summary>
internal sealed class ClusterStage
{
    private readonly ClusterInvariants _invariants;
    private readonly LogMatching _logs = new();
    private readonly ClusterCanary _canary;

    /// <param name="seed">Determines everything.</param>
    /// <param name="hasLoad">Whether there are clients and watches, and changes of the members.</param>
    public ClusterStage(ulong seed, ClusterCanary canary, bool hasLoad = true)
    {
        _canary = canary;
        World = new SimulatedWorld(seed);
        SeededRandom random = World.RandomOf("settings");
        Settings = ClusterSettings.Draw(random) with
        {
            Arbiters = seed % 4 == 0 ? [new MemberId(1)] : [],
        };
        if (!hasLoad)
        {
            Settings = Settings with { SpareMembers = [], MembershipChangeInterval = null };
        }

        VoterTracker = new VoterTracker(Configuration.Of(Settings.Members));
        _invariants = new ClusterInvariants(VoterTracker);
        Load = NodeSettings.Draw(random);
        if (!hasLoad)
        {
            Load = Load with { Clients = 0, Watchers = 0 };
        }

        History = new CallHistory(World);
        ClientLoad = new ClientLoad(World, History, Load.ThinkTime);
        Network = new SimulatedNetwork<MemberMessage>(World, Settings.Network, MemberMessage.Format);
        foreach (MemberId id in Settings.All)
        {
            NodeSettings machine = ClusterSettings.Member(random);
            if (canary != ClusterCanary.None)
            {
                machine = ClusterSettings.Member(canary, machine);
            }

            HasTimelyExpiry &= machine.Disk.SlowIntervalMean == 0;
            AddNode(id, machine);
        }

        if (random.Below(3) == 0 || canary == ClusterCanary.AcknowledgesBeforeDurable)
        {
            PlanBlackout(World.RandomOf("blackouts"), new Distribution(500_000, 8_000_000));
        }

        NetworkFaults = new NetworkFaults<MemberMessage>(World, Network, Settings.All, Settings.NetworkFaults);
        for (int number = 1; number <= Load.Clients; number++)
        {
            Clients.Add(new ClusterClient(World, Nodes, ClientLoad, number) { Canary = canary });
        }

        for (int number = 1; number <= Load.Watchers; number++)
        {
            Watchers.Add(new NodeWatcher(World, Nodes[number % Nodes.Count], number));
        }

        if (Settings.MembershipChangeInterval is { } pause)
        {
            MembershipChanges = new MembershipChanges(this, pause);
        }
    }

    public SimulatedWorld World { get; }

    public ClusterSettings Settings { get; }

    public NodeSettings Load { get; }

    public CallHistory History { get; }

    public ClientLoad ClientLoad { get; }

    public SimulatedNetwork<MemberMessage> Network { get; }

    public NetworkFaults<MemberMessage> NetworkFaults { get; }

    public List<ClusterNode> Nodes { get; } = [];

    /// <summary>The faults of each member.</summary>
    public List<FaultPlan> Faults { get; } = [];

    public List<ClusterClient> Clients { get; } = [];

    public List<NodeWatcher> Watchers { get; } = [];

    /// <summary>The log that all members apply.</summary>
    public IReadOnlyList<LoggedBatch> Log => _invariants.Log;

    /// <summary>Number of terms with a leader.</summary>
    public int Terms => _invariants.Leaders;

    /// <summary>No disk has slow periods, so leases expire in time.</summary>
    public bool HasTimelyExpiry { get; } = true;

    /// <summary>Tracks the committed configuration during membership changes.</summary>
    public VoterTracker VoterTracker { get; }

    /// <summary>Null if the members do not change.</summary>
    public MembershipChanges? MembershipChanges { get; }

    /// <summary>No client waits for a response.</summary>
    public bool IsQuiet => Clients.TrueForAll(client => !client.IsWaiting);

    /// <summary>The member runs, or can be restarted.</summary>
    public bool IsIntact(MemberId member) =>
        Nodes.Zip(Faults).Any(each => each.First.Id == member && each.First.HasJoined && !each.Second.IsDestroyed);

    /// <summary>Adds a machine, which starts once it has joined.</summary>
    private void AddNode(MemberId id, NodeSettings machine)
    {
        var node = new ClusterNode(World, machine, Settings, Network, id) { Ended = Lose, Canary = _canary };
        node.Recorder.Written = (entry, previous) => _logs.Observe(entry.Index, entry.Term, entry.Hash, previous);
        Nodes.Add(node);
        Faults.Add(new FaultPlan(World, node, machine) { MayDestroy = () => MayDestroy(node), HasPeers = true });
    }

    /// <summary>Runs until a time or condition is reached, and checks the invariants after each event.</summary>
    public bool RunUntil(long time, Func<bool> isReached)
    {
        while (!isReached())
        {
            if (!World.Step(time))
            {
                return false;
            }

            foreach (ClusterClient client in Clients)
            {
                client.Observe();
            }

            foreach (ClusterNode node in Nodes)
            {
                _invariants.Observe(node);
            }
        }

        return true;
    }

    /// <summary>Calls to this member will not be answered.</summary>
    public void LoseCalls(ClusterNode node)
    {
        Clients.ForEach(client => client.Lose(node));
        Watchers.Where(watcher => watcher.Node == node).ToList().ForEach(watcher => watcher.Lose());
    }

    private void Lose(StoreNode node) => LoseCalls((ClusterNode)node);

    /// <summary>A quorum must remain that can be repaired.</summary>
    private bool MayDestroy(ClusterNode node) =>
        VoterTracker.Survives(member => member != node.Id && IsIntact(member));

    /// <summary>All members lose power at the same time, as in one rack.</summary>
    private void PlanBlackout(SeededRandom random, Distribution pause) =>
        World.After(pause.Draw(random), "blackout", () =>
        {
            if (!ClientLoad.IsOver)
            {
                Nodes.Where(node => node.Machine is not null).ToList().ForEach(node => node.Crash(losesPower: true));
                PlanBlackout(random, pause);
            }
        });
}
