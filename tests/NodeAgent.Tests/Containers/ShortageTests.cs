using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Probes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Containers;

/// <summary>Goal: a node that is short of memory or disk saves itself, and says what it did.</summary>
[NonParallelizable]
[Category("Long")]
public sealed class ShortageTests
{
    private const string Node = "shoal";
    private const string Unused = "localhost/ballast:1";

    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(200);

    private TestContainerd _containerd = null!;
    private TestCluster _cluster = null!;
    private CriRuntime _runtime = null!;
    private NetworkProber _prober = null!;
    private NodeAgentHost _node = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        if (TestContainerd.Error is { } error)
        {
            Assert.Ignore(error);
        }

        _containerd = await TestContainerd.StartAsync();
        _runtime = _containerd.Connect();
        _prober = new NetworkProber(_runtime, TimeProvider.System);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        if (_containerd is not null)
        {
            _prober.Dispose();
            _runtime.Dispose();
            await _containerd.DisposeAsync();
        }
    }

    /// <summary>Begins with a node that has enough of everything.</summary>
    [SetUp]
    public async Task StartNodeAsync()
    {
        _containerd.Import(TestContainerd.Image, "/bin/sh");
        _containerd.Import(Unused, "/bin/ls");
        _cluster = await TestCluster.StartAsync();
        var account = new ServiceAccount();
        (account.Metadata.Name, account.Metadata.Namespace) = ("default", "default");
        await _cluster.Client.CreateAsync(account);
        await StartNodeAsync(new NodeSettings());
    }

    [TearDown]
    public async Task StopNodeAsync()
    {
        await _node.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Test]
    public async Task WithoutMemory_PodsAreEvicted_AndNewOnesRefused()
    {
        await RunAsync("raft", "sleep 1000");
        await _cluster.UntilAsync("raft", static pod => pod?.Status.Phase == "Running");
        await _node.DisposeAsync();
        await StartNodeAsync(new NodeSettings { EvictionHard = "memory.available<1000Ti" });
        Pod evicted = await _cluster.UntilAsync("raft", static pod => pod?.Status.Phase == "Failed");
        Assert.That(evicted.Status.Reason, Is.EqualTo("Evicted"));
        Assert.That(evicted.Status.Message, Does.Match(
            "^The node was low on resource: memory\\. Threshold quantity: 1000Ti, available: [0-9]+[KMG]i\\. Container "
            + "main was using [0-9]+[KM]i, request is 0, has larger consumption of memory\\. $"));
        Assert.That(evicted.Status.Conditions!.Find(
            static condition => condition.Type == "DisruptionTarget")!.Reason, Is.EqualTo(
            "TerminationByKubelet"));
        await RunAsync("barge", "sleep 1000");
        Pod refused = await _cluster.UntilAsync("barge", static pod => pod?.Status.Phase == "Failed");
        Assert.That((refused.Status.Reason, refused.Status.Message), Is.EqualTo(
            ("Evicted", "Pod was rejected: The node had condition: [MemoryPressure]. ")));
        Assert.That(ConditionAsync, Is.EqualTo("KubeletHasInsufficientMemory").After(25_000, 200));

        async Task<string> ConditionAsync() => (await _cluster.Client.GetAsync<Node>("", Node)).Status.Conditions!
            .Find(static condition => condition is { Type: "MemoryPressure", Status: "True" })?.Reason ?? "";
    }

    [Test]
    public async Task WithoutDisk_FirstWhatNobodyNeedsGoes_ThenPods()
    {
        await RunAsync("spent", "echo > /deck/cargo");
        Pod spent = await _cluster.UntilAsync("spent", static pod => pod?.Status.Phase == "Succeeded");
        await RunAsync("keg", "echo > /deck/cargo; sleep 1000");
        await _cluster.UntilAsync("keg", static pod => pod?.Status.Phase == "Running");
        await _node.DisposeAsync();
        await StartNodeAsync(new NodeSettings { EvictionHard = "nodefs.available<100%" });
        Pod evicted = await _cluster.UntilAsync("keg", static pod => pod?.Status.Phase == "Failed");
        Assert.That(evicted.Status.Message, Does.StartWith("The node was low on resource: ephemeral-storage. "));
        Assert.That(await _runtime.ImageStatusAsync(Unused, default), Is.Null);
        foreach (Pod pod in new[] { spent, evicted })
        {
            string files = Path.Combine(_containerd.Folder, "agent", "pods", pod.Metadata.Uid);
            Assert.That(() => Directory.Exists(files), Is.False.After(10_000, 50));
            Assert.That(await _runtime.ListContainersAsync(pod.Metadata.Uid, default), Is.Empty);
            Pod known = await _cluster.Client.GetAsync<Pod>("default", pod.Metadata.Name);
            Assert.That(known.Status.Phase, Is.EqualTo(pod.Status.Phase));
            Assert.That(known.Status.ContainerStatuses![0].DeepEquals(pod.Status.ContainerStatuses![0]));
        }
    }

    [Test]
    public async Task UnusedImages_Go_BeforeTheDiskIsFull()
    {
        await RunAsync("keg", "sleep 1000");
        await _cluster.UntilAsync("keg", static pod => pod?.Status.Phase == "Running");
        await _node.DisposeAsync();
        await StartNodeAsync(new NodeSettings { ImageHighPercent = 1, ImageLowPercent = 0 });
        Event failure = await _cluster.EventAsync(Node, "FreeDiskSpaceFailed");
        Assert.That(failure.Message, Does.StartWith("Insufficient free disk space on the node's image filesystem ("));
        Assert.That(await _runtime.ImageStatusAsync(Unused, default), Is.Null);
        Assert.That(await _runtime.ImageStatusAsync(TestContainerd.Image, default), Is.Not.Null);
        await RunAsync("cask", "sleep 1000");
        await _cluster.UntilAsync("cask", static pod => pod?.Status.Phase == "Running");
    }

    private Task<Pod> RunAsync(string name, string script) => _cluster.RunAsync(
        Node,
        name,
        $"'containers':[{{'name':'main','image':'{TestContainerd.Image}','command':['sh','-c','{script}'],"
        + "'volumeMounts':[{'name':'deck','mountPath':'/deck'}]}],'volumes':[{'name':'deck','emptyDir':{}}],"
        + "'restartPolicy':'Never','terminationGracePeriodSeconds':1,'automountServiceAccountToken':false");

    private async Task StartNodeAsync(NodeSettings settings) => _node = await NodeAgentHost.StartAsync(
        new NodeAgentOptions
        {
            NodeName = Node,
            Client = _cluster.ClientOf(Node),
            Pods = _cluster.Pods,
            Runtime = _runtime,
            Prober = _prober,
            Node = MachineDescription.Read(["127.0.0.1"]),
            Settings = settings with
            {
                DataDirectory = Path.Combine(_containerd.Folder, "agent"),
                LogDirectory = Path.Combine(_containerd.Folder, "logs"),
                PressureCheckPeriod = Soon,
                ImageCheckPeriod = Soon,
                ImageAgeLeast = TimeSpan.Zero,
            },
            Logger = NullLogger.Instance,
        });
}
