using System.Net;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Simulated;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: the agent learns what happened while the runtime could not tell it.</summary>
[Category("Long")]
public sealed class RuntimeEventTests
{
    private const string Name = "skerry";

    [Test]
    public async Task Container_ThatEndedDuringAnInterruption_IsNoticed()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        var simulated = new SimulatedRuntime(Name, IPNetwork.Parse("10.9.0.0/24"), TimeProvider.System);
        IContainerRuntime runtime = InterruptedRuntime.Over(simulated);
        await using NodeAgentHost node = await NodeAgentHost.StartAsync(new NodeAgentOptions
        {
            NodeName = Name,
            Client = cluster.ClientOf(Name),
            Pods = cluster.Pods,
            Runtime = runtime,
            Prober = simulated,
            Node = MachineDescription.Read(["127.0.0.1"]),
            Logger = NullLogger.Instance,
        });
        await cluster.RunAsync(
            Name,
            "sloop",
            "'containers':[{'name':'main','image':'x'}],'restartPolicy':'Never'",
            new Dictionary<string, string> { ["simulated.keelson/run-for"] = "2s" });
        await cluster.UntilAsync("sloop", static pod => pod?.Status.Phase == "Running");
        await UntilEndedAsync(runtime);
        ((InterruptedRuntime)runtime).Interrupt();
        await cluster.UntilAsync("sloop", static pod => pod?.Status.Phase == "Succeeded");
    }

    private static async Task UntilEndedAsync(IContainerRuntime runtime)
    {
        while ((await runtime.ListContainersAsync("", CancellationToken.None))
            .Any(static container => container.IsRunning))
        {
            await Task.Delay(20);
        }
    }
}
