using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Nodes;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Tests.Configs;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: a node's status does not wait for the next heartbeat when others write the node too.</summary>
[Category("Long")]
public sealed class NodeReportsTests
{
    [Test]
    public async Task Status_ThatMeetsAnotherWrite_IsRepeatedWithinThePeriod()
    {
        await using RecordingNode node = await RecordingNode.StartAsync();
        AgentContext plain = node.NewAgent();
        (int looks, var repeated) = (0, new TaskCompletionSource());
        async Task<string> LookAsync()
        {
            // The first look is the registration's. The second comes between a heartbeat's read and its write.
            if (++looks == 2)
            {
                await plain.Node.AnnotateAsync("example.org/other", "write", default);
            }
            else if (looks > 2)
            {
                repeated.TrySetResult();
            }

            return "";
        }

        var pulled = new RuntimeImage("sha256:1") { Names = ["changes/the:status"] };
        AgentContext agent = plain with
        {
            Runtime = ScriptedRuntime.Of((call, _) => call == nameof(IContainerRuntime.StatusAsync)
                ? LookAsync()
                : Task.FromResult<IReadOnlyList<RuntimeImage>>(looks < 2 ? [] : [pulled])),
        };
        var reports = new NodeReports(agent, MachineDescription.Read(["127.0.0.1"])) { OnNodeRead = static _ => { } };
        await reports.RegisterAsync(default);
        using var stop = new CancellationTokenSource();
        reports.Hasten();
        Task running = reports.RunAsync(stop.Token);

        await repeated.Task.WaitAsync(TimeSpan.FromSeconds(9));

        await stop.CancelAsync();
        await Assert.CatchAsync<OperationCanceledException>(() => running);
    }
}
