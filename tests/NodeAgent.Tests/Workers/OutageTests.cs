using System.Net;
using Keelson.Client;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Simulated;
using Keelson.NodeAgent.Tests.Volumes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: a node keeps its pods running while it cannot reach an API server.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
public sealed class OutageTests
{
    private const string Name = "atoll";

    private readonly string _folder = Directory.CreateTempSubdirectory("keelson-outage-").FullName;
    private readonly SimulatedRuntime _runtime = new(Name, IPNetwork.Parse("10.9.0.0/24"), TimeProvider.System);
    private volatile bool _isAway;
    private int _reads;

    [TearDown]
    public void DeleteFolder() => MountPoints.RemoveTree(_folder);

    [TestCase("'volumeMounts':[{'name':'v','mountPath':'/v'}]}],'volumes':[{'name':'v','configMap':{'name':'chart'}}]")]
    [TestCase("'envFrom':[{'configMapRef':{'name':'chart'}}]}]")]
    [TestCase("'args':[]}],'imagePullSecrets':[{'name':'chart'}]")]
    public async Task Container_ThatEnds_IsStartedAgain_AlsoByALaterAgent(string spec)
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        await cluster.Client.CreateAsync(new ConfigMap { Metadata = { Name = "chart", Namespace = "default" } });
        Pod pod = await cluster.RunAsync(
            Name, "raft", $"'automountServiceAccountToken':false,'containers':[{{'name':'main','image':'x',{spec}");
        await using (await StartAgentAsync(cluster))
        {
            await cluster.UntilAsync("raft", static pod => pod?.Status.Phase == "Running");
        }

        _reads = 0;
        await using NodeAgentHost agent = await StartAgentAsync(cluster);
        // More than once: a restart must not get the values of long ago.
        await TestClaims.UntilAsync(() => _reads > 1);
        _isAway = true;
        // A refresh fails first.
        int before = _reads;
        await TestClaims.UntilAsync(() => _reads > before);
        async Task<RuntimeContainer> LatestAsync() =>
            (await RuntimePod.ReadAsync(_runtime, pod.Metadata.Uid, default)).Latest("main")!;

        await _runtime.StopContainerAsync((await LatestAsync()).Id, TimeSpan.Zero, default);
        await TestClaims.UntilAsync(async () => await LatestAsync() is { IsRunning: true, Attempt: 1 });
    }

    private Task InterceptAsync(ApiRequest request)
    {
        bool isAway = _isAway;
        Interlocked.Add(ref _reads, request.Name == "chart" ? 1 : 0);
        return isAway ? throw new HttpRequestException("connection refused") : Task.CompletedTask;
    }

    private Task<NodeAgentHost> StartAgentAsync(TestCluster cluster) => NodeAgentHost.StartAsync(new NodeAgentOptions
    {
        NodeName = Name,
        Client = new ApiClient(
            new InterceptedConnection(cluster.ClientOf(Name).Connection, InterceptAsync) { RefusesWatches = true }),
        Pods = cluster.Pods,
        Runtime = _runtime,
        Prober = _runtime,
        Node = MachineDescription.Read(["127.0.0.1"]),
        Settings = new NodeSettings { DataDirectory = _folder, VolumeRefreshPeriod = TimeSpan.FromMilliseconds(100) },
        Logger = NullLogger.Instance,
    });
}
