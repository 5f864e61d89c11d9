using Keelson.Client;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Simulated;
using Keelson.NodeAgent.Tests.Configs;
using Keelson.NodeAgent.Tests.Volumes;
using Keelson.NodeAgent.Workers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: a node that runs on during a restore brings its pods in line with the restored objects.</summary>
[Parallelizable(ParallelScope.Children)]
[Category("Long")]
public sealed class RestoredPodTests
{
    private const string Node = "simulated-0";
    private const string Spec = "'containers':[{'name':'main','image':'shop:1'}]";

    [Test]
    public async Task Pod_WithALowerVersion_GetsItsEarlierImage()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        await using NodeAgentHost agent = await StartAsync(cluster);
        await cluster.RunAsync(Node, "web", Spec);
        Pod saved = await cluster.UntilAsync("web", static pod => pod?.Status.Phase == "Running");
        await cluster.UpdateAsync("web", "", static pod => pod.Spec.Containers![0].Image = "shop:2");
        Pod later = await CachedAsync(
            cluster, static pod => pod.Status.ContainerStatuses is [{ RestartCount: 1, Ready: true }]);

        cluster.Pods.Updated(later, saved);

        await TestClaims.UntilAsync(async () =>
        {
            RuntimePod runtime = await RuntimePod.ReadAsync(agent.Runtime, saved.Metadata.Uid, default);
            return runtime.Latest("main") is { IsRunning: true, SpecImage: "shop:1" };
        });
    }

    [Test]
    public async Task Pod_ThatReturnsWhileItIsRemoved_RunsAgain()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        await using NodeAgentHost agent = await StartAsync(cluster);
        await cluster.RunAsync(Node, "web", Spec, new() { ["simulated.keelson/stop-after"] = "500ms" });
        Pod saved = await CachedAsync(cluster, static pod => pod.Status.ContainerStatuses is [{ Ready: true }]);

        cluster.Pods.Deleted(saved);
        cluster.Pods.Added(saved);

        await cluster.UntilAsync("web", pod => pod?.Status.ContainerStatuses is [{ Ready: true } main]
            && main.ContainerID != saved.Status.ContainerStatuses![0].ContainerID);
    }

    [Test]
    public async Task Status_WhoseWriteWasUndoneWithoutAnEvent_IsWrittenAgain()
    {
        await using RecordingNode node = await RecordingNode.StartAsync();
        Pod saved = TestPods.Of(Spec);
        var server = new ForgetfulServer(saved);
        var time = new ShiftedTime();
        AgentContext agent = node.NewAgent() with
        {
            Client = new ApiClient(server),
            Clock = new SteadyClock(time),
            Settings = new NodeSettings(),
        };
        saved.Status.StartTime = TestPods.Start;
        await using var workers = new PodWorkers(agent);
        workers.Receive(saved, isDeleted: false);
        await TestClaims.UntilAsync(() => server.Pod.Status.Phase == "Running");

        server.Pod = saved;
        await TestClaims.UntilAsync(() =>
        {
            time.Uptime += TimeSpan.FromSeconds(10);
            workers.WakeAll();
            return server.Pod.Status.Phase == "Running";
        });
    }

    [Test]
    [Category("System")]
    public async Task Volume_OfAPodThatHasVanished_IsKeptFromOthers_UntilThatHasEnded()
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        string data = Directory.CreateDirectory(Path.Combine(node.Folder, "data")).FullName;
        await node.Cluster.BindAsync("rows", TestClaims.Local(data, VolumeNode.Name));
        await node.RunAsync("web", "rows");
        Pod successor =
            await CachedAsync(node.Cluster, static pod => pod.Status.ContainerStatuses is [{ Ready: true }]);

        node.Cluster.Pods.Deleted(successor);
        await node.RunAsync("restored", "rows");

        Event refusal = await node.Cluster.EventAsync("restored", "FailedMount");
        Assert.That(refusal.Message, Does.Contain("still in use by a deleted pod"));
        await node.DeleteAsync(successor);
        await node.RunningAsync("restored");
    }

    private static Task<NodeAgentHost> StartAsync(TestCluster cluster) =>
        SimulatedNode.StartAsync(0, cluster.ClientOf(Node), cluster.Pods, TimeProvider.System, NullLogger.Instance);

    /// <summary>
    /// Returns the pod "web" once the agent has got its last event, so that the test can send the next one.
    /// </summary>
    private static async Task<Pod> CachedAsync(TestCluster cluster, Func<Pod, bool> isSo)
    {
        Pod found = await cluster.UntilAsync("web", pod => pod is not null && isSo(pod));
        await cluster.RunAsync(found.Spec.NodeName, "later", $"'automountServiceAccountToken':false,{Spec}");
        await cluster.UntilAsync("later", static pod => pod?.Status.Phase == "Running");
        return found;
    }

    /// <summary>Has one pod, and tells no cache of it.</summary>
    private sealed class ForgetfulServer(Pod first) : IApiConnection
    {
        private int _version = 1;

        public Pod Pod { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = first;

        public Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation)
        {
            if (request.Body is not Pod written)
            {
                return Task.FromResult<ApiDocument>(Pod);
            }

            written = written.Clone();
            written.Metadata.ResourceVersion = $"{++_version}";
            return Task.FromResult<ApiDocument>(Pod = written);
        }

        public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
            ListRequest request, CancellationToken cancellation) => throw new NotSupportedException();
    }
}
