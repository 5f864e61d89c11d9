using Keelson.Simulation.Checking;
using Keelson.Simulation.OneNode;

namespace Keelson.Simulation.Cluster;

/// <summary>
/// Simulates a cluster for one seed. First, members, clients and watches run under faults of machines and network,
/// which must not violate safety. Then a quorum is repaired and must make progress (liveness). Finally all observations
/// are checked.
/// </summary>
internal sealed class ClusterRun(ulong seed, ClusterCanary canary = ClusterCanary.None)
{
    private readonly ClusterStage _stage = new(seed, canary);

    /// <summary>Null unless the members make continuous backups.</summary>
    public BackupSite? Backups { get; private set; }

    public ClusterRun WithBackups(bool forgets = false)
    {
        Backups = new BackupSite(_stage, forgets);
        return this;
    }

    /// <summary>Runs the seed.</summary>
    public SeedReport Run()
    {
        string? error;
        int expired = 0;
        try
        {
            _stage.RunUntil(_stage.Load.SafetyMicroseconds, static () => false);
            var recovery = new ClusterRecovery(_stage);
            error = recovery.Run();
            if (error is null)
            {
                var verdict = new ClusterChecker(_stage, recovery.Core);
                error = verdict.Check() ?? Backups?.CheckEnd(recovery.Core);
                expired = verdict.ExpiredLeases;
            }
        }
        catch (Exception exception)
        {
            error = $"{exception}";
        }

        _stage.Nodes.ForEach(node => node.Crash(losesPower: false));
        return Report(error, expired);
    }

    private SeedReport Report(string? error, int expired) => new(seed, $"{_stage.Settings}\n{_stage.Load}")
    {
        Violation = error,
        Journal = _stage.World.Journal,
        TraceHash = _stage.World.Trace.Value,
        Events = _stage.World.Count,
        Calls = (_stage.History.Calls.Count,
            _stage.History.Calls.Count(call => call.Outcome == CallOutcome.Answered)),
        VirtualMicroseconds = _stage.World.Now,
        Boots = _stage.Nodes.Sum(node => node.Boots),
        WatchItems = _stage.Watchers.Sum(watcher => watcher.Logs.Sum(log => log.Items.Count)),
        ExpiredLeases = expired,
        Terms = _stage.Terms,
        States = _stage.Nodes.Sum(node => node.InstalledStates),
        Changes = _stage.MembershipChanges?.Made ?? 0,
        Faults = [.. Enum.GetValues<NodeFault>()
            .Select(fault => _stage.Faults.Sum(plan => plan.Injected[(int)fault]))],
    };
}
