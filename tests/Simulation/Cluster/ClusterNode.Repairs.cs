using Keelson.Base.Seams;
using Keelson.Simulation.Disk;
using Keelson.Store;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Repair;
using Keelson.Store.Log;
using Keelson.StoreServer.CatchUp;

namespace Keelson.Simulation.Cluster;

/// <summary>Runs the production <see cref="MemberRepair"/> in virtual time, and interrupts it now and then.</summary>
internal sealed partial class ClusterNode
{
    private const int InterruptionsMax = 2;

    private MemberRepair? _repair;
    private StoreDamageException? _fatalDamage;
    private bool _isReplacingEngine;
    private int _interruptions;

    /// <summary>Number of finished repairs.</summary>
    public int Repairs { get; private set; }

    private SeededRandom RepairRandom => field ??= World.RandomOf($"repairs of {Name}");

    protected override StoreOptions CreateOptions()
    {
        StoreOptions options = base.CreateOptions();
        return options with
        {
            Tuning = Canary == ClusterCanary.AgesLeasesInAStall ? options.Tuning : options.Tuning.ForRealTime(),
            ScrubInterval = Canary == ClusterCanary.NeverScrubs ? null : options.ScrubInterval,
        };
    }

    protected override IDisk WrapDisk(TimedDisk disk) => new WatchedDisk(disk, new DiskCalls(Clock));

    protected override void OnDamaged(StoreDamageException damage)
    {
        base.OnDamaged(damage);
        // Without rot, a read has failed because the disk died, which ends with the process.
        if (HasRot && Engine?.Failure is not null)
        {
            _fatalDamage = damage;
        }

        BeginRepair(damage);
    }

    protected override bool TryRepair(StoreDamageException damage)
    {
        if (!HasRot)
        {
            return false;
        }

        LogOutline log;
        try
        {
            SurvivingLog.RequireNoNote(Disk);
            log = SurvivingLog.Read(Disk);
        }
        catch (StoreDamageException lost)
        {
            World.Note($"{Name} must be replaced: {lost.Message}");
            return false;
        }

        BeginRepair(damage);
        Fetch(log);
        return true;
    }

    /// <summary>
    /// A simulated process ends with its engine, so the next one takes the damage as found by its start.
    /// </summary>
    private void RepeatFailure()
    {
        if (_fatalDamage is { } damage)
        {
            _fatalDamage = null;
            throw damage;
        }
    }

    private void BeginRepair(StoreDamageException damage)
    {
        if (_repair is not null || Canary == ClusterCanary.KeepsItsDamage)
        {
            return;
        }

        World.Note($"{Name} begins a repair: {damage.Message}");
        var options = new MemberEngineOptions
        {
            Store = CreateOptions(),
            Replica = Options,
            Repair = new RepairOptions { ListOthers = () => [.. _cluster.All.Where(member => member != Id)] },
            Open = () => new EngineDependencies(WrapDisk(new TimedDisk(Disk, Device)), Clock, RepairRandom),
            Send = Send,
            Refused = fault => World.Note($"{Name} refuses a state: {fault}"),
        };
        PlanStep(_repair = new MemberRepair(options, Clock, damage));
    }

    private void PlanStep(MemberRepair repair) => World.After(1000 * _cluster.HeartbeatMilliseconds, "repair", () =>
    {
        if (_repair != repair)
        {
            return;
        }

        PlanStep(repair);
        if (Engine is null && _interruptions < InterruptionsMax && RepairRandom.Below(20) == 0)
        {
            _interruptions++;
            Crash(losesPower: RepairRandom.Below(2) == 0);
        }
        else if (Engine is null || (IsServing && !Machine!.IsPaused))
        {
            TryStep(repair);
        }
    });

    private void TryStep(MemberRepair repair)
    {
        try
        {
            Step(repair);
        }
        catch (DiskException exception) when (MayFail || exception.Error == DiskError.Full)
        {
            World.Note($"{Name} is not repaired: {exception.Message}");
            Crash(losesPower: false);
        }
    }

    private void Step(MemberRepair repair)
    {
        RepairStep step = repair.Step(Replica);
        if (repair.IsHopeless)
        {
            throw new InvalidOperationException($"{Name} would raise CORRUPT although a majority is sound");
        }

        if (step == RepairStep.Stop)
        {
            StoreEngine engine = Engine!;
            _isReplacingEngine = true;
            bool isStopped = StopForReplacement() is not null;
            _isReplacingEngine = false;
            if (isStopped)
            {
                Fetch(engine.StoppedLog);
            }
        }
        else if (step == RepairStep.Reopen)
        {
            Start();
            repair.Reopened();
        }
        else if (step == RepairStep.Finish)
        {
            Repairs++;
            InstalledStates++;
            _repair = null;
            Start();
        }
    }

    private void Fetch(LogOutline log)
    {
        _hasFetched = true;
        _network.Attach(Id, Receive);
        LogTail tail = Canary switch
        {
            ClusterCanary.RepairDropsTheLog => log.Tail with { Index = default },
            ClusterCanary.RepairForgetsTheVote =>
                log.Tail with { HardState = log.Tail.HardState with { Vote = default } },
            _ => log.Tail,
        };
        _repair?.Stopped(log with { Tail = tail });
    }

    private void EndRepairWithProcess()
    {
        if (!_isReplacingEngine)
        {
            _repair?.Dispose();
            _repair = null;
        }
    }
}
