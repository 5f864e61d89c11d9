using System.Net;
using Keelson.NodeAgent.Simulated;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: pods that do not fit are refused whichever way they come, and said so at the API server.</summary>
[Category("Long")]
public sealed class RefusedPodTests
{
    private const string Name = "skerry";

    private string _folder = null!;
    private TestCluster _cluster = null!;
    private SimulatedRuntime _runtime = null!;
    private NodeAgentHost _node = null!;

    [SetUp]
    public async Task StartAsync()
    {
        _folder = Directory.CreateTempSubdirectory("keelson-refused-").FullName;
        _cluster = await TestCluster.StartAsync();
        _runtime = new SimulatedRuntime(Name, IPNetwork.Parse("10.8.0.0/24"), TimeProvider.System);
        await StartNodeAsync();
    }

    [TearDown]
    public async Task StopAsync()
    {
        await _node.DisposeAsync();
        await _cluster.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Test]
    public async Task SecondPod_ThatNamesTheNode_DoesNotFit_UntilTheFirstHasGone()
    {
        await RunAsync("raft", "600m");
        Pod first = await _cluster.UntilAsync("raft", static pod => pod?.Status.Phase == "Running");
        await RunAsync("barge", "600m");
        Pod refused = await _cluster.UntilAsync("barge", static pod => pod?.Status.Phase == "Failed");
        const string Why = "Node didn't have enough resource: cpu, requested: 600, used: 600, capacity: 1000";
        Assert.That(
            (refused.Status.Reason, refused.Status.Message), Is.EqualTo(("OutOfcpu", $"Pod was rejected: {Why}")));
        Assert.That(refused.Status.ContainerStatuses, Is.Null);
        Assert.That((await _cluster.EventAsync("barge", "OutOfcpu")).Message, Is.EqualTo(Why));
        await _cluster.Client.DeleteAsync(first);
        await _cluster.Client.DeleteAsync(refused);
        await _cluster.UntilAsync("raft", static pod => pod is null);
        await _cluster.UntilAsync("barge", static pod => pod is null);
        await RunAsync("dinghy", "1");
        await _cluster.UntilAsync("dinghy", static pod => pod?.Status.Phase == "Running");
    }

    [Test]
    public async Task Pod_ThatIsDeletedByForce_LeavesItsRoomAtOnce()
    {
        await RunAsync("raft", "600m", stopAfter: "30s");
        Pod raft = await _cluster.UntilAsync("raft", static pod => pod?.Status.Phase == "Running");
        await _cluster.Client.DeleteAsync(raft, new DeleteOptions { GracePeriodSeconds = 0 });
        await RunAsync("barge", "600m");
        Pod barge = await _cluster.UntilAsync("barge", static pod => pod?.Status.Phase is "Running" or "Failed");
        Assert.That(barge.Status.Phase, Is.EqualTo("Running"));
    }

    [Test]
    public async Task NewAgent_KeepsPods_ThatWouldNotFitAnyMore()
    {
        await RunAsync("raft", "600m");
        Pod before = await _cluster.UntilAsync("raft", static pod => pod?.Status.Phase == "Running");
        await _node.DisposeAsync();
        await StartNodeAsync("500m");
        await RunAsync("barge", "100m");
        await _cluster.UntilAsync("barge", static pod => pod?.Status.Reason == "OutOfcpu");
        Pod after = await _cluster.Client.GetAsync<Pod>("default", "raft");
        Assert.That(after.Status.DeepEquals(before.Status));
    }

    [Test]
    public async Task NewLabel_CountsAtOnce()
    {
        Node node = await _cluster.Client.GetAsync<Node>("", Name);
        node.Metadata.Labels!["deck"] = "lower";
        await _cluster.Client.UpdateAsync(node);
        const string Spec = "'containers':[{'name':'main','image':'x'}],'nodeSelector':{'deck':";
        await _cluster.RunAsync(Name, "punt", Spec + "'lower'}");
        await _cluster.RunAsync(Name, "canoe", Spec + "'upper'}");
        await _cluster.UntilAsync("punt", static pod => pod?.Status.Phase == "Running");
        await _cluster.UntilAsync("canoe", static pod => pod?.Status.Reason == "NodeAffinity");
    }

    [Test]
    public async Task StaticPod_TakesThePlaceOfOthers()
    {
        await RunAsync("raft", "600m");
        await _cluster.UntilAsync("raft", static pod => pod?.Status.Phase == "Running");
        await File.WriteAllTextAsync(Path.Combine(_folder, "lamp.json"), """
            {"apiVersion":"v1","kind":"Pod","metadata":{"name":"lamp"},"spec":{"containers":[
            {"name":"main","image":"lamp","resources":{"requests":{"cpu":"700m"}}}]}}
            """);
        Pod ended = await _cluster.UntilAsync("raft", static pod => pod?.Status.Phase == "Failed");
        Assert.That((ended.Status.Reason, ended.Status.Message), Is.EqualTo(
            ("Preempting", "Preempted in order to admit critical pod")));
        Assert
            .That(ended.Status.Conditions!.Find(condition => condition.Type == "DisruptionTarget")!.Reason, Is.EqualTo(
            "TerminationByKubelet"));
        await _cluster.UntilAsync($"lamp-{Name}", static pod => pod?.Status.Phase == "Running");
    }

    [Test]
    public async Task CriticalPod_Starts_AlthoughNobodyKnowsThePodThatMadeRoom()
    {
        await RunAsync("raft", "600m", stopAfter: "3s");
        Pod raft = await _cluster.UntilAsync("raft", static pod => pod?.Status.Phase == "Running");
        await RunAsync("tug", "700m", ",'priorityClassName':'system-node-critical'");
        await _cluster.EventAsync("raft", "Preempting");
        await _cluster.Client.DeleteAsync(raft, new DeleteOptions { GracePeriodSeconds = 0 });
        await _cluster.UntilAsync("tug", static pod => pod?.Status.Phase == "Running");
    }

    private Task<Pod> RunAsync(string name, string cpu, string more = "", string stopAfter = "0s") => _cluster.RunAsync(
        Name,
        name,
        $"'containers':[{{'name':'main','image':'x','resources':{{'requests':{{'cpu':'{cpu}'}}}}}}]{more}",
        new Dictionary<string, string> { ["simulated.keelson/stop-after"] = stopAfter });

    private async Task StartNodeAsync(string cpu = "1") => _node = await NodeAgentHost.StartAsync(new NodeAgentOptions
    {
        NodeName = Name,
        Client = _cluster.ClientOf(Name),
        Pods = _cluster.Pods,
        Runtime = _runtime,
        Prober = _runtime,
        Node = MachineDescription.Read(["127.0.0.1"]) with
        {
            Capacity = new Dictionary<string, Quantity>
            {
                ["cpu"] = Quantity.Parse(cpu),
                ["memory"] = Quantity.Parse("1Gi"),
                ["pods"] = Quantity.Of(10),
            },
        },
        Settings = new NodeSettings { StaticPodDirectory = _folder },
        Logger = NullLogger.Instance,
    });
}
