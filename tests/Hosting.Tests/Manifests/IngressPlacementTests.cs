using Keelson.Hosting.Local;
using Keelson.Hosting.Manifests;
using Keelson.Hosting.Tests.Upgrades;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Tests.Manifests;

/// <summary>Goal: every node takes ports 80 and 443, and only trusted ones get a token that reads Secrets.</summary>
[Category("Long")]
internal sealed class IngressPlacementTests : HostFixture
{
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    [Test]
    public async Task Traefik_RunsOnMastersAndTrustedNodes_AndOtherNodesGetAPodWithoutAToken()
    {
        await using ControlPlaneHost plane =
            await StartAsync(Options with { HasGatewayApi = true, SimulatedNodes = 3 });
        List<Node> nodes = [];
        await AdvanceUntilAsync(
            Step, async () => (nodes = [.. (await plane.Admin.ListAsync<Node>()).Items]).Count == 3);
        await LabelAsync(plane, nodes[0], NodeFacts.MasterLabel);
        await LabelAsync(plane, nodes[1], IngressPlacement.TrustLabel);

        Pod[] pods = [];
        string[] AccountsOn(Node node) =>
            [.. from pod in pods where pod.Spec.NodeName == node.Metadata.Name select pod.Spec.ServiceAccountName];
        await AdvanceUntilAsync(Step, async () =>
        {
            pods = [.. (await plane.Admin.ListAsync<Pod>("ingress")).Items];
            return nodes.Select(AccountsOn).ToArray() is [["traefik"], ["traefik"], ["default"]];
        });

        Pod forwarder = pods.Single(pod => pod.Spec.NodeName == nodes[2].Metadata.Name);
        Assert.That(forwarder.Spec.Volumes!.Select(static volume => volume.Name), Is.EqualTo(["routes"]));
        Assert.That(
            pods.Select(static pod => string.Join(' ', pod.Spec.Containers![0].Ports!.Select(port => port.HostPort))),
            Is.All.EqualTo("80 443 0"));
    }

    [Test]
    public async Task Manifest_WaitsUntilAnUpgradeCannotGoBack()
    {
        await using (ControlPlaneHost former = await StartAsync(Options))
        {
            await UpgradeSample.SetStageAsync(former, RolloutStage.Upgrading);
        }

        string folder = Directory.CreateDirectory(Path.Combine(Root, "manifests")).FullName;
        await File.WriteAllTextAsync($"{folder}/own.yaml", "{apiVersion: v1, kind: Namespace, metadata: {name: own}}");
        await using ControlPlaneHost plane =
            await StartAsync(Options with { HasIngressController = true, ManifestDirectory = folder });
        await AdvanceUntilAsync(Step, () => ManifestResult.ReadAll(Root).Length > 0);
        Assert.That(await plane.Admin.FindAsync<Namespace>("", "ingress"), Is.Null);

        await UpgradeSample.SetStageAsync(plane, RolloutStage.Done);
        await AdvanceUntilAsync(
            Step, async () => await plane.Admin.FindAsync<DaemonSet>("ingress", "traefik-forwarder") is not null);
    }

    [Test]
    public async Task Status_Warns_WhileTraefikHasNoNode()
    {
        await using ControlPlaneHost plane = await StartAsync(Options with { HasControllers = false });
        Node node = await plane.Admin.CreateAsync(new Node { Metadata = { Name = "shop" } });
        var placement = new IngressPlacement(plane.Admin, new Troubles(Root, Assert.Fail), Clock);
        using var stop = new CancellationTokenSource();
        Task running = placement.RunAsync(stop.Token);
        await AdvanceUntilAsync(Step, () => Troubles.ReadAll(Root) is [{ Topic: "Ingress" }]);

        await LabelAsync(plane, node, IngressPlacement.TrustLabel);
        await AdvanceUntilAsync(Step, () => Troubles.ReadAll(Root) is []);
        await stop.CancelAsync();
        await Assert.ThatAsync(() => running, Throws.InstanceOf<OperationCanceledException>());
    }

    private static Task<Node> LabelAsync(ControlPlaneHost plane, Node node, string label) => plane.Admin.PatchAsync(
        node,
        System.Text.Encoding.UTF8.GetBytes($$"""{"metadata":{"labels":{"{{label}}":""} } }"""),
        Client.PatchType.Merge);
}
