using System.Net;
using Keelson.Client;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Simulated;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Volumes;

/// <summary>
/// A node that makes real files and mounts, with the rights of a node at a real API server, and without containers.
/// </summary>
internal sealed class VolumeNode(TestCluster cluster) : IAsyncDisposable
{
    public const string Name = "wharf";

    private readonly SimulatedRuntime _runtime = new(Name, IPNetwork.Parse("10.9.0.0/24"), TimeProvider.System);
    private NodeAgentHost? _host;

    public TestCluster Cluster => cluster;

    public string Folder { get; } = Directory.CreateTempSubdirectory("keelson-volumes-").FullName;

    /// <summary>For the next agent.</summary>
    public TimeSpan DriverTimeout { get; set; } = TimeSpan.FromMinutes(2);

    public TimeSpan DriverAbsenceMax { get; set; } = TimeSpan.FromMinutes(2);

    /// <summary>For the next agent.</summary>
    public string DataName { get; set; } = "node";

    /// <summary>For the next agent.</summary>
    public ApiClient? Client { get; set; }

    /// <summary>For the next agent.</summary>
    public bool KeepsForeignPods { get; set; }

    public string Data => Path.Combine(Folder, DataName);

    public SimulatedRuntime Runtime => _runtime;

    /// <summary>Skips the tests that call it where they could not mount.</summary>
    public static async Task<VolumeNode> StartAsync()
    {
        if (!Environment.IsPrivilegedProcess)
        {
            Assert.Ignore("mounts need root");
        }

        var node = new VolumeNode(await TestCluster.StartAsync());
        await node.StartAgentAsync();
        return node;
    }

    public static bool IsMounted(string path) => MountPoints.IsListed(path);

    public async Task StartAgentAsync() => _host = await NodeAgentHost.StartAsync(new NodeAgentOptions
    {
        NodeName = Name,
        Client = Client ?? cluster.ClientOf(Name),
        Pods = cluster.Pods,
        Runtime = _runtime,
        Prober = _runtime,
        Node = MachineDescription.Read(["127.0.0.1"]),
        Settings = new NodeSettings
        {
            DataDirectory = Data,
            VolumeRefreshPeriod = TimeSpan.FromMilliseconds(100),
            KeepsForeignPods = KeepsForeignPods,
            DriverTimeout = DriverTimeout,
            DriverAbsenceMax = DriverAbsenceMax,
        },
        Logger = NullLogger.Instance,
    });

    public Task EndPodsAsync() => _host!.EndPodsAsync();

    public Task ShutDownAsync() => _host!.ShutDownAsync(TimeSpan.FromMinutes(1), comesBack: true);

    public async Task StopAgentAsync()
    {
        if (_host is not null)
        {
            await _host.DisposeAsync();
        }

        _host = null;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAgentAsync();
        await cluster.DisposeAsync();
        MountPoints.RemoveTree(Folder);
    }

    /// <summary>A pod that mounts the claim of its own name, or another one.</summary>
    public Task<Pod> RunAsync(string name, string? claim = null, string spec = "", string mount = "") =>
        RunWithAsync(name, $"'persistentVolumeClaim':{{'claimName':'{claim ?? name}'}}", spec, mount);

    public Task<Pod> RunWithAsync(string name, string source, string spec = "", string mount = "") =>
        cluster.RunAsync(Name, name, "'automountServiceAccountToken':false,"
            + $"'containers':[{{'name':'main','image':'x','volumeMounts':[{{'name':'v','mountPath':'/v'{mount}}}]}}],"
            + $"'volumes':[{{'name':'v',{source}}}]{spec}");

    public Task<Pod> RunningAsync(string name) =>
        cluster.UntilAsync(name, static pod => pod?.Status.Phase == "Running");

    public async Task DeleteAsync(Pod pod)
    {
        await cluster.Client.DeleteAsync(pod);
        await cluster.UntilAsync(pod.Metadata.Name, static pod => pod is null);
    }

    public PodFolder FolderOf(Pod pod) => new(Data, pod.Metadata.Uid);
}
