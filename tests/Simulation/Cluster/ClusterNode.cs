using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Raft.Log;
using Keelson.Raft.Membership;
using Keelson.Raft.Messages;
using Keelson.Simulation.Disk;
using Keelson.Simulation.Network;
using Keelson.Simulation.OneNode;
using Keelson.Simulation.World;
using Keelson.Store;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Repair;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Replication;

namespace Keelson.Simulation.Cluster;

/// <summary>
/// A member of a simulated cluster: the production <see cref="MemberEngine"/>, connected by the simulated network.
/// </summary>
internal sealed class ClusterNode : StoreNode
{
    private const int InterruptionsMax = 2;

    private readonly SimulatedNetwork<MemberMessage> _network;
    private readonly ClusterSettings _cluster;
    private SimulatedProcess? _process;
    private EngineSession? _session;
    private long _yieldedAt = long.MaxValue;
    private bool _hasFetched;
    private int _interruptions;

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

    public override bool MayStart => base.MayStart && HasJoined;

    public override bool IsServing => base.IsServing && Member!.IsServing;

    /// <summary>Null while there is no process.</summary>
    public MemberEngine? Member { get; private set; }

    /// <summary>Lets a scenario change the options at each start.</summary>
    public Func<MemberEngineOptions, MemberEngineOptions> Configure { get; set; } = static options => options;

    /// <summary>The planted fault.</summary>
    public ClusterCanary Canary { get; init; }

    /// <summary>Null while it does not run.</summary>
    public Replica? Replica => Engine is null ? null : _session!.Order.Replica;

    /// <summary>The state that the invariants have checked last.</summary>
    public (ReplicaStatus? Status, StoreState? State) Seen { get; set; }

    /// <summary>Its log has the entry, or begins after it.</summary>
    public bool Holds(EntryId entry) => _session!.Order.Holds(entry);

    /// <summary>Number of installed snapshots.</summary>
    public int InstalledStates { get; private set; }

    /// <summary>Number of finished repairs.</summary>
    public int Repairs { get; private set; }

    private SeededRandom RepairRandom => field ??= World.RandomOf($"repairs of {Name}");

    protected override bool IsEmbedded() => false;

    private bool IsBetweenStates => Engine is null && (_hasFetched || _yieldedAt < long.MaxValue);

    private bool IsInitialMember => _cluster.Members.Contains(Id);

    /// <summary>Adds it to the cluster; it may start with an empty disk.</summary>
    public void Join() => HasJoined = true;

    protected override StoreOptions CreateOptions()
    {
        StoreOptions options = base.CreateOptions();
        return options with
        {
            Tuning = Canary == ClusterCanary.AgesLeasesInAStall ? options.Tuning : options.Tuning.ForRealTime(),
            ScrubInterval = Canary == ClusterCanary.NeverScrubs ? null : options.ScrubInterval,
        };
    }

    protected override void Open(StoreOptions options)
    {
        if (Canary == ClusterCanary.OverlooksALostSegment)
        {
            LogReach.Delete(Disk);
        }

        if (Canary == ClusterCanary.ForgetsItsDisk)
        {
            Disk.List().ToList().ForEach(Disk.Delete);
        }

        _process = new SimulatedProcess(Machine!, Clock) { Stepped = NoticeEngine };
        Member = new MemberEngine(Configure(new MemberEngineOptions
        {
            Store = options,
            Replica = Options,
            Open = OpenDirectory,
            Send = Send,
            Repair = Canary == ClusterCanary.KeepsItsDamage ? null : RepairOptions,
            Clock = Clock,
            Time = _process,
            Run = _process.RunAsync,
            // The disk is full or the sender's history is damaged. The member asks again and must succeed in the end.
            Refused = fault => World.Note($"{Name} refuses a state: {fault}"),
        }));
        NoticeEngine();
        _network.Attach(Id, Receive);
    }

    protected override void Kill()
    {
        _network.Detach(Id);
        _process?.Kill(() => Member?.DisposeAsync().AsTask() ?? Task.CompletedTask);
        (_process, _session, Member) = (null, null, null);
    }

    protected override void FinishStop(StoreEngine engine) => _ = _process!.RunAsync(async () =>
    {
        try
        {
            await Member!.DisposeAsync();
            Exit();
        }
        catch (Exception exception)
        {
            OnFailed(exception);
        }
    });

    /// <summary>A switch of states may fail on a full disk. The next start finds the old one or the new one.</summary>
    protected override bool MayEndWith(Exception exception) =>
        MayThrow(exception) || (IsBetweenStates && exception is DiskException { Error: DiskError.Full });

