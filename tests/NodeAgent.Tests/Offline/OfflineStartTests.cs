using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Simulated;
using Keelson.NodeAgent.Tests.Volumes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Offline;

/// <summary>Goal: static pods need no master, and an agent that has started without one registers later.</summary>
[Category("Long")]
public sealed class OfflineStartTests
{
    private const string Node = "simulated-0";

    [Test]
    public async Task StaticPod_StartsAndChangesOffline_AndKeepsRunningAfterTheRegistration()
    {
        string folder = Directory.CreateTempSubdirectory("keelson-offline-").FullName;
        void Write(int version)
        {
            File.WriteAllText(Path.Combine(folder, ".new"), $$$"""
                {"metadata":{"name":"till"},"spec":{"containers":[{"name":"main","image":"till:{{{version}}}"}]}}
                """);
            File.Move(Path.Combine(folder, ".new"), Path.Combine(folder, "till.json"), overwrite: true);
        }

        await using TestCluster cluster = await TestCluster.StartAsync();
        await using var line = new CutLine(cluster.ClientOf(Node), isCut: true);
        NodeAgentOptions options =
            SimulatedNode.Configure(0, line.Client, cluster.Pods, TimeProvider.System, NullLogger.Instance) with
            {
                Settings = new NodeSettings { StaticPodDirectory = folder },
                Contact = line.Contact,
            };
        Task<IReadOnlyList<RuntimeContainer>> ListAsync() => options.Runtime.ListContainersAsync("", default);
        string unknown = await options.Runtime.RunPodSandboxAsync(new() { Pod = new("default", "old", "u") }, default);
        Write(1);

        await using (NodeAgentHost agent = await NodeAgentHost.StartAsync(options))
        {
            await TestClaims.UntilAsync(async () => await ListAsync() is [{ IsRunning: true, SpecImage: "till:1" }]);
            Write(2);
            await TestClaims.UntilAsync(async () => await ListAsync() is [{ IsRunning: true, SpecImage: "till:2" }]);
            string container = (await ListAsync())[0].Id;
            Assert.That(await ListSandboxesAsync(options), Does.Contain(unknown));
            Assert.That(agent.Registered.IsCompleted, Is.False);

            await line.SetAsync(isCut: false);

            Pod mirror = await cluster.UntilAsync($"till-{Node}", static pod => pod?.Status.Phase == "Running");
            Assert.That(mirror.Status.ContainerStatuses![0].ContainerID, Does.EndWith(container));
            await TestClaims.UntilAsync(async () => !(await ListSandboxesAsync(options)).Contains(unknown));
        }

        Directory.Delete(folder, recursive: true);
    }

    private static async Task<string[]> ListSandboxesAsync(NodeAgentOptions options) =>
        [.. (await options.Runtime.ListPodSandboxAsync("", default)).Select(static sandbox => sandbox.Id)];
}
