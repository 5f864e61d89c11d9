using Keelson.Base.Seams;
using Keelson.Simulation.Disk;
using Keelson.Simulation.World;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.StoreServer.Replication;

namespace Keelson.Simulation.OneNode;

/// <summary>
/// A machine that runs the production engine: starts, crashes, pauses and restarts. Disk, clock and recorded log
/// survive.
/// </summary>
internal class StoreNode
{
    /// <summary>How long a stop waits for responses; the same as in the engine.</summary>
    private const long DrainMicroseconds = 10_000_000;

    private readonly SimulatedWorld _world;
    private readonly SimulatedDevice _device;
    private readonly SeededRandom _random;
    private readonly SeededRandom _upgrades;
    private readonly SeededRandom _embedding;
    private SimulatedThreads? _threads;
    private bool _isStopping;
    private bool _isFailing;

    public StoreNode(SimulatedWorld world, NodeSettings settings, string name = "node")
    {
        _world = world;
        Settings = settings;
        Name = name;
        _device = new SimulatedDevice(world, name, settings.Disk);
        _random = world.RandomOf($"ids of {name}");
        _upgrades = world.RandomOf($"upgrades of {name}");
        _embedding = world.RandomOf($"programs of {name}");
        Disk = new SimulatedDisk(world.RandomOf($"what survives of {name}"));
        Recorder = new LogRecorder(world);
        Clock = new SimulatedClock(world);
        Clock.Drift(settings.DriftPerMillion);
    }

    public string Name { get; }

    public SimulatedDisk Disk { get; }

    public SimulatedDevice Device => _device;

    public SimulatedClock Clock { get; }

    /// <summary>Called at each start.</summary>
    public Func<Store.Mvcc.IBatchObserver>? CreateObserver { get; set; }

    public LogRecorder Recorder { get; }

    /// <summary>Null while it does not run.</summary>
    public StoreEngine? Engine { get; protected set; }

    /// <summary>Null while there is no process.</summary>
    public SimulatedMachine? Machine { get; private set; }

    /// <summary>Running, not stopping and not failed.</summary>
    public virtual bool IsServing => Engine is not null && !_isStopping && !_isFailing;

    /// <summary>Number of starts, including those of a further engine in one process.</summary>
    public int Boots { get; protected set; }

    /// <summary>Number of scrubs that found everything whole.</summary>
    public int Scrubs { get; private set; }

    /// <summary>A disk call was made to fail, so the engine may stop with an error.</summary>
    public bool MayFail { get; set; }

    /// <summary>Stored bits were flipped; only then may durable data be damaged.</summary>
    public bool HasRot { get; set; }

    /// <summary>The rot has hit the log; only then may a member give up its ID.</summary>
    public bool HasRottenLog { get; set; }

    /// <summary>The reported damage of durable data, after which the node does not start again.</summary>
    public StoreDamageException? Damage { get; private set; }

    /// <summary>The machine was lost.</summary>
    public bool IsLost { get; private set; }

    /// <summary>The node never starts again.</summary>
    public bool IsDownForGood => IsLost || Damage is not null;

    /// <summary>Whether the node may be restarted.</summary>
    public virtual bool MayStart => !IsDownForGood;

    /// <summary>Total downtime.</summary>
    public long DownMicroseconds { get; private set; }

    public long DownSince { get; private set; }

    /// <summary>Called when a process or its engine ends; its calls will not be answered.</summary>
    public Action<StoreNode> Ended { get; set; } = static _ => { };

    protected SimulatedWorld World => _world;

    protected NodeSettings Settings { get; private set; }

    public void Start()
    {
        Boots++;
        if (Boots > 1 && _upgrades.Below(4) == 0)
        {
            // Data written with other sizes must stay readable.
            Settings = Settings.WithOtherSizes(_upgrades);
        }

        Machine = new SimulatedMachine(_world, $"{Name} {Boots}", Settings.Schedule);
        try
        {
            Open(CreateOptions() with { Batches = CreateObserver?.Invoke() });
            DownMicroseconds += _world.Now - DownSince;
        }
        catch (DiskException exception) when (MayFail)
        {
            _world.Note($"{Name} does not start: {exception.Message}");
            GoDown();
        }
        catch (Exception exception) when (FindDamage(exception) is { } damage)
        {
            GoDown();
            Damage = damage;
        }
    }

    /// <summary>Whether an exception of the engine has an external cause.</summary>
    public bool MayThrow(Exception exception) =>
        (HasRot && FindDamage(exception) is not null) || (MayFail && exception is DiskException);

    /// <summary>Ends the process; with a power failure unsynced data may be lost.</summary>
    public void Crash(bool losesPower)
    {
        _world.Note(losesPower ? $"{Name} loses power" : $"{Name} is killed");
        GoDown();
        if (losesPower)
        {
            Disk.Crash();
        }
        else
        {
            Disk.Restart();
        }
    }

