using Keelson.Simulation.Checking;
using Keelson.Simulation.OneNode;
using Keelson.Store;

namespace Keelson.Simulation.Cluster;

/// <summary>Checks a cluster's responses like those of a single store, and compares its members.</summary>
internal sealed class ClusterChecker(ClusterStage stage, IReadOnlyList<ClusterNode> core)
{
    private const long MicrosecondsPerMillisecond = 1000;

    public int ExpiredLeases { get; private set; }

    /// <summary>The first violation; null if there is none.</summary>
    public string? Check()
    {
        foreach (ClusterNode node in stage.Nodes.Except(core))
        {
            stage.LoseCalls(node);
        }

        var verdict = new RunChecker(
            stage.History.Calls, stage.Log, [.. stage.Watchers.SelectMany(watcher => watcher.Logs)])
        {
            Engine = core[0].Engine,
            // A paused leader whom nobody can replace expires nothing, although its clock runs on.
            Downtime = FindTimeLag() + stage.Faults.Sum(static faults => faults.PausedMicroseconds),
            IsIntact = true,
            HasRot = false,
            HasTimelyExpiry = stage.HasTimelyExpiry,
        };
        string? error = verdict.Check(stage.World.Now);
        ExpiredLeases = verdict.ExpiredLeases;
        return error ?? CheckHistories();
    }

    /// <summary>How far cluster time can be behind: a new leader continues at the last entry's time.</summary>
    private long FindTimeLag()
    {
        List<LoggedBatch> timed = [.. stage.Log.Where(batch => batch.ClusterTime > 0)];
        if (timed.Count == 0)
        {
            return 0;
        }

        long passed = timed[^1].WrittenAt - timed[0].WrittenAt;
        long counted = MicrosecondsPerMillisecond * (timed[^1].ClusterTime - timed[0].ClusterTime);
        return Math.Max(0, passed - counted);
    }

    /// <summary>Above the compact revision all members must have the same HashKV.</summary>
    private string? CheckHistories()
    {
        List<(string Name, StoreError Error, HistoryHash? Hash)> hashes = [.. core.Select(node =>
        {
            StoreError error = node.Engine!.Snapshots.Hash(0, out HistoryHash? hash);
            return (node.Name, error, hash);
        })];
        return hashes.Select(each => (each.Error, each.Hash)).Distinct().Count() == 1
            ? null
            : $"the members hold different histories: {string.Join(", ", hashes)}";
    }
}
