using System.Net;
using Keelson.NodeAgent.Probes;
using Keelson.NodeAgent.Simulated;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: a pod ends as soon as its last deletion asks for, whenever that comes.</summary>
public sealed class HastyDeletionTests
{
    private const string Name = "skerry";

    // The first deletion gives the pod an hour. The second comes when the agent has read the first, but not acted yet.
    [Test]
    public async Task Pod_DeletedAgain_BeforeTheAgentActs_EndsSoon()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        var runtime = new SimulatedRuntime(Name, IPNetwork.Parse("10.9.0.0/24"), TimeProvider.System);
        var prober = new SlowProber();
        await using NodeAgentHost node = await NodeAgentHost.StartAsync(new NodeAgentOptions
        {
            NodeName = Name,
            Client = cluster.ClientOf(Name),
            Pods = cluster.Pods,
            Runtime = runtime,
            Prober = prober,
            Node = MachineDescription.Read(["127.0.0.1"]),
            Logger = NullLogger.Instance,
        });
        const string Probe = "'livenessProbe':{'exec':{'command':['x']},'timeoutSeconds':3600}";
        Pod pod = await cluster.RunAsync(
            Name,
            "sloop",
            $"'containers':[{{'name':'main','image':'x',{Probe}}}],'terminationGracePeriodSeconds':3600",
            new Dictionary<string, string> { ["simulated.keelson/stop-after"] = "2h" });
        await prober.Asked.Task;
        await cluster.Client.DeleteAsync(pod);
        await prober.Stopped.Task;
        await cluster.Client.DeleteAsync(pod, new DeleteOptions { GracePeriodSeconds = 1 });
        while (cluster.Informers.For<Pod>().Lister.Find("default", "sloop")!.Metadata.DeletionGracePeriodSeconds > 1)
        {
            await Task.Delay(20);
        }

        prober.Response.SetResult();
        await cluster.UntilAsync("sloop", static pod => pod is null);
    }

    /// <summary>Goes on for a while after it was stopped.</summary>
    private sealed class SlowProber : IProber
    {
        public TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Stopped { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Response { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task<ProbeAnswer> ProbeAsync(ProbeTarget target, Probe probe, CancellationToken cancellation)
        {
            Asked.TrySetResult();
            await using (cancellation.Register(() => Stopped.TrySetResult()))
            {
                await Response.Task;
            }

            return new ProbeAnswer(true);
        }

        public Task<string> RunHookAsync(
            ProbeTarget target, LifecycleHandler hook, CancellationToken cancellation) => Task.FromResult("");
    }
}
