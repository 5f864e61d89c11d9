using System.Net;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Scale.Clients;

namespace Keelson.Bench.Scale.Servers;

/// <summary>The processes of a whole control plane on loopback.</summary>
/// <param name="etcd">Null if the API server has its own store.</param>
/// <param name="components">Started once the API server is ready.</param>
internal sealed class ControlPlane(ServerProcess? etcd, ServerProcess api, ServerProcess[] components, ClusterPki pki)
    : IDisposable
{
    public const string Administrator = "CN=bench, O=system:masters";

    /// <summary>A /24 for each of <see cref="NodesMax"/> nodes.</summary>
    public const string PodRange = "10.128.0.0/9";

    public const int NodesMax = 1 << 15;

    private static readonly TimeSpan ProbePeriod = TimeSpan.FromMilliseconds(100);

    private readonly ServerProcess[] _all = etcd is null ? [api, .. components] : [etcd, api, .. components];
    private readonly Lock _lock = new();
    private readonly List<ServerProcess> _started = [];
    private double _cpuSecondsOfKilled;

    public IPEndPoint Address => api.Client;

    public ClusterPki Pki => pki;

    public IEnumerable<int> ProcessIds => _all.Select(static process => process.Id);

    /// <param name="program">The executable, or keelson.dll.</param>
    public static ControlPlane OfKeelson(string program, string root)
    {
        ServerKind kind = program.EndsWith(".dll", StringComparison.Ordinal)
            ? new("keelson", "dotnet", [program, "up"])
            : new("keelson", program, ["up"]);
        ServerProcess server = ServerProcess.StartFresh(() =>
        {
            IPEndPoint address = MemberPlan.FreePorts(1)[0];
            string[] flags =
            [
                "--data-dir=data", $"--api-port={address.Port}", "--simulated-nodes=0", $"--cluster-cidr={PodRange}",
                $"--quota-backend-bytes={8L << 30}",
            ];
            return new ServerProcess(kind, root, new FlagPlan(address, flags) { ReadyLine = "ready" });
        });
        return new ControlPlane(null, server, [], new ClusterPki($"{server.Folder}/data/pki"));
    }

    /// <summary>Starts the processes that do not run yet.</summary>
    public async Task StartAsync(CancellationToken stop)
    {
        if (etcd is not null)
        {
            // Older versions have no /readyz.
            using HttpClient plain = new(new SocketsHttpHandler { UseProxy = false });
            await StartAsync(etcd, () => plain.GetStringAsync(new Uri($"http://{etcd.Client}/health"), stop), stop);
        }

        using ApiSession probe = new(Address, pki.TlsFor(Administrator), new Traffic());
        await StartAsync(api, async () => (await probe.OpenAsync("/readyz", stop)).Dispose(), stop);
        Array.ForEach(components, Launch);
    }

    public void Kill()
    {
        lock (_lock)
        {
            _cpuSecondsOfKilled = Sample().CpuSeconds;
            _started.Clear();
            Array.ForEach(_all, static process => process.Kill());
        }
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

    private async Task StartAsync(ServerProcess server, Func<Task> probe, CancellationToken stop)
    {
        Launch(server);
        while (true)
        {
            try
            {
                await probe();
                return;
            }
            catch (Exception error) when (ApiSession.IsTransient(error))
            {
                RequireRunning();
                await Task.Delay(ProbePeriod, stop);
            }
        }
    }
}
