using System.Diagnostics;
using System.Net;
using Keelson.ApiServer;
using Keelson.ApiServer.Certificates;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Client.Connections;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Scheduler;
using Keelson.Store.Host;
using Keelson.StoreServer;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Bench.Scheduler;

/// <summary>Store, API server and scheduler in this process, and nodes that exist as objects only.</summary>
internal sealed class BenchCluster : IAsyncDisposable
{
    private const int ParallelWrites = 64;
    private const int Zones = 3;

    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-bench-").FullName;
    private readonly CancellationTokenSource _stop = new();
    private readonly BoundPods _bound = new();
    private StoreNode _store = null!;
    private CertificateFiles _certificates = null!;
    private ApiServerNode _server = null!;
    private ApiClient _client = null!;
    private SharedInformers _informers = null!;
    private Task _scheduling = Task.CompletedTask;
    private int _pods;

    private BenchCluster()
    {
    }

    public static async Task<BenchCluster> StartAsync()
    {
        var cluster = new BenchCluster();
        await cluster.StartServersAsync();
        cluster._client = cluster.Connect("admin", "system:masters");
        cluster._informers = new SharedInformers(cluster._client, TimeProvider.System, NullLogger.Instance);
        cluster._informers.For<Pod>().AddHandler(cluster._bound);
        return cluster;
    }

    /// <summary>Adds the nodes and only then starts the scheduler, as upstream does.</summary>
    public async Task AddNodesAsync(int count)
    {
        await Parallel.ForAsync(0, count, Writers(), async (number, stop) => await _client.CreateAsync(
            NodeOf(number), stop));
        var scheduler = new PodScheduler(new SchedulerOptions
        {
            Client = Connect("system:kube-scheduler"),
            Informers = _informers,
            Random = new SystemRandom(),
        });
        _scheduling = scheduler.RunAsync(_stop.Token);
    }

    /// <summary>Creates pods and waits until all have a node.</summary>
    public async Task<Speed> ScheduleAsync(int count, Func<int, Pod> podOf)
    {
        int first = _pods;
        _pods += count;
        TimeSpan processor = Process.GetCurrentProcess().TotalProcessorTime;
        long start = Stopwatch.GetTimestamp();
        await Parallel.ForAsync(
            first, _pods, Writers(), async (number, stop) => await _client.CreateAsync(podOf(number), stop));
        await _bound.WaitAsync(_pods);
        TimeSpan used = Process.GetCurrentProcess().TotalProcessorTime - processor;
        return new Speed(count / Stopwatch.GetElapsedTime(start).TotalSeconds, used.TotalMicroseconds / count);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _scheduling;
        await _informers.DisposeAsync();
        await _server.DisposeAsync();
        await _store.DisposeAsync();
        _certificates.Dispose();
        _stop.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private static ParallelOptions Writers() => new() { MaxDegreeOfParallelism = ParallelWrites };

    private static Node NodeOf(int number)
    {
        var node = new Node();
        node.Metadata.Name = $"node-{number}";
        node.Metadata.Labels = new Dictionary<string, string>
        {
            ["kubernetes.io/hostname"] = node.Metadata.Name,
            [SchedulingCase.Zone] = $"zone-{number % Zones}",
        };
        node.Status.Capacity = new Dictionary<string, Quantity>
        {
            ["cpu"] = Quantity.Of(4),
            ["memory"] = Quantity.Parse("32Gi"),
            ["pods"] = Quantity.Of(110),
        };
        node.Status.Allocatable = node.Status.Capacity;
        return node;
    }

    private async Task StartServersAsync()
    {
        var socket = EndpointUrl.Unix(Path.Combine(_directory, "store.sock"));
        _store = (await StoreNode.StartAsync(
            new StoreServerOptions
            {
                DataDirectory = Path.Combine(_directory, "store"),
                ListenClientUrls = [socket],
                AdvertiseClientUrls = [socket],
            },
            NullLogger.Instance))!;
        _certificates = new CertificateFiles(_directory, TimeProvider.System);
        _server = await ApiServerNode.StartAsync(
            new ApiServerOptions
            {
                Listen = new IPEndPoint(IPAddress.Loopback, 0),
                Certificates = _certificates,
                DataDirectory = _directory,
            },
            _store.KeyValues!,
            NullLogger.Instance);
    }

    private ApiClient Connect(string user, params string[] groups) => new(new HttpConnection(
        new HttpMessageInvoker(_server.CreateHandler(user, groups)), new Uri(_server.Address), $"bench/{user}"));
}