    /// <summary>The machine and its disk are lost.</summary>
    public void LoseMachine()
    {
        _world.Note($"{Name} is lost");
        IsLost = true;
        GoDown();
    }

    /// <summary>Requests an orderly stop.</summary>
    public void BeginStop()
    {
        if (Engine is { } engine && !_isStopping)
        {
            _world.Note($"{Name} stops");
            _isStopping = true;
            engine.BeginStop();
            AwaitStop(Machine!, engine, _world.Now + DrainMicroseconds);
        }
    }

    /// <summary>
    /// Whether the store behaves as when embedded: it does no work while idle, and leaves a small log.
    /// </summary>
    protected virtual bool IsEmbedded() => _embedding.Below(2) == 0;

    protected virtual StoreOptions CreateOptions() => new()
    {
        LogSegmentBytes = Settings.LogSegmentBytes,
        RequestBytesMax = Settings.Tuning.BatchBytesMax,
        TailBytesMax = Settings.TailBytes,
        TreeCacheBytesMax = Settings.TailBytes,
        WatchProgressInterval = TimeSpan.FromSeconds(2),
        ScrubInterval = TimeSpan.FromSeconds(10),
        Scrubbed = _ => Scrubs++,
        Damaged = OnDamaged,
        Failed = OnFailed,
        Tuning = Settings.Tuning with { SleepsWhenIdle = IsEmbedded() },
    };

    /// <summary>
    /// A scrub that runs beside checkpoints, reclaim and crashes must never see damage that is not there.
    /// </summary>
    protected void OnDamaged(StoreDamageException damage)
    {
        if (!HasRot && !Disk.IsDead)
        {
            throw new NodeFailedException(damage);
        }
    }

    protected virtual void Open(StoreOptions options)
    {
        _threads = CreateThreads(Machine!);
        Engine = StoreEngine.Open(options, CreateDependencies(_threads));
        // A store without a cluster has applied its whole log.
        Recorder.TruncateAfter(Engine.State.AppliedIndex.Value);
        _world.Note($"{Name} runs, applied", Engine.State.AppliedIndex.Value);
    }

    protected virtual void Kill() => _threads?.Kill();

    protected EngineDependencies CreateDependencies(SimulatedThreads threads) =>
        new(WrapDisk(new TimedDisk(Disk, _device)), WrapClock(Clock), _random) { Threads = threads };

    protected virtual IDisk WrapDisk(TimedDisk disk) => disk;

    protected virtual IClock WrapClock(SimulatedClock clock) => clock;

    protected virtual SimulatedThreads CreateThreads(SimulatedMachine machine) =>
        new(machine, new TimedDisk(Disk, _device), Recorder);

    private static StoreDamageException? FindDamage(Exception exception) =>
        StoreDamageException.Find(exception is LostLogException { InnerException: { } cause } ? cause : exception);

    private void AwaitStop(SimulatedMachine process, StoreEngine engine, long deadline) =>
        _world.After(1000, "is it stopped", () =>
        {
            if (Machine != process || _isFailing)
            {
                return;
            }

            // Without a quorum there are no responses, so the engine only waits for a limited time.
            if (process.IsPaused || (Engine == engine && !engine.IsDrained && _world.Now < deadline))
            {
                AwaitStop(process, engine, deadline);
                return;
            }

            FinishStop(engine);
        });

    protected virtual void FinishStop(StoreEngine engine)
    {
        try
        {
            engine.FinishStop();
        }
        catch (Exception exception) when (MayThrow(exception))
        {
            _world.Note($"the last checkpoint fails: {exception.Message}");
        }

        Ended(this);
        Machine!.Kill();
        Leave();
        Disk.Restart();
    }

    /// <summary>Whether the process may end because of this exception.</summary>
    protected virtual bool MayEndWith(Exception exception) => MayThrow(exception);

    protected void OnFailed(Exception exception)
    {
        if (exception is ProcessKilledException)
        {
            return;
        }

        if (!MayEndWith(exception))
        {
            // The caller may be a task, which would keep the exception to itself.
            _world.After(0, $"{Name} has a bug", () => throw new NodeFailedException(exception));
        }

        _world.Note($"{Name} fails: {exception.Message}");
        Exit();
    }

    /// <summary>The process ends when its present step is complete.</summary>
    protected void Exit()
    {
        _isFailing = true;
        SimulatedMachine? process = Machine;
        _world.After(0, $"{Name} is gone", () =>
        {
            if (Machine == process)
            {
                Crash(losesPower: false);
            }
        });
    }

    private void GoDown()
    {
        Ended(this);
        Kill();
        Leave();
    }

    private void Leave()
    {
        if (Engine is not null)
        {
            DownSince = _world.Now;
        }

        Engine = null;
        Machine = null;
        _threads = null;
        _isStopping = false;
        _isFailing = false;
    }
}
