using System.Diagnostics;
using Keelson.Bench.Load.Servers;
using Keelson.Caching;
using Keelson.Cluster;
using Keelson.Processes;
using Keelson.SignalR;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Keelson.Bench.ScaleOut;

/// <summary>
/// Three instances of a program in this process, each with one client, and their server if they have one.
/// </summary>
internal sealed class Deployment : IAsyncDisposable
{
    public const int Instances = 3;

    private const string Root = ".state/bench";

    private readonly IHost[] _hosts;
    private readonly int? _server;
    private readonly Action _cleanUp;

    private Deployment(IHost[] hosts, int? server, Action cleanUp)
    {
        (_hosts, _server, _cleanUp) = (hosts, server, cleanUp);
        Hubs = [.. hosts.Select(static host => host.Services.GetRequiredService<HubLifetimeManager<Hub>>())];
        Caches = [.. hosts.Select(static host => host.Services.GetRequiredService<HybridCache>())];
        Clients = [.. hosts.Select(static (_, index) => new CountingConnection($"client-{index}"))];
    }

    public HubLifetimeManager<Hub>[] Hubs { get; }

    public HybridCache[] Caches { get; }

    public CountingConnection[] Clients { get; }

    public double CpuSeconds =>
        Environment.CpuUsage.TotalTime.TotalSeconds + (_server is { } id ? ProcessSample.Take(id).CpuSeconds : 0);

    public static Task<Deployment> OnReplicasAsync()
    {
        string folder = Path.GetFullPath($"{Root}/replicas-{Guid.NewGuid():N}");
        string address = $"http://127.0.0.1{{n}}:{LoopbackPort.FindFree()}";
        return StartAsync(
            (services, ordinal) => AddKeelson(
                services, $"Directory={folder}/{ordinal};Replicas={Instances};Ordinal={ordinal};Address={address}"),
            server: null,
            () => Directory.Delete(folder, recursive: true));
    }

    public static Task<Deployment> OnServerAsync(string program)
    {
        var server = ServerProcess.StartFresh(new ServerKind("keelson", Path.GetFullPath(program), ["store"]), Root);
        return StartAsync(
            (services, _) => AddKeelson(services, $"Endpoints=http://{server.Client}"), server.Id, server.Dispose);
    }

    /// <summary>One server that keeps nothing on disk, which is Redis at its fastest.</summary>
    public static async Task<Deployment> OnRedisAsync(string program)
    {
        int port = LoopbackPort.FindFree();
        var server = new ChildProcess(
            new ProcessStartInfo(program, ["--bind", "127.0.0.1", "--port", $"{port}", "--save", ""]));
        AppDomain.CurrentDomain.ProcessExit += Stop;
        await server.WaitForLineAsync("Ready to accept connections");
        return await StartAsync(AddRedis, server.Id, () => Stop(null, EventArgs.Empty));

        void AddRedis(IServiceCollection services, int ordinal)
        {
            services.AddSignalR().AddStackExchangeRedis($"127.0.0.1:{port}");
            services.AddStackExchangeRedisCache(options => options.Configuration = $"127.0.0.1:{port}");
            services.AddHybridCache();
        }

        void Stop(object? sender, EventArgs arguments)
        {
            AppDomain.CurrentDomain.ProcessExit -= Stop;
            server.Dispose();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(static host => host.StopAsync()));
        foreach (IHost host in _hosts)
        {
            host.Dispose();
        }

        _cleanUp();
    }

    private static void AddKeelson(IServiceCollection services, string connection)
    {
        services.AddKeelson(connection).AddKeelsonHybridCache();
        services.AddSignalR().AddKeelsonBackplane();
    }

    private static async Task<Deployment> StartAsync(Action<IServiceCollection, int> add, int? server, Action cleanUp)
    {
        IHost[] hosts = await Task.WhenAll(Enumerable.Range(0, Instances).Select(async ordinal =>
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
            add(builder.Services, ordinal);
            IHost host = builder.Build();
            await host.StartAsync();
            return host;
        }));
        var deployment = new Deployment(hosts, server, cleanUp);
        await Task.WhenAll(
            deployment.Hubs.Zip(deployment.Clients, static (hub, client) => hub.OnConnectedAsync(client)));
        return deployment;
    }
}
