using System.Net;
using Keelson.Client.Events;
using Keelson.NodeAgent.Admission;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Devices;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Isolation;
using Keelson.NodeAgent.Planning;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Simulated;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Workers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Configs;

/// <summary>Takes a pod through a node's admission and first steps, and tells all that came of it.</summary>
internal sealed class RecordingNode : IAsyncDisposable
{
    private const string Name = "pier";

    private readonly string _folder = Directory.CreateTempSubdirectory("keelson-fields-").FullName;
    private readonly List<string> _recorded = [];
    private readonly TestCluster _cluster;
    private readonly EventRecorder _events;

    private RecordingNode(TestCluster cluster)
    {
        _cluster = cluster;
        _events = new EventRecorder(cluster.Client, new EventSource(), TimeProvider.System, NullLogger.Instance);
    }

    public static async Task<RecordingNode> StartAsync()
    {
        TestCluster cluster = await TestCluster.StartAsync();
        var chart = new ConfigMap { Metadata = { Name = "chart", Namespace = "default" } };
        chart.Data = new Dictionary<string, string> { ["depth"] = "4" };
        await cluster.Client.CreateAsync(chart);
        var service = new Service { Metadata = { Name = "beacon", Namespace = "default" } };
        (service.Spec.ClusterIP, service.Spec.Ports) = ("10.96.0.9", [new ServicePort { Port = 70 }]);
        service = await cluster.Client.CreateAsync(service);
        await cluster.Informers.For<Service>().WaitForVersionAsync(
            long.Parse(service.Metadata.ResourceVersion), default);
        return new RecordingNode(cluster);
    }

    public async ValueTask DisposeAsync()
    {
        await _events.DisposeAsync();
        await _cluster.DisposeAsync();
        MountPoints.RemoveTree(_folder);
    }

    public async Task<string> DescribeAsync(Pod pod)
    {
        _recorded.Clear();
        AgentContext agent = NewAgent();
        var node = new Node { Metadata = { Name = Name }, Status = { Allocatable = new(agent.Allocatable) } };
        if (PodSupport.FindRejection(pod, agent.Machine, agent.Settings) is { } unsupported)
        {
            return unsupported.Message;
        }

        if (NodeFit.Check(pod, isStatic: false, node, []) is [var misfit, ..])
        {
            return misfit.Message;
        }

        await RunAsync(agent, pod);
        var folder = new PodFolder(_folder, pod.Metadata.Uid);
        _recorded.Add(File.Exists(folder.Hosts) ? await File.ReadAllTextAsync(folder.Hosts) : "");
        folder.Remove();
        return string.Join('\n', _recorded);
    }

    public AgentContext NewAgent()
    {
        var runtime = new SimulatedRuntime(Name, IPNetwork.Parse("10.9.0.0/24"), TimeProvider.System);
        var settings = new NodeSettings { DataDirectory = _folder, ClusterDns = ["10.96.0.10"] };
        return new AgentContext
        {
            NodeName = Name,
            Client = _cluster.Client,
            Node = new OwnNode(_cluster.Client, Name),
            Watches = new ObjectWatches(_cluster.Client, TimeProvider.System),
            Runtime = RecordingRuntime.Over(runtime, _recorded),
            Devices = new NodeDevices(_cluster.Client, settings, TimeProvider.System, NullLogger.Instance),
            Prober = runtime,
            Time = TimeProvider.System,
            Clock = new SteadyClock(TimeProvider.System),
            Machine = new MachineSupport { HasAppArmor = true },
            RuntimeSupport = new RuntimeSupport { Handlers = [new HandlerSupport("") { HasUserNamespaces = true }] },
            Cgroups = new PodCgroups("", new(), null),
            UserNamespaces = new UserNamespaces(settings),
            Logger = NullLogger.Instance,
            Settings = settings,
            Allocatable = MachineDescription.Read([]).Allocatable,
            Services = _cluster.Services,
            Events = new PodEvents(_events, onlyWarnings: true),
            Pressure = new NodePressure(TimeSpan.Zero),
            RuntimeName = "test",
            Addresses = ["192.0.2.1"],
        };
    }

    private static async Task RunAsync(AgentContext agent, Pod pod)
    {
        PodWorkerState state = PodWorkerState.Empty;
        var steps = new PodSteps(agent, change => state = change(state));
        for (int round = 0; round < 3; round++)
        {
            var now = new PodSituation
            {
                Pod = pod,
                Runtime = await RuntimePod.ReadAsync(agent.Runtime, pod.Metadata.Uid, default),
                State = state,
                KeepsFiles = true,
                Now = agent.Clock.Now,
                WallTime = TestPods.Start,
            };
            await steps.RunAsync(now, PodPlanner.Plan(now).Steps, default);
        }
    }
}
