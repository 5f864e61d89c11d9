using Keelson.Client;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Nodes;
using Keelson.Machines;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Tests;

/// <summary>Goal: a whole control plane runs inside a test, on the test's clock.</summary>
internal sealed class ControlPlaneHostTests : HostFixture
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    [Test]
    public async Task Deployment_RunsOnSimulatedNodes_AndMovesOffADrainedOne()
    {
        await using ControlPlaneHost plane = await StartAsync(Options with { SimulatedNodes = 2 });
        var client = ApiClient.FromKubeconfig(plane.Server.KubeconfigPath);
        await client.CreateAsync(new Deployment
        {
            Metadata = new() { Namespace = "default", Name = "web" },
            Spec = new()
            {
                Replicas = 3,
                Selector = new() { MatchLabels = new() { ["app"] = "web" } },
                Template = new() { Metadata = new() { Labels = new() { ["app"] = "web" } }, Spec = WebPod() },
            },
        });
        await AdvanceUntilAsync(
            Step, async () => (await client.GetAsync<Deployment>("default", "web")).Status.ReadyReplicas == 3);

        string name = (await client.ListAsync<Pod>()).Items[0].Spec.NodeName;
        Task drain = new NodeDrain(client, name, TextWriter.Null, Clock)
            .RunAsync(await client.GetAsync<Node>("", name), TimeSpan.FromHours(1));
        await AdvanceUntilAsync(Step, async () => drain.IsCompleted && (await client.ListAsync<Pod>()).Items
            .Count(pod => pod.Spec.NodeName != name && pod.Status.Phase == "Running") == 3);
        await drain;
    }

    [Test]
    public async Task Objects_AreDatedByTheHostsClock()
    {
        Clock.Advance(TimeSpan.FromDays(3));
        await using ControlPlaneHost plane = await StartAsync(Options);
        Namespace created = await plane.Admin.CreateAsync(new Namespace { Metadata = new() { Name = "dated" } });
        Assert.That(created.Metadata.CreationTimestamp, Is.EqualTo(Clock.GetUtcNow()).Within(1).Seconds);
    }

    [Test]
    public async Task Start_AfterAFailedOne_FindsTheDirectoryFreeAndTheObjectsKept()
    {
        await using (ControlPlaneHost first = await StartAsync(Options))
        {
            await first.Admin.CreateAsync(new ConfigMap { Metadata = new() { Namespace = "default", Name = "kept" } });
            await Assert.ThatAsync(() => StartAsync(Options), Throws.TypeOf<StoreStartException>());
            await first.StopAsync("test");
        }

        await Assert.ThatAsync(
            () => StartAsync(Options with { ConfigureApiServer = api => api with { TokenFile = $"{Root}/none" } }),
            Throws.InstanceOf<IOException>());
        await using ControlPlaneHost second = await StartAsync(Options);
        Assert.That(await second.Admin.FindAsync<ConfigMap>("default", "kept"), Is.Not.Null);
    }

    [Test]
    public async Task Start_CancelledWithoutItsExternalStore_ReleasesTheDirectory()
    {
        using var stop = new CancellationTokenSource();
        Task start = MasterAdministration.StartMasterAsync(
            Options with { ExternalStore = new($"unix://{Root}/none.sock") }, new HostContext(Clock), stop.Token);
        await stop.CancelAsync();
        await Assert.ThatAsync(() => start, Throws.InstanceOf<OperationCanceledException>());
        MachineLife.In(Root).Hold().Dispose();
    }
}
