using Keelson.Base.Seams;
using Keelson.Simulation.Disk;
using Keelson.Simulation.World;

namespace Keelson.Simulation.OneNode;

/// <summary>The faults of a node and their times; at the end everything is repaired.</summary>
internal sealed class FaultPlan
{
    private readonly SimulatedWorld _world;
    private readonly StoreNode _node;
    private readonly NodeSettings _settings;
    private readonly SeededRandom _random;
    private bool _isOver;

    /// <summary>
    /// After a failed sync of a directory the file system is unusable (ext4 aborts its journal) until the machine
    /// restarts.
    /// </summary>
    private bool _needsReboot;

    public FaultPlan(SimulatedWorld world, StoreNode node, NodeSettings settings)
    {
        _world = world;
        _node = node;
        _settings = settings;
        _random = world.RandomOf($"faults of {node.Name}");
        PlanNext();
        PlanStart();
    }

    /// <summary>Number of faults by <see cref="NodeFault"/>.</summary>
    public long[] Injected { get; } = new long[Enum.GetValues<NodeFault>().Length];

    /// <summary>Total time in which the process was paused.</summary>
    public long PausedMicroseconds { get; private set; }

    /// <summary>
    /// Stored bits were flipped, so durable data may be damaged, and the node may report that and stop.
    /// </summary>
    public bool HasRot => _node.HasRot;

    /// <summary>Whether the node may be damaged beyond repair: a cluster needs a quorum.</summary>
    public Func<bool> MayDestroy { get; set; } = static () => true;

    /// <summary>Whether others have the node's data, so that its log and whole files may rot too.</summary>
    public bool HasPeers { get; init; }

    /// <summary>The node cannot be expected to work again.</summary>
    public bool IsDestroyed => HasRot || _node.IsDownForGood;

    /// <summary>Ends faults and repairs what can be repaired.</summary>
    public void End()
    {
        _isOver = true;
        _world.Note("faults end");
        _node.Disk.Faults = null;
        _node.Disk.CapacityBytes = long.MaxValue;
        _node.Device.Heal();
        if (_node.Machine is { IsPaused: true } machine)
        {
            machine.Resume();
        }

        // The node may not have noticed the dead disk yet, and would fail later, when everything must work.
        if (_node.Disk.IsDead && _node.Machine is not null)
        {
            _node.Crash(losesPower: false);
        }
    }

    private void PlanNext()
    {
        if (_settings.Faults.Count > 0)
        {
            _world.After(_settings.FaultInterval.Draw(_random), "fault", () =>
            {
                if (!_isOver)
                {
                    TryInject(_settings.Faults[_random.Below(_settings.Faults.Count)]);
                    PlanNext();
                }
            });
        }
    }

    /// <summary>Checks periodically whether the node is down, and restarts it.</summary>
    private void PlanStart() => _world.After(1000 + _random.Below(1_000_000), "is it down", () =>
    {
        if (_node.Machine is null && _node.MayStart)
        {
            if (_needsReboot)
            {
                _needsReboot = false;
                _node.Disk.Crash();
            }

            _node.Disk.Restart();
            _node.MayFail = _node.Disk.CapacityBytes < long.MaxValue;
            _node.Start();
        }

        PlanStart();
    });

    private void TryInject(NodeFault fault)
    {
        bool isRuin = fault is NodeFault.Rot or NodeFault.Loss;
        if (!_node.IsServing || (isRuin && !IsDestroyed && !MayDestroy()))
        {
            return;
        }

        Injected[(int)fault]++;
        try
        {
            Inject(fault);
        }
        catch (DiskException)
        {
            // The disk is dead after an earlier fault that the node has not noticed yet.
            _world.Note("nothing more can go wrong");
        }
    }

    private void Inject(NodeFault fault)
    {
        switch (fault)
        {
            case NodeFault.PowerLoss or NodeFault.Kill:
                _node.Crash(losesPower: fault == NodeFault.PowerLoss);
                break;
            case NodeFault.Loss:
                _node.LoseMachine();
                break;
            case NodeFault.Stop:
                _node.BeginStop();
                break;
            case NodeFault.Pause:
                Pause();
                break;
            case NodeFault.WallJump:
                _node.Clock.JumpWall(_random.Below(2_000_000) - 1_000_000);
                break;
            case NodeFault.Drift:
                _node.Clock.Drift(_random.Below(2 * NodeSettings.DriftPerMillionMax) - NodeSettings.DriftPerMillionMax);
                break;
            default:
                InjectDiskFault(fault);
                break;
        }
    }

