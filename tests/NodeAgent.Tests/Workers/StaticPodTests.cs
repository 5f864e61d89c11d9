using System.Net;
using Keelson.NodeAgent.Simulated;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: pods run by files on the node, and can be seen at the API server.</summary>
[Category("Long")]
public sealed class StaticPodTests
{
    private const string Name = "islet";

    private RecordingLoggers _logs = null!;
    private string _folder = null!;
    private TestCluster _cluster = null!;
    private SimulatedRuntime _runtime = null!;
    private NodeAgentHost _node = null!;

    [SetUp]
    public async Task StartAsync()
    {
        _logs = new RecordingLoggers();
        _folder = Directory.CreateTempSubdirectory("keelson-static-").FullName;
        _cluster = await TestCluster.StartAsync();
        _runtime = new SimulatedRuntime(Name, IPNetwork.Parse("10.9.0.0/24"), TimeProvider.System);
        Write("1");
        await StartNodeAsync();
    }

    [TearDown]
    public async Task StopAsync()
    {
        await _node.DisposeAsync();
        await _cluster.DisposeAsync();
        _logs.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Test]
    public async Task StaticPod_HasAMirror_ThatComesBack()
    {
        Pod mirror = await _cluster.UntilAsync("lamp-islet", static pod => pod?.Status.Phase == "Running");
        string container = mirror.Status.ContainerStatuses![0].ContainerID;
        Assert.That(mirror.Metadata.OwnerReferences![0].Name, Is.EqualTo(Name));
        await _cluster.Client.DeleteAsync(mirror);
        Pod next = await _cluster.UntilAsync(
            "lamp-islet", pod => pod?.Status.Phase == "Running" && pod.Metadata.Uid != mirror.Metadata.Uid);
        Assert.That(next.Status.ContainerStatuses![0].ContainerID, Is.EqualTo(container));
    }

    [Test]
    public async Task ChangedManifest_IsAnotherPod_AndARemovedOneNone()
    {
        await _cluster.UntilAsync("lamp-islet", static pod => pod?.Status.Phase == "Running");
        Write("2");
        await _cluster.UntilAsync("lamp-islet", static pod =>
            pod?.Status.Phase == "Running" && pod.Spec.Containers![0].Image == "lamp:2");
        Assert.That(await _runtime.ListContainersAsync("", default), Has.Count.EqualTo(1));
        File.Delete(Path.Combine(_folder, "lamp.json"));
        await _cluster.UntilAsync("lamp-islet", static pod => pod is null);
        Assert.That(await _runtime.ListContainersAsync("", default), Is.Empty);
    }

    [Test]
    public async Task NewAgent_KeepsStaticPods_AndForgetsThoseWithoutAFile()
    {
        Pod mirror = await _cluster.UntilAsync("lamp-islet", static pod => pod?.Status.Phase == "Running");
        await _node.DisposeAsync();
        await StartNodeAsync();
        await Task.Delay(TimeSpan.FromSeconds(1.5));
        Pod after = await _cluster.Client.GetAsync<Pod>("default", "lamp-islet");
        Assert.That(
            after.Status.ContainerStatuses![0].ContainerID,
            Is.EqualTo(mirror.Status.ContainerStatuses![0].ContainerID));
        await _node.DisposeAsync();
        File.Delete(Path.Combine(_folder, "lamp.json"));
        await StartNodeAsync();
        await _cluster.UntilAsync("lamp-islet", static pod => pod is null);
        Assert.That(async () => await _runtime.ListContainersAsync("", default), Is.Empty.After(10_000, 50));
    }

    [Test]
    public async Task Manifest_ThatNeedsTheApiServer_DoesNotRun()
    {
        await _cluster.UntilAsync("lamp-islet", static pod => pod?.Status.Phase == "Running");
        await File.WriteAllTextAsync(Path.Combine(_folder, "spy.json"), """
            {"apiVersion":"v1","kind":"Pod","metadata":{"name":"spy"},"spec":{"containers":[{"name":"main","image":"x",
            "envFrom":[{"secretRef":{"name":"codes"}}]}]}}
            """);
        await Task.Delay(TimeSpan.FromSeconds(1.5));
        Assert.That(await _runtime.ListContainersAsync("", default), Has.Count.EqualTo(1));
    }

    [TestCase("unreadable.json", "{")]
    [TestCase("hollow.json", """{"metadata":{"name":"hollow"}}""")]
    [TestCase("refused.json", """{"metadata":{"name":"no_name"},"spec":{"containers":[{"name":"a","image":"x"}]}}""")]
    public async Task BrokenManifest_IsLoggedOnce_WithItsName(string file, string content)
    {
        await File.WriteAllTextAsync(Path.Combine(_folder, ".new"), content);
        File.Move(Path.Combine(_folder, ".new"), Path.Combine(_folder, file));
        Assert.That(() => _logs.Values, Has.Some.Contain(file).After(10_000, 50));
        await Task.Delay(TimeSpan.FromSeconds(2.2));
        Assert.That(_logs.Values, Has.One.Contain(file));
    }

    private void Write(string version) => File.WriteAllText(Path.Combine(_folder, "lamp.json"), $$$"""
        {"apiVersion":"v1","kind":"Pod","metadata":{"name":"lamp"},
        "spec":{"containers":[{"name":"main","image":"lamp:{{{version}}}"}]}}
        """);

    private async Task StartNodeAsync() => _node = await NodeAgentHost.StartAsync(new NodeAgentOptions
    {
        NodeName = Name,
        Client = _cluster.ClientOf(Name),
        Pods = _cluster.Pods,
        Runtime = _runtime,
        Prober = _runtime,
        Node = MachineDescription.Read(["127.0.0.1"]),
        Settings = new NodeSettings { StaticPodDirectory = _folder },
        Logger = _logs.CreateLogger("node"),
    });
}
