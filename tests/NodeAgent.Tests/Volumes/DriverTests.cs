using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Csi.Messages;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Volumes.Drivers;
using Keelson.Objects.StorageV1;
using Keelson.Rpc;
using Node = Keelson.Objects.CoreV1.Node;

namespace Keelson.NodeAgent.Tests.Volumes;

/// <summary>Goal: a node registers CSI drivers, and calls them as the kubelet does, whatever they answer.</summary>
[Parallelizable(ParallelScope.Children)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("System")]
public sealed class DriverTests
{
    private const string Driver = "hold.example";
    private const string NoAttach = "'attachRequired':false";

    private VolumeNode _node = null!;
    private TestDriver _driver = null!;

    private TestCluster Cluster => _node.Cluster;

    [SetUp]
    public async Task StartAsync()
    {
        _node = await VolumeNode.StartAsync();
        _driver = await new TestDriver(Driver, _node.Data).StartAsync();
    }

    [TearDown]
    public async Task StopAsync()
    {
        if (_driver is not null)
        {
            await _driver.DisposeAsync();
        }

        if (_node is not null)
        {
            await _node.DisposeAsync();
        }
    }

    [Test]
    public async Task Driver_IsListed_WhileItsSocketIsThere()
    {
        Assert.That((await RegisteredAsync(_driver)).PluginRegistered);
        CSINodeDriver entry = (await ListedAsync()).Single();
        Assert.That((entry.Name, entry.NodeID, entry.Allocatable!.Count), Is.EqualTo((Driver, "berth-1", 9)));
        Assert.That(entry.TopologyKeys, Is.EqualTo(["hold.example/zone"]));
        Node node = await NodeAsync();
        Assert.That(node.Metadata.Labels!["hold.example/zone"], Is.EqualTo("north"));
        Assert.That(node.Metadata.Annotations!["csi.volume.kubernetes.io/nodeid"], Does.Contain("\"berth-1\""));

        await using TestDriver south = await new TestDriver("south", _node.Data) { Zone = "south" }.StartAsync();
        await using TestDriver old = await new TestDriver("old", _node.Data) { Version = "0.3.0" }.StartAsync();
        Assert.That((await RegisteredAsync(south)).Error, Does.StartWith("detected topology value collision"));
        Assert.That((await RegisteredAsync(old)).Error, Does.StartWith("could not find a supported version"));

        await _driver.DisposeAsync();
        await TestClaims.UntilAsync(async () => await ListedAsync() is []);
    }

    [Test]
    public async Task Attachment_RefusedForLackOfRoom_CorrectsTheLimit_AndRejectsThePod()
    {
        await DescribeAsync("'nodeAllocatableUpdatePeriodSeconds':3600");
        await _node.StopAgentAsync();
        _node.DriverTimeout = TimeSpan.FromSeconds(3);
        await _node.StartAgentAsync();
        await BindAsync();
        await _node.RunAsync("data");
        await Cluster.EventAsync("data", "FailedMount", "MountVolume.WaitForAttach failed");

        _driver.VolumesMax = 2;
        VolumeAttachment attachment = await CreateAttachmentAsync();
        attachment.Status.AttachError = new() { ErrorCode = (int)StatusCode.ResourceExhausted };
        await Cluster.Client.UpdateStatusAsync(attachment);
        await Cluster.UntilAsync(
            "data", static pod => pod?.Status is { Phase: "Failed", Reason: "VolumeAttachmentLimitExceeded" });
        Assert.That((await ListedAsync()).Single().Allocatable!.Count, Is.EqualTo(2));
    }