    private RepairOptions RepairOptions => new()
    {
        ListOthers = () => [.. _cluster.All.Where(member => member != Id)],
        Beginning = damage =>
        {
            World.Note($"{Name} begins a repair: {damage.Message}");
            OnDamaged(damage);
            PlanInterruption(_process!);
        },
        Repaired = _ => EndRepair(),
        RaiseAlarm = () => throw new InvalidOperationException($"{Name} raises CORRUPT although a majority is sound"),
    };

    private ReplicaOptions Options => new()
    {
        Self = Id,
        Bootstrap = Canary == ClusterCanary.DecidesAlone ? Configuration.Of(Id)
            : IsInitialMember ? Configuration.Of(_cluster.Members)
            : Configuration.Empty,
        Send = Send,
        LogSegmentsKept = _cluster.LogSegmentsKept,
        IsArbiter = _cluster.Arbiters.Contains(Id),
        Arbiters = () => _cluster.Arbiters,
        HeartbeatMilliseconds = _cluster.HeartbeatMilliseconds,
        ElectionTicks = _cluster.ElectionTicks,
        WindowBytesMax = _cluster.WindowBytes,
    };

    protected override IDisk WrapDisk(TimedDisk disk) => new WatchedDisk(disk, new DiskCalls(Clock));

    protected override IClock WrapClock(SimulatedClock clock) =>
        Canary == ClusterCanary.LeasesByWallClock ? new WallClock(clock) : clock;

    protected override SimulatedThreads CreateThreads(SimulatedMachine machine) =>
        Canary == ClusterCanary.AcknowledgesBeforeDurable
            ? new EarlyReportThreads(machine, new TimedDisk(Disk, Device), Recorder)
            : base.CreateThreads(machine);

    private EngineDependencies OpenDirectory()
    {
        SimulatedThreads threads = _process!.Own(CreateThreads(Machine!));
        threads.Stopping = LoseEngine;
        _hasFetched |= Member?.Stage == MemberStage.Fetching;
        return CreateDependencies(threads);
    }

    private void LoseEngine()
    {
        if (_process!.IsKilled)
        {
            return;
        }

        if (Member!.IsInstalling)
        {
            _yieldedAt = Engine!.State.AppliedIndex.Value;
            InstalledStates++;
        }

        Ended(this);
        Engine = null;
    }

    /// <summary>Uncommitted entries of the log are not applied yet, so their record is kept.</summary>
    private void NoticeEngine()
    {
        if (Member?.Session is not { Engine: var engine } session || session == _session)
        {
            return;
        }

        if (_session is not null)
        {
            Boots++;
        }

        (_session, Engine) = (session, engine);
        World.Note($"{Name} runs, applied", engine.State.AppliedIndex.Value);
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
    }

    /// <summary>The plan of faults strikes only members that serve, so fetches get their crashes here.</summary>
    private void PlanInterruption(SimulatedProcess process) =>
        World.After(1000 * _cluster.HeartbeatMilliseconds, "is it fetching", () =>
        {
            if (process.IsKilled || !Member!.IsRepairing || _interruptions == InterruptionsMax)
            {
                return;
            }

            PlanInterruption(process);
            if (Member.Stage == MemberStage.Fetching && RepairRandom.Below(20) == 0)
            {
                _interruptions++;
                Crash(losesPower: RepairRandom.Below(2) == 0);
            }
        });

    private void EndRepair()
    {
        Repairs++;
        InstalledStates++;
        if (Canary is ClusterCanary.RepairDropsTheLog or ClusterCanary.RepairForgetsTheVote)
        {
            HardStateRecord promised = SurvivingLog.Read(Disk).Tail.HardState;
            StateInstallation.BeginLog(
                Disk,
                RootSlots.Read(Disk)[0].State,
                Canary == ClusterCanary.RepairForgetsTheVote ? promised with { Vote = default } : promised,
                Settings.LogSegmentBytes,
                RepairRandom.Next());
        }
    }

    /// <summary>An engine that is killed here takes that for a failure, and would still hand over.</summary>
    private void Send(Message message)
    {
        if (_process is { IsKilled: false })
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
            Member!.Receive(consensus);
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
            Member!.Receive(message);
        }
        catch (Exception exception) when (MayThrow(exception))
        {
            World.Note($"{Name} gives or takes no state: {exception.Message}");
        }
    }
}
