using Keelson.Chaos.Clients;
using Keelson.Chaos.Disks;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos;

/// <summary>Runs clients and faults against a cluster of real processes, then checks the history.</summary>
internal sealed class ChaosRun(ChaosOptions options, Action<string> report)
{
    private static readonly TimeSpan FaultsPerRound = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(1);

    private readonly RunClock _clock = new(report);

    /// <summary>Describes a violated guarantee; null if there is none.</summary>
    public async Task<string?> RunAsync(CancellationToken stopping)
    {
        ChaosOptions possible = RandomDiskFaults.Prepare(options, _clock);
        using Cluster cluster = await Cluster.StartAsync(possible);
        _clock.Log($"{options.Members} members serve{(cluster.Network.CanCut ? "" : "; nothing is cut without root")}");
        using var workload = new StoreWorkload(options, cluster.Members);
        using var ended = new CancellationTokenSource();
        Task running = workload.RunAsync(cluster.WaitUntilReadyAsync, ended.Token);
        var disks = new RandomDiskFaults(possible, cluster, workload.Recorder, _clock);
        string? failure = await RunRoundsAsync(cluster, disks, stopping);
        await ended.CancelAsync();
        if (failure is not null)
        {
            return failure;
        }

        await running;
        disks.LogSummary();
        _clock.Log($"{workload}: checking");
        return workload.Check();
    }

    /// <summary>A round has faults of processes and links, and then those of disks.</summary>
    private async Task<string?> RunRoundsAsync(Cluster cluster, RandomDiskFaults disks, CancellationToken stopping)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        over.CancelAfter(options.Duration);
        var runner = new FaultRunner([.. cluster.Members.Select(static each => each.Process)], cluster.Network, _clock);
        string? failure = null;
        var seeds = new Random(options.Seed);
        for (int seed = options.Seed; failure is null && !over.IsCancellationRequested; seed = seeds.Next())
        {
            ChaosOptions round = options with { Seed = seed, Duration = FaultsPerRound };
            await runner.RunAsync(FaultPlan.Make(round, cluster.Network.CanCut), over.Token);
            await Task.Delay(Rest, over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            failure = await disks.RunRoundAsync(over.Token, stopping);
        }

        return failure;
    }
}