    [Test]
    public async Task Volume_IsAwaited_StagedOnce_AndGivenBackByItsLastPod()
    {
        await RegisteredAsync(_driver);
        await Cluster.Client.CreateAsync(TestClaims.Read<Secret>(
            "{'metadata':{'name':'key','namespace':'kube-system'},'stringData':{'word':'ahoy'}}"));
        await BindAsync(",'fsType':'ext4','nodeStageSecretRef':{'namespace':'kube-system','name':'key'}",
            ",'mountOptions':['noatime']");
        Pod first = await _node.RunAsync("data", spec: ",'securityContext':{'fsGroup':77}");
        await TestClaims.UntilAsync(async () =>
            (await NodeAsync()).Status.VolumesInUse is ["kubernetes.io/csi/hold.example^7"]);
        Assert.That(_driver.CallSequence, Is.Empty, "it is not attached");
        await AttachAsync();
        await _node.RunningAsync("data");
        Pod second = await _node.RunAsync("second", "data");
        await _node.RunningAsync("second");

        NodeStageVolumeRequest stage = _driver.Requests<NodeStageVolumeRequest>().Single();
        Assert.That((stage.Secrets["word"], stage.PublishContext["slot"]), Is.EqualTo(("ahoy", "3")));
        Assert.That(stage.VolumeCapability.Mount.MountFlags, Is.EqualTo(["noatime"]));
        Assert.That(NativeFiles.GroupOf(_driver.FolderOf("7")), Is.EqualTo(77));
        await _node.DeleteAsync(first);
        Assert.That(_driver.CallSequence, Is.EqualTo("Stage Publish Publish Unpublish"));
        await _node.DeleteAsync(second);
        await CalledAsync("Stage Publish Publish Unpublish Unpublish Unstage");
        await TestClaims.UntilAsync(async () => (await NodeAsync()).Status.VolumesInUse is null or []);
    }

    [Test]
    public async Task InlineVolume_GetsPodTokensAndSecret_AgainAndAgain()
    {
        const string Source = $"'csi':{{'driver':'{Driver}','readOnly':true,'nodePublishSecretRef':{{'name':'key'}}}}";
        await Cluster.Client.CreateAsync(new ServiceAccount { Metadata = { Name = "cook", Namespace = "default" } });
        await Cluster.Client.CreateAsync(TestClaims.Read<Secret>(
            "{'metadata':{'name':'key','namespace':'default'},'stringData':{'word':'ahoy'}}"));
        Pod pod = await _node.RunWithAsync("inline", Source, ",'serviceAccountName':'cook'");
        await Cluster.EventAsync("inline", "FailedMount", "MountVolume.SetUp failed for volume \"v\" : volume mode "
            + "\"Ephemeral\" not supported by driver hold.example (no CSIDriver object)");
        await DescribeAsync("'volumeLifecycleModes':['Ephemeral'],'podInfoOnMount':true,'requiresRepublish':true,"
            + "'tokenRequests':[{'audience':'vault'}]");
        await TestClaims.UntilAsync(() => _driver.CallSequence.StartsWith("Publish Publish"));

        NodePublishVolumeRequest request = _driver.Requests<NodePublishVolumeRequest>()[1];
        Assert.That((request.Readonly, request.Secrets["word"]), Is.EqualTo((true, "ahoy")));
        Assert.That(request.VolumeContext["csi.storage.k8s.io/pod.uid"], Is.EqualTo(pod.Metadata.Uid));
        Assert.That(request.VolumeContext["csi.storage.k8s.io/ephemeral"], Is.EqualTo("true"));
        Assert.That(request.VolumeContext["csi.storage.k8s.io/serviceAccount.tokens"],
            Does.Match("^{\"vault\":{\"token\":\"ey.*\",\"expirationTimestamp\":\"20.*Z\"}}$"));
        await _node.DeleteAsync(pod);
        Assert.That(_driver.CallSequence, Does.EndWith("Publish Unpublish"));
    }

    [Test]
    public async Task Tokens_AreAmongTheSecrets_IfTheDriverAsks()
    {
        const string Key = "csi.storage.k8s.io/serviceAccount.tokens";
        await DescribeAsync($"{NoAttach},'serviceAccountTokenInSecrets':true,'tokenRequests':[{{'audience':'vault'}}]");
        await BindAsync("");
        await Cluster.Client.CreateAsync(new ServiceAccount { Metadata = { Name = "mate", Namespace = "default" } });
        await _node.RunAsync("data", spec: ",'serviceAccountName':'mate'");
        await _node.RunningAsync("data");

        NodePublishVolumeRequest request = _driver.Requests<NodePublishVolumeRequest>()[0];
        Assert.That(
            (request.Secrets.ContainsKey(Key), request.VolumeContext.ContainsKey(Key)), Is.EqualTo((true, false)));
    }

