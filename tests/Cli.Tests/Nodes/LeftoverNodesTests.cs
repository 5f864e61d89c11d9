using Keelson.Client;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Cli.Tests.Nodes;

/// <summary>Goal: nodes that only an earlier start ran get no pods.</summary>
[Category("Native")]
internal sealed class LeftoverNodesTests
{
    private string _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = Directory.CreateTempSubdirectory("keelson-earlier-").FullName;

    [TearDown]
    public void DeleteDirectory() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task SecondStart_RemovesSimulatedNodesWithTheirPods_AndGivesTheMachineUp()
    {
        var machine = new Node { Metadata = new ObjectMeta { Name = Environment.MachineName.ToLowerInvariant() } };
        machine.Status.DaemonEndpoints.KubeletEndpoint.Port = 1;
        machine.Status.Conditions = [new NodeCondition { Type = "Ready", Status = "True" }];
        var pod = new Pod { Metadata = new ObjectMeta { Namespace = "default", Name = "cook" } };
        pod.Spec.NodeName = "simulated-1";
        pod.Spec.Containers = [new Container { Name = "main", Image = "cook" }];
        await RunAsync(nodes: 2, async client =>
        {
            await client.CreateAsync(machine);
            await client.CreateAsync(pod);
        });
        await RunAsync(nodes: 1, async client =>
        {
            IReadOnlyList<Node> nodes = (await client.ListAsync<Node>()).Items;
            Assert.That(
                nodes.Select(static node => node.Metadata.Name),
                Is.EquivalentTo([machine.Metadata.Name, "simulated-0"]));
            Assert.That(
                nodes.Single(node => node.Metadata.Name == machine.Metadata.Name).Status.Conditions![0].Status,
                Is.EqualTo("Unknown"));
            Assert.That((await client.ListAsync<Pod>()).Items, Is.Empty);
        });
    }

    private async Task RunAsync(int nodes, Func<ApiClient, Task> use)
    {
        using var server = KeelsonProcess.Start(
            "up", "--data-dir", _directory, "--api-port", "0", "--simulated-nodes", $"{nodes}");
        await server.WaitForLineAsync("ready");
        await use(ApiClient.FromKubeconfig(Path.Combine(_directory, "admin.kubeconfig")));
        server.Terminate();
        await server.WaitForExitAsync();
    }
}
