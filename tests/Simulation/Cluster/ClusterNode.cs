using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Raft.Log;
using Keelson.Raft.Membership;
using Keelson.Raft.Messages;
using Keelson.Simulation.Disk;
using Keelson.Simulation.Network;
using Keelson.Simulation.OneNode;
using Keelson.Simulation.World;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Repair;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Replication;

namespace Keelson.Simulation.Cluster;

/// <summary>
/// A member of a simulated cluster: the production engine and replica, connected by the simulated network. It sends its
/// state to members that are behind, and restarts after it has installed one.
/// </summary>
internal sealed partial class ClusterNode : StoreNode
{
    private readonly SimulatedNetwork<MemberMessage> _network;
    private readonly ClusterSettings _cluster;
    private ReplicaOrdering? _ordering;
    private StateSender? _sender;
    private StateReceiver? _receiver;
    private long _yieldedAt = long.MaxValue;
    private bool _hasFetched;
    private bool _isConnected;

    public ClusterNode(
        SimulatedWorld world,
        NodeSettings settings,
        ClusterSettings cluster,
        SimulatedNetwork<MemberMessage> network,
        MemberId id)
        : base(world, settings, $"member {id}")
    {
        _network = network;
        _cluster = cluster;
        Id = id;
        HasJoined = IsInitialMember;
    }

    public MemberId Id { get; }

    /// <summary>True once it belongs to the cluster; before that it is not started.</summary>
    public bool HasJoined { get; private set; }

    public override bool MayStart => base.MayStart && HasJoined && _repair is null;

    /// <summary>The planted fault.</summary>
    public ClusterCanary Canary { get; init; }

    /// <summary>Null while it does not run.</summary>
    public Replica? Replica => Engine is null ? null : _ordering?.Replica;

    /// <summary>The state that the invariants have checked last.</summary>
    public (ReplicaStatus? Status, StoreState? State) Seen { get; set; }

    /// <summary>Its log has the entry, or begins after it.</summary>
    public bool Holds(EntryId entry) => _ordering!.Order.Holds(entry);

    /// <summary>Number of installed snapshots.</summary>
    public int InstalledStates { get; private set; }

    protected override bool IsEmbedded() => false;

    private bool IsInitialMember => _cluster.Members.Contains(Id);

    /// <summary>Adds it to the cluster; it may start with an empty disk.</summary>
    public void Join() => HasJoined = true;

    /// <summary>After the process ended: closes its connections and abandons snapshots.</summary>
    public void Disconnect()
    {
        _isConnected = false;
        _network.Detach(Id);
        _sender?.Dispose();
        _receiver?.Dispose();
        (_sender, _receiver) = (null, null);
        EndRepairWithProcess();
    }

    protected override IOrdering CreateOrdering()
    {
        RepeatFailure();
        SurvivingLog.RequireNoNote(Disk);
        if (Canary == ClusterCanary.OverlooksALostSegment)
        {
            LogReach.Delete(Disk);
        }

        if (Canary == ClusterCanary.ForgetsItsDisk)
        {
            Disk.List().ToList().ForEach(Disk.Delete);
        }

        _isConnected = true;
        return _ordering = new ReplicaOrdering(Options);
    }

    private ReplicaOptions Options => new()
    {
        Self = Id,
        Bootstrap = Canary == ClusterCanary.DecidesAlone ? Configuration.Of(Id)
            : IsInitialMember ? Configuration.Of(_cluster.Members)
            : Configuration.Empty,
        Send = Send,
        Behind = leader => _receiver?.Want(leader),
        CaughtUp = () => _receiver?.Cancel(),
        LogNeededAfter = () => _sender?.ReleaseIfIdle(),
        LogSegmentsKept = _cluster.LogSegmentsKept,
        IsArbiter = _cluster.Arbiters.Contains(Id),
        Arbiters = () => _cluster.Arbiters,
        HeartbeatMilliseconds = _cluster.HeartbeatMilliseconds,
        ElectionTicks = _cluster.ElectionTicks,
        WindowBytesMax = _cluster.WindowBytes,
    };

    protected override IClock WrapClock(SimulatedClock clock) =>
        Canary == ClusterCanary.LeasesByWallClock ? new WallClock(clock) : clock;

