using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Devices.ListerMessages;
using Keelson.NodeAgent.Devices.PluginMessages;
using Keelson.NodeAgent.Tests.Volumes;
using Keelson.Objects.MetaV1;
using Keelson.Objects.ResourceV1;
using static Keelson.NodeAgent.Tests.Devices.TestDevices;

namespace Keelson.NodeAgent.Tests.Devices;

/// <summary>Goal: a pod gets devices that no other pod has, and gives them back, whatever restarts meanwhile.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.Children)]
[Category("System")]
public sealed class DeviceTests
{
    private VolumeNode _node = null!;

    private TestCluster Cluster => _node.Cluster;

    [SetUp]
    public async Task StartAsync() => _node = await VolumeNode.StartAsync();

    [TearDown]
    public async Task StopAsync() => await (_node?.DisposeAsync() ?? default);

    [Test]
    public async Task Node_OffersTheHealthyDevices_OfAPluginThatRuns()
    {
        await using TestPlugin plugin = await StartPluginAsync();
        plugin.SetHealthy("ab");
        await Cluster.OffersAsync(VolumeNode.Name, 3, 2);
        await RunAsync("one", Limit(1));
        await _node.RunningAsync("one");
        Assert.That(plugin.Calls, Is.EqualTo(["allocate b", "start b"]));
        await plugin.DisposeAsync();
        await Cluster.OffersAsync(VolumeNode.Name, 3, 0);
    }

    [Test]
    public async Task Status_SaysWhenADevice_BecomesUnhealthy()
    {
        await using TestPlugin plugin = await StartPluginAsync();
        await RunAsync("one", Limit(1));
        Task ReportsAsync(string health) => Cluster.UntilAsync("one", pod =>
            pod?.Status.ContainerStatuses?[0].AllocatedResourcesStatus is [{ Resources: [{ ResourceID: "c" } device] }]
            && device.Health == health);

        await ReportsAsync("Healthy");
        plugin.SetHealthy("ab");
        await ReportsAsync("Unhealthy");
    }

    [Test]
    public async Task Status_OfAClaimsDevice_FollowsItsDriver_UntilTheReportExpiresOrTheDriverGoes()
    {
        await using TestPlugin driver = await new TestPlugin(_node.Data).StartDriverAsync();
        await Cluster.AllocateAsync("own", await RunAsync("one", UsesClaim, Claim("own")));
        Task ReportsAsync(string health, string? message = null) => Cluster.UntilAsync("one", pod =>
            pod?.Status.ContainerStatuses?[0].AllocatedResourcesStatus
                is [{ Name: "claim:gpu/r", Resources: [{ ResourceID: "d.io/gpu=a" } device] }]
            && (device.Health, device.Message) == (health, message));

        await ReportsAsync("Unknown");
        driver.Report(health: 2, new string('é', 600), timeoutSeconds: 600);
        await ReportsAsync("Unhealthy", new string('é', 510) + "...");
        driver.Report(health: 2, timeoutSeconds: 1);
        await ReportsAsync("Unknown");
        driver.Report(health: 1, timeoutSeconds: 600);
        await ReportsAsync("Healthy");
        await driver.DisposeAsync();
        await ReportsAsync("Unknown");
    }

    [Test]
    public async Task Plugin_WithANameOfKubernetes_IsRefused()
    {
        await using var plugin = new TestPlugin(_node.Data);
        await Assert.ThatAsync(
            () => plugin.StartPluginAsync("cpu"),
            Throws.TypeOf<DriverException>().With.Message.Contains("\"cpu\" is invalid"));
    }

    [Test]
    public async Task Devices_StayWithTheirPod_WhenAgentAndPluginRestart()
    {
        await using (await StartPluginAsync())
        {
            await RunAsync(
                "old",
                Limit(2),
                $",'initContainers':[{{'name':'side','image':'x','restartPolicy':'Always'{Limit(0)}}}]");
            await _node.RunningAsync("old");
            await _node.StopAgentAsync();
        }

        await _node.StartAgentAsync();
        await Cluster.OffersAsync(VolumeNode.Name, 3, 0);
        await using TestPlugin plugin = await StartPluginAsync();
        await RunAsync("new", Limit(1));
        await _node.RunningAsync("new");
        Assert.That(await ListAsync(), Is.EquivalentTo(["old c", "old b", "new a"]));
    }

    [Test]
    public async Task Pod_AfterAReboot_WaitsForItsPlugin()
    {
        await using (await StartPluginAsync())
        {
            await RunAsync("job", Limit(1));
            await _node.RunningAsync("job");
            await _node.EndPodsAsync();
            await _node.StopAgentAsync();
        }

        await _node.StartAgentAsync();
        await Cluster.EventAsync(
            "job",
            "FailedAllocateDevices",
            "Failed to allocate devices: the device plugin for d.io/gpu is not running");
        await using TestPlugin plugin = await StartPluginAsync();
        await UntilAsync(() => Task.FromResult(plugin.Calls.Contains("start c")));
    }

