using Keelson.Simulation.Cluster;
using Keelson.Simulation.ControlPlane;
using Keelson.Simulation.Histories;
using Keelson.Simulation.Indexes;
using Keelson.Simulation.OneNode;
using Keelson.Simulation.Watches;

namespace Keelson.Simulation;

/// <summary>
/// Measures how many seeds are needed to find each planted fault, as median of several attempts: <c>make simulate
/// KIND=canaries</c>.
/// </summary>
internal static class CanaryReport
{
    private const int Attempts = 7;
    private const int SeedsMax = 500;

    /// <summary>Prints a line for each fault; returns 1 if one was not found.</summary>
    public static int Run()
    {
        bool areFound = true;
        foreach (Canary canary in Enum.GetValues<Canary>().Except([Canary.None]))
        {
            areFound &= Report($"{canary}", seed => new OneNodeRun(seed, canary).Run().Violation);
        }

        foreach (ClusterCanary canary in Enum.GetValues<ClusterCanary>().Except([ClusterCanary.None]))
        {
            areFound &= Report($"{canary} (cluster)", seed => BadDiskScenarios.Plant(seed, canary));
        }

        foreach (HistoryCanary canary in Enum.GetValues<HistoryCanary>().Except([HistoryCanary.None]))
        {
            areFound &= Report($"{canary} (histories)", seed => HistoryRun.Plant(seed, canary).Run().Violation);
        }

        foreach (ControllerFault fault in Enum.GetValues<ControllerFault>().Except([ControllerFault.None]))
        {
            areFound &= Report(
                $"{fault} (control plane)", seed => new ControlPlaneRun(seed) { Fault = fault }.Run().Violation);
        }

        foreach (WatchFault fault in Enum.GetValues<WatchFault>().Except([WatchFault.None]))
        {
            areFound &= Report($"{fault} (watches)", seed => new WatchRun(seed, fault).Run().Violation);
        }

        foreach (IndexFault fault in Enum.GetValues<IndexFault>().Except([IndexFault.None]))
        {
            areFound &= Report($"{fault} (indexes)", seed => new IndexRun(seed, fault).Run().Violation);
        }

        return areFound ? 0 : 1;
    }

    private static bool Report(string name, Func<ulong, string?> run)
    {
        int[] needed = new int[Attempts];
        string error = "";
        for (int attempt = 0; attempt < Attempts; attempt++)
        {
            string? found = null;
            while (found is null && needed[attempt] < SeedsMax)
            {
                found = run((ulong)((attempt * SeedsMax) + ++needed[attempt]));
            }

            error = found?.Split('\n')[0] ?? error;
        }

        Array.Sort(needed);
        int median = needed[Attempts / 2];
        Console.WriteLine($"{name}: {median} seeds ({needed[0]} to {needed[^1]}): {error}");
        return median < SeedsMax;
    }
}
