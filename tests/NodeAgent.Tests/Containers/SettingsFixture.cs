using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Isolation;
using Keelson.NodeAgent.Probes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Containers;

/// <summary>A node with real containers, which each test restarts with the settings that it is about.</summary>
internal abstract class SettingsFixture
{
    protected const string Node = "shoal";
    protected const string Groups = "/keelson-settings";
    protected const string BuiltHere = "localhost/handmade:1";

    /// <summary>It has a digest in its name, as pulled images have.</summary>
    protected static readonly string Unused = $"localhost/ballast@sha256:{new string('0', 64)}";

    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(200);

    private NetworkProber _prober = null!;
    private NodeAgentHost _node = null!;

    protected TestContainerd Containerd { get; private set; } = null!;

    protected TestCluster Cluster { get; private set; } = null!;

    protected CriRuntime Runtime { get; private set; } = null!;

    private string AgentFolder => Path.Combine(Containerd.Folder, "agent");

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        if (TestContainerd.Error is { } error)
        {
            Assert.Ignore(error);
        }

        Containerd = await TestContainerd.StartAsync(TestContainerd.ProgramsOf(TestContainerd.Trixie));
        // On a small disk, a few files of a pod matter.
        Directory.CreateDirectory(AgentFolder);
        NativeFiles.MountMemory("tmpfs", AgentFolder, "size=16m,nr_inodes=2000");
        Runtime = Containerd.Connect();
        _prober = new NetworkProber(Runtime, TimeProvider.System);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        if (Containerd is not null)
        {
            _prober.Dispose();
            Runtime.Dispose();
            await Containerd.RemovePodsAsync();
            MountPoints.RemoveTree(AgentFolder);
            await Containerd.DisposeAsync();
            bool isUnified = MachineDescription.Read([]).Support.HasUnifiedCgroups;
            new CgroupFiles(PodCgroups.DefaultMount, isUnified).Remove(Groups);
        }
    }

    /// <summary>Begins with a node that has enough of everything.</summary>
    [SetUp]
    public async Task StartNodeAsync()
    {
        Containerd.Import(TestContainerd.Image, "/bin/sh");
        Containerd.Import(Unused, "/bin/ls");
        Cluster = await TestCluster.StartAsync();
        var account = new ServiceAccount();
        (account.Metadata.Name, account.Metadata.Namespace) = ("default", "default");
        await Cluster.Client.CreateAsync(account);
        await StartNodeAsync(new NodeSettings());
    }

    [TearDown]
    public async Task StopNodeAsync()
    {
        await _node.DisposeAsync();
        await Cluster.DisposeAsync();
    }

    protected Task<Pod> RunAsync(string name, string script, int graceSeconds = 1) => Cluster.RunAsync(
        Node,
        name,
        $"'containers':[{{'name':'main','image':'{TestContainerd.Image}','command':['sh','-c','{script}'],"
        + "'volumeMounts':[{'name':'deck','mountPath':'/deck'}]}],'volumes':[{'name':'deck','emptyDir':{}}],"
        + $"'restartPolicy':'Never','terminationGracePeriodSeconds':{graceSeconds},"
        + "'automountServiceAccountToken':false");

    /// <summary>Pods keep running, and the new agent adopts them.</summary>
    protected async Task RestartNodeAsync(NodeSettings settings)
    {
        await _node.DisposeAsync();
        await StartNodeAsync(settings);
    }

    private async Task StartNodeAsync(NodeSettings settings) => _node = await NodeAgentHost.StartAsync(
        new NodeAgentOptions
        {
            NodeName = Node,
            Client = Cluster.ClientOf(Node),
            Pods = Cluster.Pods,
            Runtime = Runtime,
            Prober = _prober,
            Node = MachineDescription.Read(["127.0.0.1"]),
            Settings = settings with
            {
                DataDirectory = AgentFolder,
                LogDirectory = Path.Combine(Containerd.Folder, "logs"),
                PressureCheckPeriod = Soon,
                ImageCheckPeriod = Soon,
                ImageAgeLeast = TimeSpan.Zero,
            },
            Logger = NullLogger.Instance,
        });
}