    [Test]
    public async Task InitContainer_LendsItsDevices_AndAPodThatHasEndedReturnsThem()
    {
        await using TestPlugin plugin = await StartPluginAsync();
        string spec = $"'restartPolicy':'Never','automountServiceAccountToken':false,'containers':[{{'name':'main',"
            + $"'image':'x'{Limit(3)}}}],"
            + $"'initContainers':[{{'name':'init','image':'x'{Limit(2)}}}]";
        await Cluster.RunAsync(VolumeNode.Name, "first", spec, new() { ["simulated.keelson/run-for"] = "1ms" });
        await Cluster.UntilAsync("first", static pod => pod?.Status.Phase == "Succeeded");
        Assert.That(plugin.Calls.Take(2), Is.EqualTo(["allocate c,b", "allocate c,b,a"]));
        await RunAsync("second", Limit(3));
        await _node.RunningAsync("second");
    }

    [TestCase("v1")]
    [TestCase("v1beta1")]
    public async Task Claim_IsReleased_AfterItsLastPod_AlsoByTheNextAgent(string version)
    {
        await using TestPlugin driver = await new TestPlugin(_node.Data).StartDriverAsync(version);
        Pod[] pods = [await RunAsync("one", UsesClaim, Claim("both")), await RunAsync("two", "", Claim("both"))];
        await Cluster.AllocateAsync("both", pods);
        await Task.WhenAll(_node.RunningAsync("one"), _node.RunningAsync("two"));
        await _node.StopAgentAsync();
        await _node.StartAgentAsync();
        await _node.DeleteAsync(pods[1]);
        Assert.That(await ListAsync(), Is.EqualTo(["one d.io/gpu=a"]));
        Assert.That(driver.Calls, Has.None.StartsWith("unprepare"));
        await _node.DeleteAsync(pods[0]);
        Assert.That(driver.Calls.Last(), Is.EqualTo("unprepare both"));
    }

    [Test]
    public async Task Claim_ThatIsNotReservedForThePod_IsNotPrepared()
    {
        await using TestPlugin driver = await new TestPlugin(_node.Data).StartDriverAsync();
        await Cluster.AllocateAsync("theirs");
        Pod pod = await RunAsync("thief", UsesClaim, Claim("theirs"));
        await Cluster.EventAsync(
            "thief",
            "FailedPrepareDynamicResources",
            $"Failed to prepare dynamic resources: pod thief ({pod.Metadata.Uid}) is not allowed");
        Assert.That(driver.Calls, Is.Empty);
    }

    [Test]
    public async Task Device_ThatItsDriverHasNotReleased_GoesToNoOtherClaim()
    {
        await using TestPlugin driver = await new TestPlugin(_node.Data).StartDriverAsync();
        Pod first = await RunAsync("first", UsesClaim, Claim("first"));
        await Cluster.AllocateAsync("first", first);
        await _node.RunningAsync("first");
        driver.Error = "busy";
        await Cluster.Client.DeleteAsync(first, new DeleteOptions { GracePeriodSeconds = 0 });
        await Cluster.AllocateAsync("second", await RunAsync("second", UsesClaim, Claim("second")));
        await Cluster.EventAsync(
            "second",
            "FailedPrepareDynamicResources",
            "Failed to prepare dynamic resources: the devices of ResourceClaim default/first are not released");
        driver.Error = "";
        await _node.RunningAsync("second");
        Assert.That(driver.Calls.TakeLast(2), Is.EqualTo(["unprepare first", "prepare second"]));
    }

    [Test]
    public async Task Slices_OfADriverThatStaysAway_AreDeleted()
    {
        foreach (string driver in (string[])["d.io", "gone.io"])
        {
            await Cluster.Client.CreateAsync(new ResourceSlice
            {
                Metadata = { Name = driver },
                Spec = { Driver = driver, NodeName = VolumeNode.Name, Pool = { Name = "p", ResourceSliceCount = 1 } },
            });
        }

        await using TestPlugin plugin = await new TestPlugin(_node.Data).StartDriverAsync();
        await _node.StopAgentAsync();
        _node.DriverAbsenceMax = TimeSpan.FromSeconds(5);
        await _node.StartAgentAsync();
        await UntilAsync(async () => await Cluster.Client.FindAsync<ResourceSlice>("", "gone.io") is null);
        Assert.That(await Cluster.Client.FindAsync<ResourceSlice>("", "d.io"), Is.Not.Null);
    }

    private async Task<TestPlugin> StartPluginAsync()
    {
        TestPlugin plugin = await new TestPlugin(_node.Data).StartPluginAsync();
        await Cluster.OffersAsync(VolumeNode.Name, 3, 3);
        return plugin;
    }

    private Task<Pod> RunAsync(string name, string container, string spec = "") => Cluster.RunAsync(
        VolumeNode.Name,
        name,
        $"'automountServiceAccountToken':false,'containers':[{{'name':'main','image':'x'{container}}}]{spec}");

    /// <summary>What a monitoring agent is told, as "POD DEVICE".</summary>
    private async Task<string[]> ListAsync() =>
    [
        .. from pod in (await TestPlugin.CallAsync(
            $"{_node.Data}/pod-resources/kubelet.sock",
            "v1.PodResourcesLister",
            "List",
            new Empty(),
            ListResponse.Parser)).Pods
           from container in pod.Containers
           from device in container.Devices.SelectMany(static each => each.DeviceIds).Concat(
               container.DynamicResources.SelectMany(static claim => claim.Devices).Select(
                   static each => each.CdiDevices[0].Name))
           select $"{pod.Name} {device}",
    ];
}