    protected override SimulatedThreads CreateThreads(SimulatedMachine machine) =>
        Canary == ClusterCanary.AcknowledgesBeforeDurable
            ? new EarlyReportThreads(machine, new TimedDisk(Disk, Device), Recorder)
            : base.CreateThreads(machine);

    /// <summary>Uncommitted entries of the log are not applied yet, so their record is kept.</summary>
    protected override void Opened(StoreEngine engine, EngineDependencies dependencies)
    {
        if (engine.State.AppliedIndex.Value > _yieldedAt)
        {
            // An installed snapshot replaces the log from this index on.
            Recorder.TruncateAfter(_yieldedAt);
        }

        if (_hasFetched)
        {
            // A repair keeps the log after its state. Entries before it may differ from those that were committed.
            Recorder.ForgetThrough(engine.State.AppliedIndex.Value);
        }

        _hasFetched = false;
        _yieldedAt = long.MaxValue;
        Recorder.Recover(entry => Holds(new EntryId(new LogIndex(entry.Index), new Term(entry.Term))));
        _sender = new StateSender(engine, dependencies.Clock, Send) { CannotRead = () => Replica?.YieldLeadership() };
        _receiver = new StateReceiver(engine, dependencies, new StateReceiverOptions
        {
            Self = Id,
            TrustsOwnState = () => Replica is not { IsOutvoted: true },
            Send = Send,
            Completed = BeginInstall,
            // The snapshot was refused because the disk is full or the sender's history is damaged. The member asks
            // again and must get one in the end.
            Refused = fault => World.Note($"{Name} refuses a state: {fault}"),
            Failed = Fail,
            RetryMilliseconds = 5 * _cluster.ElectionTicks * _cluster.HeartbeatMilliseconds,
        });
        _network.Attach(Id, Receive);
        if (engine.Damage.First is { } damage)
        {
            BeginRepair(damage);
        }
    }

    /// <summary>An engine that is killed here takes that for a failure, and would still hand over.</summary>
    private void Send(Message message)
    {
        if (_isConnected)
        {
            _network.Send(Id, message.To, new MemberMessage(BrokenMessages.Of(Canary, message), null));
        }
    }

    private void Send(StateMessage message) => _network.Send(Id, message.To, new MemberMessage(null, message));

    private void Receive(MemberId from, MemberMessage message)
    {
        if (Machine is { IsPaused: true } machine)
        {
            machine.WhenResumed(() => Take(message));
            return;
        }

        Take(message);
    }

    private void Take(MemberMessage message)
    {
        World.Describe(Name, message);
        if (message.Consensus is { } consensus)
        {
            _repair?.Take(consensus);
            Replica?.Receive(consensus);
        }
        else
        {
            TakeState(message.State!);
        }
    }

    private void TakeState(StateMessage message)
    {
        try
        {
            if (_repair?.TryTake(message) == true)
            {
                return;
            }

            if (message.Kind == StateMessageKind.Request)
            {
                _sender?.Take(message);
            }
            else
            {
                _receiver?.Take(message);
            }
        }
        catch (Exception exception) when (MayThrow(exception))
        {
            World.Note($"{Name} gives or takes no state: {exception.Message}");
        }
    }

    /// <summary>Runs beside the connection, as in a server.</summary>
    private void BeginInstall(RootRecord state)
    {
        StoreEngine? engine = Engine;
        World.After(0, $"{Name} installs a state", () =>
        {
            if (Engine == engine && IsServing && _repair is null)
            {
                Install(state);
            }
        });
    }

    private void Install(RootRecord state)
    {
        ReplicaOrder order = _ordering!.Order;
        _yieldedAt = Engine!.State.AppliedIndex.Value;
        if (StopForReplacement() is not { } promised)
        {
            return;
        }

        InstalledStates++;
        try
        {
            if (order.MayBeReplacedBy(new EntryId(state.State.AppliedIndex, state.State.AppliedTerm)))
            {
                var disk = new TimedDisk(Disk, Device);
                StateInstallation.Run(disk, state, promised, Settings.LogSegmentBytes, World.Seed);
            }
        }
        catch (DiskException exception) when (MayFail || exception.Error == DiskError.Full)
        {
            // A server exits here too, and its next start finds the old state or the new one.
            World.Note($"{Name} does not install a state: {exception.Message}");
            return;
        }

        Start();
    }
}