    private void InjectDiskFault(NodeFault fault)
    {
        switch (fault)
        {
            case NodeFault.PowerCut:
                FailCall(DiskFault.PowerCut, IsDrawn(), IsDrawn());
                break;
            case NodeFault.ErrorBefore:
                FailCall(new DiskFault(DiskFaultKind.ErrorBefore), IsDrawn(), IsDrawn());
                break;
            case NodeFault.ErrorAfter:
                FailCall(new DiskFault(DiskFaultKind.ErrorAfter), IsDrawn(), IsDrawn());
                break;
            case NodeFault.SyncFails:
                FailCall(new DiskFault(DiskFaultKind.ErrorBefore), isSync: true, diesOfIt: false);
                break;
            case NodeFault.DiskFull:
                FillDisk();
                break;
            default:
                new DiskRot(_world, _node, _random).Strike(HasPeers);
                break;
        }
    }

    private bool IsDrawn() => _random.Below(2) == 0;

    private void Pause()
    {
        SimulatedMachine machine = _node.Machine!;
        long duration = new Distribution(1000, 1_000_000 + _random.Below(5_000_000)).Draw(_random);
        if (machine.IsPaused)
        {
            return;
        }

        machine.Pause();
        long since = _world.Now;
        _world.After(duration, "pause ends", () =>
        {
            PausedMicroseconds += _world.Now - since;
            if (_node.Machine == machine && machine.IsPaused)
            {
                machine.Resume();
            }
        });
    }

    /// <summary>Fails one of the next writes or syncs, by an error or a power failure.</summary>
    private void FailCall(DiskFault fault, bool isSync, bool diesOfIt)
    {
        int left = _random.Below(isSync ? 5 : 60);
        _node.MayFail = true;
        _node.Disk.DiesOfFault = diesOfIt;
        _node.Disk.Faults = call =>
        {
            bool counts = isSync
                ? call.Kind == DiskCallKind.Sync
                : call.Kind is not (DiskCallKind.Read or DiskCallKind.List or DiskCallKind.Open);
            if (!counts || left-- != 0)
            {
                return DiskFault.None;
            }

            if (fault.Kind == DiskFaultKind.PowerCut)
            {
                _world.After(0, "power cut", CutPower);
            }
            else if (call.Kind == DiskCallKind.SyncNames)
            {
                (_node.Disk.DiesOfFault, _needsReboot) = (true, true);
            }

            return fault;
        };
    }

    /// <summary>
    /// The calling thread may be ahead of the others. If faults end meanwhile, the node was already killed.
    /// </summary>
    private void CutPower()
    {
        if (!_isOver)
        {
            _node.Crash(losesPower: true);
        }
    }

    /// <summary>
    /// Others fill the disk, now or at one of the next writes. The store must not fail because of it.
    /// </summary>
    private void FillDisk()
    {
        long capacity = _node.Disk.List().Sum(LengthOf) + _random.Below(4 << 20);
        int left = IsDrawn() ? 0 : 1 + _random.Below(60);
        _world.Note("disk holds", capacity);
        if (left == 0)
        {
            _node.Disk.CapacityBytes = capacity;
        }
        else
        {
            _node.Disk.Faults = call =>
            {
                bool isNow = call.Kind == DiskCallKind.Write && left-- == 0;
                if (isNow)
                {
                    _node.Disk.CapacityBytes = capacity;
                }

                return DiskFault.None;
            };
        }

        _world.After(new Distribution(1000, 5_000_000).Draw(_random), "disk has room", () =>
        {
            left = -1;
            _node.Disk.CapacityBytes = long.MaxValue;
        });
    }

    private long LengthOf(string name)
    {
        using IDiskFile file = _node.Disk.Open(name, DiskOpenMode.Existing);
        return file.Length;
    }
}
