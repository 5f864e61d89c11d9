using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.Hosting.Manifests;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Support;

namespace Keelson.Hosting.Tests.Manifests;

/// <summary>Goal: a master says what the Gateway API lacks, and notices when that comes.</summary>
[Category("Long")]
internal sealed class GatewayDefinitionsTests : HostFixture
{
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    private static readonly ListRequest Classes = new(PartialObjectMetadata.Describe(
        new() { Group = "gateway.networking.k8s.io", Version = "v1", Kind = "GatewayClass" },
        "gatewayclasses",
        false,
        []));

    [Test]
    public async Task Definitions_MissingThenTooOld_AreNamed_UntilAllAreThere_AndTheClassIsMade()
    {
        await using ControlPlaneHost plane = await StartAsync(Options with { HasGatewayApi = true });
        await UntilTroubleAsync("its definitions are not installed");
        Assert.That(Troubles.ReadAll(Root).Single().Advice, Is.EqualTo(GatewayDefinitions.InstallCommand));

        await ApplyAsync(plane, GatewayStandIns.Write(hasTlsRoutes: false));
        await UntilTroubleAsync("lack: TLSRoute v1");
        await ApplyAsync(plane, GatewayStandIns.Write());
        await AdvanceUntilAsync(Step, () => Troubles.ReadAll(Root) is []);

        Assert.That(
            (await plane.Admin.Connection.ListAsync(Classes, default)).Items.Single().Metadata.Name,
            Is.EqualTo("traefik"));
    }

    [Test]
    public async Task Setting_DroppedAgain_LeavesTraefikAsItWasWithout()
    {
        Container before = await StartTraefikAsync(hasGateways: false, port: 8000);
        Container with = await StartTraefikAsync(hasGateways: true, port: 80);
        Container after = await StartTraefikAsync(hasGateways: false, port: 8000);

        Assert.That(with.Args, Does.Contain("--providers.kubernetesgateway=true"));
        Assert.That(after.Args, Is.EqualTo(before.Args).And.None.Contain("gateway"));
        Assert.That(after.Ports, Has.Count.EqualTo(before.Ports!.Count));
        Assert.That(Troubles.ReadAll(Root), Is.Empty);
    }

    private static async Task ApplyAsync(ControlPlaneHost plane, string text)
    {
        foreach (ManifestObject manifest in ManifestObject.Parse(text, "stand-ins"))
        {
            await new ManifestClient(plane.Admin, "test").ApplyAsync(manifest, default);
        }
    }

    private Task UntilTroubleAsync(string end) => AdvanceUntilAsync(
        Step, () => Troubles.ReadAll(Root) is [var trouble] && trouble.Text.EndsWith(end, StringComparison.Ordinal));

    private async Task<Container> StartTraefikAsync(bool hasGateways, int port)
    {
        await using ControlPlaneHost plane =
            await StartAsync(Options with { HasIngressController = true, HasGatewayApi = hasGateways });
        Container? found = null;
        await AdvanceUntilAsync(Step, async () =>
        {
            found = (await plane.Admin.FindAsync<DaemonSet>("ingress", "traefik"))?.Spec.Template.Spec.Containers![0];
            return found?.Args?.Contains($"--entrypoints.web.address=:{port}") == true;
        });
        return found!;
    }
}
