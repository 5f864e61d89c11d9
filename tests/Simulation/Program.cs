using System.Globalization;
using Keelson.Simulation.Cluster;
using Keelson.Simulation.ControlPlane;
using Keelson.Simulation.Histories;
using Keelson.Simulation.Indexes;
using Keelson.Simulation.Lives;
using Keelson.Simulation.NodeNames;
using Keelson.Simulation.OneNode;
using Keelson.Simulation.Rollouts;
using Keelson.Simulation.Users;
using Keelson.Simulation.Watches;

namespace Keelson.Simulation;

/// <summary>
/// The long run: <c>make simulate SECONDS=n KIND=cluster SEED=n WORKERS=n</c>. Continues where the last run stopped.
/// </summary>
internal static class Program
{
    private const string StateFolder = ".state/simulate";

    /// <summary>Interval of seeds that run twice, to check that they are deterministic.</summary>
    private const int TwiceEvery = 20;

    private static readonly SortedDictionary<string, Func<ulong, SeedReport>> Kinds = new(StringComparer.Ordinal)
    {
        ["autonomy"] = static seed => new ControlPlaneRun(seed) { IsAboutAutonomy = true }.Run(),
        ["backups"] = static seed => new ClusterRun(seed).WithBackups().Run(),
        ["cluster"] = static seed => new ClusterRun(seed).Run(),
        ["control-plane"] = static seed => new ControlPlaneRun(seed).Run(),
        ["machines"] = static seed => new ControlPlaneRun(seed) { IsAboutMachines = true }.Run(),
        ["devices"] = static seed => new ControlPlaneRun(seed) { IsAboutDevices = true }.Run(),
        ["histories"] = static seed => new HistoryRun(seed).Run(),
        ["indexes"] = static seed => new IndexRun(seed).Run(),
        ["lives"] = static seed => new LifeRun(seed).Run(),
        ["names"] = static seed => new NameRun(seed).Run(),
        ["one-node"] = static seed => new OneNodeRun(seed).Run(),
        ["upgrades"] = static seed => new RolloutRun(seed).Run(),
        ["users"] = static seed => new UsersRun(seed).Run(),
        ["watches"] = static seed => new WatchRun(seed).Run(),
    };

    public static int Main(string[] arguments)
    {
        int seconds = int.Parse(Argument(arguments, 0, "60"), CultureInfo.InvariantCulture);
        string kind = Argument(arguments, 1, "all");
        string seed = Argument(arguments, 2, "");
        int workers = int.Parse(Argument(arguments, 3, $"{Environment.ProcessorCount}"), CultureInfo.InvariantCulture);
        if (kind == "canaries")
        {
            return CanaryReport.Run();
        }

        List<string> kinds = [.. Kinds.Keys.Where(each => kind == "all" || kind == each)];
        if (kinds.Count == 0)
        {
            Console.Error.WriteLine($"no kind {kind}; there are: {string.Join(' ', Kinds.Keys)} canaries");
            return 2;
        }

        return kinds.Max(each => seed.Length > 0
            ? Replay(each, ulong.Parse(seed, CultureInfo.InvariantCulture))
            : RunSeeds(each, TimeSpan.FromSeconds((double)seconds / kinds.Count), workers));
    }

    private static string Argument(string[] arguments, int index, string otherwise) =>
        index < arguments.Length && arguments[index].Length > 0 ? arguments[index] : otherwise;

    private static int Replay(string kind, ulong seed)
    {
        SeedReport report = Kinds[kind](seed);
        Console.WriteLine(report.Violation is null ? $"{kind}: {report}" : $"{report.Journal}\n{kind}: {report}");
        return report.Violation is null ? 0 : 1;
    }

    private static int RunSeeds(string kind, TimeSpan duration, int workers)
    {
        var ledger = new SeedLedger(StateFolder, kind);
        var summary = new SimulationSummary(kind, ledger, duration);
        // Worlds share nothing, so each worker has its own thread.
        List<Thread> threads = [.. Enumerable.Range(0, workers).Select(_ => new Thread(() =>
        {
            while (!summary.IsOver)
            {
                summary.Add(RunSeed(kind, ledger.Take()));
            }
        }))];
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        Console.WriteLine(summary);
        return summary.Failed.Count == 0 ? 0 : 1;
    }

    private static SeedReport RunSeed(string kind, ulong seed)
    {
        SeedReport report = Kinds[kind](seed);
        return report.Violation is null && seed % TwiceEvery == 0 ? Compare(report, Kinds[kind](seed)) : report;
    }

    private static SeedReport Compare(SeedReport first, SeedReport second) => first.TraceHash == second.TraceHash
        ? first
        : first with { Violation = $"run twice it did not do the same: {first.TraceHash:x} and {second.TraceHash:x}" };
}
