using Keelson.Simulation.Checking;
using Keelson.Simulation.Model;
using Keelson.Simulation.World;
using Keelson.Store.Mvcc;
using AlarmVerb = Keelson.Simulation.Model.AlarmVerb;

namespace Keelson.Simulation.OneNode;

/// <summary>
/// Simulates a node for one seed. First, clients and watches run under faults, which must not violate safety. Then the
/// faults end and the store must answer everything (liveness). Finally all observations are checked.
/// </summary>
internal class OneNodeRun
{
    private const long Second = 1_000_000;

    /// <summary>After the faults a store must answer everything within this time.</summary>
    private const long LivenessMicroseconds = 120 * Second;

    private readonly SimulatedWorld _world;
    private readonly NodeSettings _settings;
    private readonly CallHistory _history;
    private readonly RevisionFloor _floor = new();
    private readonly List<NodeClient> _clients = [];
    private readonly List<NodeWatcher> _watchers = [];
    private readonly ClientLoad _load;
    private readonly StoreNode _node;
    private readonly FaultPlan _faults;

    /// <summary>The store has recovered and must have all data; otherwise it has reported damage.</summary>
    private bool _isIntact;

    public OneNodeRun(ulong seed, Canary canary = Canary.None)
    {
        _world = new SimulatedWorld(seed);
        _settings = canary == Canary.None ? NodeSettings.Draw(_world.RandomOf("settings")) : Canaries.Settings(canary);
        _history = new CallHistory(_world);
        _load = new ClientLoad(_world, _history, _settings.ThinkTime);
        _node = Canaries.CreateNode(canary, _world, _settings);
        _node.Ended = _ => Lose();
        _faults = new FaultPlan(_world, _node, _settings);
        for (int number = 1; number <= _settings.Clients; number++)
        {
            _clients.Add(Canaries.CreateClient(canary, _world, _node, _load, number));
        }

        for (int number = 1; number <= _settings.Watchers; number++)
        {
            _watchers.Add(Canaries.CreateWatcher(canary, _world, _node, number));
        }
    }

    /// <summary>Runs the seed.</summary>
    public SeedReport Run()
    {
        string? error;
        RunChecker? verdict = null;
        try
        {
            RunUntil(_settings.SafetyMicroseconds, () => false);
            error = Recover();
            if (!_isIntact || _faults.HasRot)
            {
                // A read of damaged data never succeeds.
                Lose();
            }

            verdict = new RunChecker(
                _history.Calls, _node.Recorder.Entries, [.. _watchers.SelectMany(watcher => watcher.Logs)])
            {
                Engine = _node.Engine,
                Downtime = _node.DownMicroseconds + _faults.PausedMicroseconds,
                IsIntact = _isIntact && !_faults.HasRot,
                HasRot = _faults.HasRot,
                HasTimelyExpiry = _settings.Disk.SlowIntervalMean == 0,
            };
            error ??= verdict.Check(_world.Now);
        }
        catch (Exception exception)
        {
            error = $"{exception}";
        }

        _node.Crash(losesPower: false);
        return Report(error, verdict);
    }

    private SeedReport Report(string? error, RunChecker? verdict) => new(_world.Seed, $"{_settings}")
    {
        Violation = error,
        Journal = _world.Journal,
        TraceHash = _world.Trace.Value,
        Events = _world.Count,
        Calls = (_history.Calls.Count, _history.Calls.Count(call => call.Outcome == CallOutcome.Answered)),
        VirtualMicroseconds = _world.Now,
        Boots = _node.Boots,
        WatchItems = _watchers.Sum(watcher => watcher.Logs.Sum(log => log.Items.Count)),
        ExpiredLeases = verdict?.ExpiredLeases ?? 0,
        Faults = _faults.Injected,
    };

    /// <summary>After the faults: a store that still exists must work and finish all background work.</summary>
    private string? Recover()
    {
        _faults.End();
        _load.IsOver = true;
        long deadline = _world.Now + LivenessMicroseconds;
        if (!RunUntil(deadline, () => _node.Damage is not null || (_node.IsServing && IsQuiet)))
        {
            return "calls are not answered though nothing is wrong any more";
        }

        if (_node.Damage is { } damage)
        {
            return _faults.HasRot ? null : $"refuses to start: {damage.Message}";
        }

        // A sync that began on a slow disk delays checkpoints, and everything that waits for them.
        RunUntil(deadline, () => _node.Device.IsIdle);
        // Free disk space is only checked periodically.
        if (!RunUntil(_world.Now + LivenessMicroseconds, () => !_node.IsServing || _node.Engine!.DiskAvailableBytes > 0)
            && !_faults.HasRot)
        {
            return "the disk has room again and the store does not see it";
        }

        foreach (Operation last in (Operation[])[
            new Operation.Alarm(AlarmVerb.Deactivate, 1, AlarmType.NoSpace),
            new Operation.Alarm(AlarmVerb.Deactivate, 2, AlarmType.NoSpace),
            new Operation.Put("a", "the last one"),
            new Operation.Range("\0", "\0")])
        {
            if (!_node.IsServing)
            {
                return _faults.HasRot ? null : "does not stay up though nothing is wrong any more";
            }

            Call call = _clients[0].CallNow(last);
            if (!RunUntil(_world.Now + LivenessMicroseconds, () => IsQuiet) || !call.Succeeded)
            {
                return _faults.HasRot ? null : $"{call} although nothing is wrong any more";
            }
        }

        // Waits until leases have expired, compactions are complete and watches have all events.
        _watchers.ForEach(watcher => watcher.Drains = true);
        RunUntil(_world.Now + (30 * Second), () => false);
        _isIntact = _node.IsServing;
        return _isIntact || _faults.HasRot ? null : "does not stay up though nothing is wrong any more";
    }

    private bool IsQuiet => _clients.TrueForAll(client => !client.IsWaiting);

    /// <summary>Runs until a time or condition is reached, and checks invariants after each event.</summary>
    private bool RunUntil(long time, Func<bool> isReached)
    {
        while (!isReached())
        {
            if (!_world.Step(time))
            {
                return false;
            }

            Observe();
        }

        return true;
    }

    private void Observe()
    {
        _clients.ForEach(client => client.Observe());
        if (_node.Engine is { } engine)
        {
            StoreState state = engine.State;
            if (_floor.Observe(state.Revision.Value, state.CompactRevision) is { } error)
            {
                throw new InvalidOperationException(error);
            }
        }
    }

    private void Lose()
    {
        _clients.ForEach(client => client.Lose(_node));
        _watchers.ForEach(watcher => watcher.Lose());
    }
}