    [TestCase("'fsGroupPolicy':'File'", "", false, 77u)]
    [TestCase("'fsGroupPolicy':'None'", ",'fsType':'ext4'", false, 0u)]
    [TestCase("'fsGroupPolicy':'ReadWriteOnceWithFSType'", "", false, 0u)]
    [TestCase("'fsGroupPolicy':'File'", "", true, 0u)]
    public async Task Group_IsGiven_AsTheDriverWants(string policy, string source, bool isByDriver, uint group)
    {
        _driver.Capabilities = isByDriver ? [NodeCall.VolumeMountGroup] : [];
        await DescribeAsync($"{NoAttach},{policy}");
        await BindAsync(source);
        await _node.RunAsync("data", spec: ",'securityContext':{'fsGroup':77}");
        await _node.RunningAsync("data");
        Assert.That(NativeFiles.GroupOf(_driver.FolderOf("7")), Is.EqualTo(group));
        Assert.That(_driver.Requests<NodePublishVolumeRequest>()[0].VolumeCapability.Mount.VolumeMountGroup,
            Is.EqualTo(isByDriver ? "77" : ""));
    }

    [Test]
    public async Task Volume_OnAFullDisk_IsGivenBack()
    {
        Pod pod = await RunAsync();
        File.CreateSymbolicLink($"{CsiRecord.AllOf(_node.Data).Single().RecordFolder}/vol_data.json.new", "/dev/full");
        await _node.DeleteAsync(pod);
        await CalledAsync("Stage Publish Unpublish Unstage");
    }

    [Test]
    public async Task Driver_ThatHangs_HoldsUpNoOtherPod_AndIsAskedToUndo()
    {
        _driver.Errors["NodeStageVolume"] = StatusCode.DeadlineExceeded;
        await DescribeAsync(NoAttach);
        await BindAsync();
        Pod pod = await _node.RunAsync("data");
        await TestClaims.UntilAsync(() => _driver.CallSequence == "Stage");
        _driver.Errors.Clear();
        await Cluster.BindAsync("other", $"'csi':{{'driver':'{Driver}','volumeHandle':'8'}}");
        await _node.RunAsync("other");
        await _node.RunningAsync("other");
        await _node.DeleteAsync(pod);
        await CalledAsync("Stage Stage Publish Unstage");
    }

    [Test]
    public async Task Driver_ThatHangsOrRefuses_IsTheReasonToWait()
    {
        await _node.StopAgentAsync();
        _node.DriverTimeout = TimeSpan.FromSeconds(1);
        await _node.StartAgentAsync();
        _driver.Errors["NodeStageVolume"] = StatusCode.DeadlineExceeded;
        _driver.Errors["NodePublishVolume"] = StatusCode.InvalidArgument;
        await DescribeAsync(NoAttach);
        await BindAsync();
        await _node.RunAsync("data");
        await Cluster.EventAsync("data", "FailedMount", "MountVolume.MountDevice failed for volume \"data\" : "
            + "rpc error: code = DeadlineExceeded desc = context deadline exceeded");
        _driver.Errors.TryRemove("NodeStageVolume", out _);
        await Cluster.EventAsync("data", "FailedMount", "MountVolume.SetUp failed for volume \"data\" : "
            + "rpc error: code = InvalidArgument desc = as the test wants");
    }

    [Test]
    public async Task Pod_OfAMissingDriver_WaitsAndCanBeDeleted()
    {
        await Cluster.Client.CreateAsync(
            TestClaims.Read<CSIDriver>($"{{'metadata':{{'name':'none'}},'spec':{{{NoAttach}}}}}"));
        await Cluster.BindAsync("data", "'csi':{'driver':'none','volumeHandle':'7'}");
        Pod pod = await _node.RunAsync("data");
        await Cluster.EventAsync("data", "FailedMount", "MountVolume.MountDevice failed for volume \"data\" : "
            + "driver name none not found in the list of registered CSI drivers");
        await _node.DeleteAsync(pod);
    }

