using System.Net;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Simulated;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Eviction;

/// <summary>Goal: the files that one pod leaves do not keep a node from saving its disk.</summary>
[Category("Long")]
public sealed class StuckPodTests
{
    private const string Name = "reef";
    private const string Spec = """
        'containers':[{'name':'main','image':'x','volumeMounts':[{'name':'deck','mountPath':'/deck'}]}],
        'volumes':[{'name':'deck','emptyDir':{}}],'automountServiceAccountToken':false
        """;

    /// <summary>Makes a path longer than PATH_MAX, which the node can neither measure nor remove.</summary>
    private const string Nest = "for i in $(seq 30); do n=$(printf %0200d 0); mkdir $n; cd $n; done; touch file";

    private string _folder = "";

    [SetUp]
    public void CreateFolder() => _folder = Directory.CreateTempSubdirectory("keelson-stuck-").FullName;

    [TearDown]
    public Task DeleteFolderAsync()
    {
        NativeFiles.Unmount(_folder);
        return TestShell.RunAsync(_folder, "rm -r \"$PWD\"");
    }

    [Test]
    [Category("System")]
    public async Task Eviction_GoesOn_AfterAPodThatCannotBeCleanedUp()
    {
        if (!Environment.IsPrivilegedProcess)
        {
            Assert.Ignore("mounts need root");
        }

        // Only on a small disk do the pods' files matter.
        NativeFiles.MountMemory("tmpfs", _folder, "size=8m");
        string[] names = ["keg", "cask"];
        await using TestCluster cluster = await TestCluster.StartAsync();
        var runtime = new SimulatedRuntime(Name, IPNetwork.Parse("10.9.0.0/24"), TimeProvider.System);
        await using (await StartNodeAsync(cluster, runtime, evictionHard: ""))
        {
            foreach (string name in names)
            {
                await cluster.RunAsync(Name, name, Spec);
                Pod pod = await cluster.UntilAsync(name, static pod => pod?.Status.Phase == "Running");
                await TestShell.RunAsync(
                    new PodFolder(_folder, pod.Metadata.Uid).VolumeOf("deck"), $"head -c 2M /dev/zero >cargo; {Nest}");
            }
        }

        await using NodeAgentHost node = await StartNodeAsync(cluster, runtime, "nodefs.available<1Gi");
        foreach (string name in names)
        {
            Pod pod = await cluster.UntilAsync(name, static pod => pod?.Status.Phase == "Failed");
            Assert.That(pod.Status.Message, Does.StartWith("The node was low on resource: ephemeral-storage. "));
        }
    }

    [Test]
    public async Task Pod_WhoseLogsCannotBeRemoved_LeavesNoVolumes()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        var runtime = new SimulatedRuntime(Name, IPNetwork.Parse("10.9.0.0/24"), TimeProvider.System);
        await using NodeAgentHost node = await StartNodeAsync(cluster, runtime, evictionHard: "");
        Pod pod = await cluster.RunAsync(Name, "keg", Spec);
        await cluster.UntilAsync("keg", static pod => pod?.Status.Phase == "Running");
        await TestShell.RunAsync(
            Directory.CreateDirectory($"{_folder}/logs/default_keg_{pod.Metadata.Uid}").FullName, Nest);
        await cluster.Client.DeleteAsync(pod);
        await cluster.UntilAsync("keg", static pod => pod is null);
        string volume = new PodFolder(_folder, pod.Metadata.Uid).VolumeOf("deck");
        Assert.That(() => Directory.Exists(volume), Is.False.After(20_000, 50));
    }

    [Test]
    public async Task Folder_WithNamesThatAreNotUtf8_IsRemoved()
    {
        await TestShell.RunAsync(
            _folder, @"mkdir -p volume/$'caf\351' && touch volume/$'caf\351/\377' volume/{1..2000}");
        MountPoints.RemoveTree(Path.Combine(_folder, "volume"));
        Assert.That(Directory.GetFileSystemEntries(_folder), Is.Empty);
    }

    private Task<NodeAgentHost> StartNodeAsync(TestCluster cluster, SimulatedRuntime runtime, string evictionHard) =>
        NodeAgentHost.StartAsync(new NodeAgentOptions
        {
            NodeName = Name,
            Client = cluster.ClientOf(Name),
            Pods = cluster.Pods,
            Runtime = runtime,
            Prober = runtime,
            Node = MachineDescription.Read(["127.0.0.1"]),
            Settings = new NodeSettings
            {
                DataDirectory = _folder,
                LogDirectory = Path.Combine(_folder, "logs"),
                EvictionHard = evictionHard,
                PressureCheckPeriod = TimeSpan.FromMilliseconds(100),
                ReclaimTimeout = TimeSpan.FromMilliseconds(300),
            },
            Logger = NullLogger.Instance,
        });
}
