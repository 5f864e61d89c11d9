using Keelson.Bench.Api.Clients;
using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Servers;

namespace Keelson.Bench.Api.Servers;

/// <summary>A running API server with pods in it, and the connections of one user.</summary>
internal sealed class PodServer : IDisposable
{
    private const int ConnectionsMax = 50;

    /// <summary>The JIT compiles hot code again up to three times.</summary>
    private const int WarmUps = 5;

    /// <summary>Expensive requests are warm in fewer rounds.</summary>
    private const double WarmUpCpuSecondsMax = 5;

    /// <summary>A server that uses less of a core than this is idle.</summary>
    private const double IdleCpuRatio = 0.05;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(300);

    private readonly ServerProcess _process;
    private readonly ServerProcess? _store;

    private PodServer(ServerProcess process, ServerProcess? store, int pods)
    {
        _process = process;
        _store = store;
        Pods = pods;
        Access = new ServerAccess(process);
        Connections = [.. Enumerable.Range(0, ConnectionsMax).Select(_ => Access.Connect())];
    }

    public int Pods { get; }

    public ServerAccess Access { get; }

    public IReadOnlyList<ApiConnection> Connections { get; }

    /// <summary>Cost of creating the last pods; the first ones warmed up the server.</summary>
    public LoadCost FillCost { get; private set; }

    /// <summary>Starts on an empty directory, and fills it.</summary>
    /// <param name="start">Starts the API server over this etcd, if there is one.</param>
    /// <param name="etcd">The etcd executable; null for the in-process store.</param>
    /// <param name="root">Where data directories are made.</param>
    public static async Task<PodServer> StartAsync(
        Func<ServerProcess?, ServerProcess> start, string? etcd, string root, int pods)
    {
        ServerProcess? store = etcd is null ? null : ServerProcess.StartFresh(ServerKind.Etcd(etcd), root);
        ServerProcess? process = null;
        try
        {
            process = start(store);
            PodServer server = new(process, store, pods);
            using (ApiConnection administrator = server.Access.ConnectAdministrator())
            {
                await Policy.WriteAsync(administrator);
            }

            await server.FillAsync();
            return server;
        }
        catch (Exception)
        {
            process?.Dispose();
            store?.Dispose();
            throw;
        }
    }

    /// <summary>Starts on an empty directory.</summary>
    public static ServerProcess StartEmpty(
        string program, string root, ServerProcess? store = null, params string[] flags) =>
        ServerProcess.StartFresh(() =>
        {
            ApiServerPlan plan = new(store?.Client);
            ServerProcess process = new(new ServerKind("keelson", program, [plan.Command, .. flags]), root, plan);
            ApiServerPlan.WriteTokens(process.Folder);
            return process;
        });

    /// <summary>All processes, the store's included.</summary>
    public ProcessSample Sample() =>
        _store is null ? _process.Sample() : ProcessSample.Sum([_process.Sample(), _store.Sample()]);

    /// <summary>Starts all processes again with the same pods, without what their creation left in memory.</summary>
    /// <param name="launch">Starts the API server, and waits until it is ready.</param>
    public async Task RestartAsync(Action<ServerProcess> launch)
    {
        _process.Stop();
        _store?.Stop();
        _store?.Start();
        launch(_process);
        await SettleAsync();
    }

    /// <summary>Waits until background work of earlier requests is done.</summary>
    public async Task<ProcessSample> SettleAsync()
    {
        ProcessSample last = Sample();
        while (true)
        {
            await Task.Delay(Interval);
            ProcessSample now = Sample();
            if (now.CpuSeconds - last.CpuSeconds <= Interval.TotalSeconds * IdleCpuRatio)
            {
                return now;
            }

            last = now;
        }
    }

    /// <summary>Measures requests after warming up with the same ones.</summary>
    /// <param name="work">Sends them; called several times.</param>
    public async Task<LoadCost> MeasureWarmAsync(Func<Task<Histogram>> work)
    {
        double limit = Sample().CpuSeconds + WarmUpCpuSecondsMax;
        for (int round = 0; round < WarmUps && Sample().CpuSeconds < limit; round++)
        {
            await work();
            await SettleAsync();
        }

        return await MeasureAsync(work);
    }

    /// <summary>Measures the cost of requests over all processes.</summary>
    public async Task<LoadCost> MeasureAsync(Func<Task<Histogram>> work)
    {
        ProcessSample before = Sample();
        Histogram latencies = await work();
        return new LoadCost(Sample().CpuSeconds - before.CpuSeconds, latencies);
    }

    public void Dispose()
    {
        foreach (ApiConnection connection in Connections)
        {
            connection.Dispose();
        }

        Access.Dispose();
        _process.Dispose();
        _store?.Dispose();
    }

    private async Task FillAsync()
    {
        int measured = Pods / (WarmUps + 1);
        RequestLoad load = new(Connections) { InFlight = ConnectionsMax };
        await load.RunAsync(0, Pods - measured, CreateAsync);
        await SettleAsync();
        FillCost = await MeasureAsync(() => load.RunAsync(Pods - measured, measured, CreateAsync));

        static Task CreateAsync(ApiConnection connection, long number) =>
            connection.SendAsync(Servers.Pods.Create(number));
    }
}