    [TestCase(StatusCode.Internal)]
    [TestCase(StatusCode.NotFound)]
    public async Task Unstaging_ThatFails_KeepsTheVolumeInUse_ButNotItsPod(StatusCode error)
    {
        await BindAsync();
        await AttachAsync();
        await _node.RunAsync("data");
        _driver.Errors["NodeUnstageVolume"] = error;
        await _node.DeleteAsync(await _node.RunningAsync("data"));
        await _node.StopAgentAsync();
        await _node.StartAgentAsync();
        Assert.That((await NodeAsync()).Status.VolumesInUse, Has.Count.EqualTo(1));
        string staging = CsiRecord.AllToUnstage(_node.Data).Single().Staging;
        Assert.That(VolumeNode.IsMounted(staging));
        _driver.Errors.Clear();
        await TestClaims.UntilAsync(async () => (await NodeAsync()).Status.VolumesInUse is null or []);
        Assert.That(staging, Does.Not.Exist);
    }

    [Test]
    public async Task Unstaging_IsGivenUp_ForANewPodOfTheVolume()
    {
        _driver.Errors["NodeUnstageVolume"] = StatusCode.Internal;
        await _node.DeleteAsync(await RunAsync());
        await _node.RunAsync("second", "data");
        await _node.RunningAsync("second");
        await TestClaims.UntilAsync(() => !CsiRecord.AllToUnstage(_node.Data).Any());
        Assert.That(_driver.CallSequence, Does.EndWith("Unstage Stage Publish"));
    }

    [Test]
    public async Task NodeThatEndsItsPods_StopsContainersInOrder_AndCallsTheDriver()
    {
        await RunAsync();
        await _node.EndPodsAsync();
        Assert.That(_driver.CallSequence, Is.EqualTo("Stage Publish Unpublish Unstage"));
        Assert.That(await _node.Runtime.ListPodSandboxAsync("", default), Is.Empty);
        await Cluster.EventAsync("data", "Killing");
        await _node.StopAgentAsync();
        await _node.StartAgentAsync();
        await CalledAsync("Stage Publish Unpublish Unstage Stage Publish");
    }

    [Test]
    public async Task Claim_ListedReadOnlyAndWritable_IsPublishedWritable()
    {
        await DescribeAsync(NoAttach);
        await BindAsync();
        const string Claim = "'persistentVolumeClaim':{'claimName':'data'";
        await _node.RunWithAsync(
            "data", Claim + ",'readOnly':true}},{'name':'w'," + Claim + "}", mount: "},{'name':'w','mountPath':'/w'");
        await _node.RunningAsync("data");
        Assert.That(
            _driver.Requests<NodePublishVolumeRequest>().Select(static request => request.Readonly), Has.All.False);
    }

    [TestCase(StatusCode.Internal)]
    [TestCase(StatusCode.NotFound)]
    public async Task Pod_Stays_UntilTheDriverHasLetGo(StatusCode error)
    {
        Pod pod = await RunAsync();
        _driver.Errors["NodeUnpublishVolume"] = error;
        await Cluster.Client.DeleteAsync(pod);
        await Cluster.EventAsync("data", "FailedUnmount");
        Assert.That(await Cluster.Client.FindAsync<Pod>("default", "data"), Is.Not.Null);
        _driver.Errors.Clear();
        await Cluster.UntilAsync("data", static pod => pod is null);
    }

    [Test]
    public async Task Volume_IsFoundAgain_AfterARestart_AlsoOfAForgottenPod()
    {
        Pod pod = await RunAsync();
        string target = CsiRecord.AllOf(_node.FolderOf(pod)).Single().Target;
        await File.WriteAllTextAsync(Path.Combine(target, "cargo"), "tea");
        await _node.StopAgentAsync();
        MountPoints.UnmountVolumes(_node.Data);
        await _node.StartAgentAsync();
        await TestClaims.UntilAsync(() => File.Exists(Path.Combine(target, "cargo")));

        await _node.StopAgentAsync();
        await Cluster.Client.DeleteAsync(pod, new Objects.MetaV1.DeleteOptions { GracePeriodSeconds = 0 });
        await _node.StartAgentAsync();
        await TestClaims.UntilAsync(() => !Directory.Exists(_node.FolderOf(pod).Root));
        await CalledAsync("Stage Publish Stage Publish Unpublish Unstage");
        Assert.That(Path.Combine(_driver.FolderOf("7"), "cargo"), Does.Exist);
    }

