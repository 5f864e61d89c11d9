using System.Net;
using Keelson.Client;
using Keelson.NodeAgent.Simulated;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: a node's responses are never older than the status that a client has read.</summary>
public sealed class ReportedStatusTests
{
    private const string Name = "tally";

    [Test]
    public async Task Logs_NameTheReason_WhoseWriteHasNotReturned()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        var said = new TaskCompletionSource<string>();
        var connection = new InterceptedConnection(cluster.ClientOf(Name).Connection, async request =>
        {
            if (request.Body is Pod { Status.ContainerStatuses: [{ State.Waiting.Reason: "ErrImageNeverPull" }] })
            {
                said.TrySetResult(await cluster.ReadLogAsync("silent", ""));
            }
        });
        var runtime = new SimulatedRuntime(Name, IPNetwork.Parse("10.9.0.0/24"), TimeProvider.System);
        await using NodeAgentHost node = await NodeAgentHost.StartAsync(new NodeAgentOptions
        {
            NodeName = Name,
            Client = new ApiClient(connection),
            Pods = cluster.Pods,
            Runtime = runtime,
            Prober = runtime,
            Node = MachineDescription.Read(["127.0.0.1"]),
            Server = new(new IPEndPoint(IPAddress.Loopback, 0), cluster.Certificates.ServeNode(IPAddress.Loopback)),
            Logger = NullLogger.Instance,
        });
        await cluster.RunAsync(
            Name,
            "silent",
            "'containers':[{'name':'main','image':'simulated.keelson/missing','imagePullPolicy':'Never'}]");
        Assert.That(
            await said.Task.WaitAsync(TimeSpan.FromMinutes(1)), Does.Contain("is waiting to start: ErrImageNeverPull"));
    }
}
