using System.Net;
using System.Security.Cryptography.X509Certificates;
using Keelson.Client.Caches;
using Keelson.Controllers.Balancers;
using Keelson.Controllers.Cloud;
using Keelson.Controllers.Tests.Jobs;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Controllers.Tests.World;

/// <summary>A real API server with controllers, each of which may only do what its own role allows.</summary>
internal sealed class TestCluster : IAsyncDisposable
{
    public const string RootCertificates = "root certificates";
    public const string BalancerAddress = "192.0.2.1";

    public static readonly TimeSpan AutoscalerInterval = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    private readonly TestServer _server;
    private readonly SharedInformers _informers;
    private readonly ControllerHost _manager;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    private TestCluster(TestServer server, TimeProvider time, ICloudProvider? cloud, Interference interference)
    {
        _server = server;
        Client = server.Connect();
        _informers = new SharedInformers(interference.Around(Client), TimeProvider.System, NullLogger.Instance);
        X509Certificate2 clients = server.Certificates.Clients.Certificate;
        _manager = new ControllerHost(new ControllerHostOptions
        {
            ClientOf = name => interference.Around(server.Connect(
                $"system:serviceaccount:kube-system:{name}", "system:serviceaccounts", "system:authenticated")),
            Informers = _informers,
            RootCertificates = RootCertificates,
            ClusterCidr = IPNetwork.Parse("10.244.0.0/16"),
            BalancerPool = BalancerAddresses.Parse(BalancerAddress),
            Cloud = cloud,
            Signers = new() { ApiServerClients = clients, NodeClients = clients },
            TokenKey = server.Certificates.LoadTokenKey(),
            Autoscalers = new() { Interval = AutoscalerInterval },
            Time = time,
        });
        _running = _manager.RunAsync(_stop.Token);
    }

    /// <summary>An administrator's.</summary>
    public ApiClient Client { get; }

    /// <summary>Where clients with credentials of their own connect.</summary>
    public TestServer Server => _server;

    public static async Task<TestCluster> StartAsync(
        TimeProvider? time = null, ICloudProvider? cloud = null, Interference? interference = null) =>
        new(await TestServer.StartAsync(), time ?? TimeProvider.System, cloud, interference ?? new());

    /// <summary>Asks again until the condition holds.</summary>
    /// <param name="expected">For the message if it never is.</param>
    public static async Task UntilAsync(string expected, Func<Task<bool>> isSo)
    {
        long start = TimeProvider.System.GetTimestamp();
        while (!await isSo())
        {
            TimeSpan waited = TimeProvider.System.GetElapsedTime(start);
            Assert.That(waited, Is.LessThan(WaitTimeout), $"never happened: {expected}");
            await Task.Delay(10);
        }
    }

    /// <summary>Creates an object by a sample, and its namespace if necessary.</summary>
    public async Task<T> CreateAsync<T>(T sample, string space)
        where T : KubernetesObject
    {
        if (await Client.FindAsync<Namespace>("", space) is null)
        {
            await Client.CreateAsync(new Namespace { Metadata = new ObjectMeta { Name = space } });
        }

        var copy = (T)sample.Clone();
        copy.Metadata = new ObjectMeta
        {
            Name = sample.Metadata.Name,
            Namespace = space,
            Labels = sample.Metadata.Labels,
        };
        return await Client.CreateAsync(copy);
    }

    /// <summary>Reports all pods as ready, as their nodes would.</summary>
    public Task<IReadOnlyList<Pod>> RunPodsAsync(string space) =>
        ReportAsync(space, static pod => Samples.BecomeReady(pod, DateTimeOffset.UtcNow));

    /// <summary>Reports the end of all pods.</summary>
    public Task<IReadOnlyList<Pod>> EndPodsAsync(string space, string phase = "Succeeded") =>
        ReportAsync(space, pod => JobSamples.End(pod, phase, DateTimeOffset.UtcNow));

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        await _manager.DisposeAsync();
        await _informers.DisposeAsync();
        await _server.DisposeAsync();
        _stop.Dispose();
    }

    private async Task<IReadOnlyList<Pod>> ReportAsync(string space, Func<Pod, Pod> change)
    {
        IReadOnlyList<Pod> pods = (await Client.ListAsync<Pod>(space)).Items;
        foreach (Pod pod in pods.Where(static pod => pod.Status.Phase == "Pending"))
        {
            try
            {
                await Client.UpdateStatusAsync(change(pod));
            }
            catch (ApiException exception) when (exception.IsNotFound || exception.IsConflict)
            {
                // Somebody else was faster.
            }
        }

        return pods;
    }
}