    [TestCase(StatusCode.OK, "2Gi", null)]
    [TestCase(StatusCode.OutOfRange, "1Gi", "NodeResizeInfeasible")]
    public async Task Volume_Grows_WhenTheResizerHasDoneItsPart(StatusCode response, string size, string? state)
    {
        await RunAsync();
        if (response != StatusCode.OK)
        {
            _driver.Errors["NodeExpandVolume"] = response;
        }

        PersistentVolume volume = await Cluster.Client.GetAsync<PersistentVolume>("", "data");
        volume.Spec.Capacity!["storage"] = Quantity.Parse("2Gi");
        PersistentVolumeClaim claim = await ClaimAsync();
        claim.Status.AllocatedResources = volume.Spec.Capacity;
        claim.Status.AllocatedResourceStatuses = new() { ["storage"] = "NodeResizePending" };
        claim.Status.Conditions = [new() { Type = "FileSystemResizePending", Status = "True" }];
        await Cluster.Client.UpdateStatusAsync(claim);
        await Cluster.Client.UpdateAsync(volume);

        await TestClaims.UntilAsync(async () =>
            (claim = await ClaimAsync()).Status.AllocatedResourceStatuses?.GetValueOrDefault("storage") == state);
        Assert.That(claim.Status.Capacity!["storage"].ToString(), Is.EqualTo(size));
        Assert.That(claim.Status.Conditions ?? [], Has.Count.EqualTo(state is null ? 0 : 2));
        Assert.That(_driver.Requests<NodeExpandVolumeRequest>().Single().CapacityRange.RequiredBytes,
            Is.EqualTo(2L << 30));
        await Cluster.EventAsync("data", state is null ? "FileSystemResizeSuccessful" : "VolumeResizeFailed");
    }

    private static async Task<RegistrationStatus> RegisteredAsync(TestDriver driver)
    {
        await TestClaims.UntilAsync(() => driver.Requests<RegistrationStatus>().Length > 0);
        return driver.Requests<RegistrationStatus>()[0];
    }

    /// <summary>Unstaging may outlast the pod.</summary>
    private async Task CalledAsync(string sequence)
    {
        await TestClaims.UntilAsync(() => _driver.CallSequence.Length >= sequence.Length);
        Assert.That(_driver.CallSequence, Is.EqualTo(sequence));
    }

    private Task<Node> NodeAsync() => Cluster.Client.GetAsync<Node>("", VolumeNode.Name);

    private Task<PersistentVolumeClaim> ClaimAsync() =>
        Cluster.Client.GetAsync<PersistentVolumeClaim>("default", "data");

    private async Task<List<CSINodeDriver>> ListedAsync() =>
        (await Cluster.Client.GetAsync<CSINode>("", VolumeNode.Name)).Spec.Drivers ?? [];

    private async Task DescribeAsync(string spec)
    {
        await RegisteredAsync(_driver);
        await Cluster.Client.CreateAsync(
            TestClaims.Read<CSIDriver>($"{{'metadata':{{'name':'{Driver}'}},'spec':{{{spec}}}}}"));
    }

    private Task BindAsync(string source = "", string spec = "") =>
        Cluster.BindAsync("data", $"'csi':{{'driver':'{Driver}','volumeHandle':'7'{source}}}{spec}");

    private async Task<Pod> RunAsync()
    {
        await DescribeAsync(NoAttach);
        await BindAsync();
        await _node.RunAsync("data");
        return await _node.RunningAsync("data");
    }

    private Task<VolumeAttachment> CreateAttachmentAsync() => Cluster.Client.CreateAsync(new VolumeAttachment
    {
        Metadata = { Name = CsiNames.OfAttachment(Driver, "7", VolumeNode.Name) },
        Spec = { Attacher = Driver, NodeName = VolumeNode.Name, Source = { PersistentVolumeName = "data" } },
    });

    /// <summary>As the controller and the driver's attacher do.</summary>
    private async Task AttachAsync()
    {
        VolumeAttachment attachment = await CreateAttachmentAsync();
        attachment.Status = new() { Attached = true, AttachmentMetadata = new() { ["slot"] = "3" } };
        await Cluster.Client.UpdateStatusAsync(attachment);
        await ConflictRetry.RepeatAsync(async () =>
        {
            Node node = await NodeAsync();
            node.Status.VolumesAttached = [new AttachedVolume { Name = CsiNames.OfVolume(Driver, "7") }];
            await Cluster.Client.UpdateStatusAsync(node);
        });
    }
}
