using Keelson.Chaos.Clients;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos;

/// <summary>Runs clients and faults against a cluster of real processes, then checks the history.</summary>
internal sealed class ChaosRun(ChaosOptions options, Action<string> report)
{
    private readonly RunClock _clock = new(report);

    /// <summary>Describes a violated guarantee; null if there is none.</summary>
    public async Task<string?> RunAsync(CancellationToken stopping)
    {
        using Cluster cluster = await Cluster.StartAsync(options);
        bool canCut = cluster.Network.CanCut;
        _clock.Log($"{options.Members} members serve{(canCut ? "" : "; nothing is cut without root")}");
        using var workload = new StoreWorkload(options, cluster.Members);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task running = workload.RunAsync(cluster.WaitUntilReadyAsync, ended.Token);
        Task time = Task.Delay(options.Duration, stopping);
        await new FaultRunner([.. cluster.Members.Select(static member => member.Process)], cluster.Network, _clock)
            .RunAsync(FaultPlan.Make(options, canCut), stopping);
        await time.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ended.CancelAsync();
        await running;
        _clock.Log($"{workload}: checking");
        return workload.Check();
    }
}
