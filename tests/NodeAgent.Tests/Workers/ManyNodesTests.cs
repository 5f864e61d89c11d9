using System.Diagnostics;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.NodeAgent.Simulated;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: a thousand simulated nodes are cheap. Prints figures; run it by name.</summary>
[Explicit("takes a minute")]
public sealed class ManyNodesTests
{
    private const int Nodes = 1000;
    private const int Pods = 5000;

    [Test]
    public async Task AThousandNodes_RunFiveThousandPods()
    {
        await using TestServer server = await TestServer.StartAsync();
        ApiClient client = server.Connect();
        await using var informers = new SharedInformers(client, TimeProvider.System, NullLogger.Instance)
        {
            DetectsChanges = false,
        };
        var pods = new NodePods(informers.For<Pod>());
        informers.Start();
        var watch = Stopwatch.StartNew();
        NodeAgentHost[] nodes = await Task.WhenAll(Enumerable.Range(0, Nodes).Select(index =>
            SimulatedNode.StartAsync(index, client, pods, TimeProvider.System, NullLogger.Instance)));
        Report($"{Nodes} nodes registered", watch);
        await Parallel.ForEachAsync(Enumerable.Range(0, Pods), async (index, cancellation) =>
        {
            Pod pod = TestPods.Of($"pod-{index}", "'containers':[{'name':'main','image':'x'}]");
            (pod.Metadata.Uid, pod.Metadata.ResourceVersion) = ("", "");
            pod.Spec.NodeName = $"simulated-{index % Nodes}";
            await client.CreateAsync(pod, cancellation);
        });
        Report($"{Pods} pods created", watch);
        ILister<Pod> lister = informers.For<Pod>().Lister;
        while (lister.List().Count(static pod => pod.Status.Phase == "Running") < Pods)
        {
            await Task.Delay(50);
        }

        Report("all run", watch);
        TimeSpan before = Process.GetCurrentProcess().TotalProcessorTime;
        await Task.Delay(TimeSpan.FromSeconds(20));
        TimeSpan used = Process.GetCurrentProcess().TotalProcessorTime - before;
        Report($"idle: {used.TotalSeconds / 20:P1} of a processor", watch);
        foreach (NodeAgentHost node in nodes)
        {
            await node.DisposeAsync();
        }
    }

    private static void Report(string what, Stopwatch watch)
    {
        long memory = GC.GetTotalMemory(forceFullCollection: true) >> 20;
        TestContext.Out.WriteLine($"{watch.Elapsed.TotalSeconds:0.0} s: {what}, {memory} MB");
        watch.Restart();
    }
}
