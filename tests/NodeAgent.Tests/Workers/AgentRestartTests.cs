using System.Collections.Concurrent;
using Keelson.Client;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Simulated;
using Keelson.NodeAgent.Tests.Volumes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: a new agent keeps what the probes of its predecessor have found, for the same container.</summary>
[Parallelizable(ParallelScope.Children)]
[Category("Long")]
public sealed class AgentRestartTests
{
    private const string Node = "simulated-0";
    private const string Name = $"web-{Node}";

    private const string Spec = "'containers':[{'name':'main','image':'x','startupProbe':{'tcpSocket':{'port':1}},"
        + "'readinessProbe':{'tcpSocket':{'port':1},'periodSeconds':1,'successThreshold':2}}]";

    [Test]
    public async Task ReadyPod_StaysReady_UnlessItsContainerIsNew([Values] bool isStatic, [Values] bool isReplaced)
    {
        string folder = Directory.CreateTempSubdirectory("keelson-restart-").FullName;
        await using TestCluster cluster = await TestCluster.StartAsync();
        ConcurrentQueue<ContainerStatus> written = [];
        var client = new ApiClient(new InterceptedConnection(cluster.ClientOf(Node).Connection, request =>
        {
            (request.Body as Pod)?.Status.ContainerStatuses?.ForEach(written.Enqueue);
            return Task.CompletedTask;
        }));
        NodeAgentOptions options =
            SimulatedNode.Configure(0, client, cluster.Pods, TimeProvider.System, NullLogger.Instance) with
            {
                Settings = new NodeSettings { StaticPodDirectory = folder },
            };
        string manifest = $"{{'metadata':{{'name':'web'}},'spec':{{{Spec}}}}}".Replace('\'', '"');
        await (isStatic
            ? File.WriteAllTextAsync(Path.Combine(folder, "web.json"), manifest)
            : cluster.RunAsync(Node, Name, Spec));
        await using (await NodeAgentHost.StartAsync(options))
        {
            await cluster.UntilAsync(Name, static pod => pod?.Status.ContainerStatuses is [{ Ready: true }]);
            await TestClaims.UntilAsync(() => cluster.Informers.For<Pod>().Lister.Find("default", Name)
                ?.Status.ContainerStatuses is [{ Ready: true }]);
        }

        if (isReplaced)
        {
            RuntimeContainer running = (await options.Runtime.ListContainersAsync("", default)).Single();
            await options.Runtime.StopContainerAsync(running.Id, TimeSpan.Zero, default);
        }

        written.Clear();
        options = options with { Node = options.Node with { Addresses = ["10.0.0.9"] } };
        await using (await NodeAgentHost.StartAsync(options))
        {
            // The other address makes the new agent write a status.
            await cluster.UntilAsync(Name, pod => pod?.Status is { HostIP: "10.0.0.9", ContainerStatuses: [var main] }
                && main.Ready && main.RestartCount == (isReplaced ? 1 : 0));
        }

        Directory.Delete(folder, recursive: true);
        bool wasUnready = written.Any(static status => status is { Ready: false, State.Running: not null });
        Assert.That(wasUnready, Is.EqualTo(isReplaced));
    }
}
