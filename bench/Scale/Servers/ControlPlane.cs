using System.Net;
using Keelson.Bench.Load.Servers;

namespace Keelson.Bench.Scale.Servers;

/// <summary>The processes of a whole control plane on loopback.</summary>
/// <param name="etcd">Null if the API server has its own store.</param>
/// <param name="masters">The processes that serve the API.</param>
/// <param name="components">Started once the API is ready.</param>
internal sealed class ControlPlane(
    ServerProcess? etcd, ServerProcess[] masters, ServerProcess[] components, ClusterPki pki) : IDisposable
{
    public const string Administrator = "CN=bench, O=system:masters";

    /// <summary>A /24 for each of <see cref="NodesMax"/> nodes.</summary>
    public const string PodRange = "10.128.0.0/9";

    public const int NodesMax = 1 << 15;

    private static readonly TimeSpan ProbePeriod = TimeSpan.FromMilliseconds(100);

    private readonly ServerProcess[] _all =
        etcd is null ? [.. masters, .. components] : [etcd, .. masters, .. components];

    private readonly Lock _lock = new();
    private readonly List<ServerProcess> _started = [];
    private double _cpuSecondsOfKilled;

    public IReadOnlyList<IPEndPoint> Addresses { get; } = [.. masters.Select(static master => master.Client)];

    /// <summary>Null if there is only one master.</summary>
    public Func<ServerProcess>? FindLeader { get; init; }

    public ClusterPki Pki => pki;

    public IEnumerable<int> ProcessIds => _started.Select(static process => process.Id);

    /// <summary>Starts the processes that do not run yet.</summary>
    public async Task StartAsync(CancellationToken stop)
    {
        if (etcd is not null)
        {
            // Older versions have no /readyz.
            await StartAsync(etcd, new Uri($"http://{etcd.Client}/health"), stop);
        }

        foreach (ServerProcess master in masters)
        {
            await StartAsync(master, new Uri($"https://{master.Client}/readyz"), stop);
        }

        Array.ForEach(components, Launch);
    }

    /// <summary>
    /// Kills the leader of several masters for good, or else kills all processes and starts them again.
    /// </summary>
    public Task InterruptAsync(CancellationToken stop)
    {
        ServerProcess[] victims = FindLeader is null ? _all : [FindLeader()];
        lock (_lock)
        {
            _cpuSecondsOfKilled += victims.Sum(static process => process.Sample().CpuSeconds);
            _started.RemoveAll(victims.Contains);
            Array.ForEach(victims, static process => process.Kill());
        }

        return FindLeader is null ? StartAsync(stop) : Task.CompletedTask;
    }

    /// <summary>CPU time since the first start, and resident memory.</summary>
    /// <exception cref="IOException">A process has exited.</exception>
    public (double CpuSeconds, long Bytes) Sample()
    {
        lock (_lock)
        {
            RequireRunning();
            ProcessSample[] samples = [.. _started.Select(static process => process.Sample())];
            return (
                _cpuSecondsOfKilled + samples.Sum(static sample => sample.CpuSeconds),
                samples.Sum(static sample => sample.ResidentBytes));
        }
    }

    public void Dispose()
    {
        Array.ForEach(_all, static process => process.Dispose());
        pki.Dispose();
    }

    private void RequireRunning()
    {
        if (_started.Find(static process => !process.IsRunning) is { } exited)
        {
            throw new IOException($"{exited.Name} has exited:\n{exited.LastLines()}");
        }
    }

    private void Launch(ServerProcess process)
    {
        lock (_lock)
        {
            if (!process.IsRunning)
            {
                process.Launch();
            }

            _started.Add(process);
        }
    }

    private async Task StartAsync(ServerProcess server, Uri health, CancellationToken stop)
    {
        using HttpClient probe =
            new(new SocketsHttpHandler { UseProxy = false, SslOptions = pki.TlsFor(pki.Issue(Administrator)) });
        Launch(server);
        while (true)
        {
            try
            {
                await probe.GetStringAsync(health, stop);
                return;
            }
            catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
            {
                RequireRunning();
                await Task.Delay(ProbePeriod, stop);
            }
        }
    }
}
