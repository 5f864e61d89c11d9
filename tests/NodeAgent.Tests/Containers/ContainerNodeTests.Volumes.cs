using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Tests.Volumes;
using Keelson.Objects.StorageV1;

namespace Keelson.NodeAgent.Tests.Containers;

// What containers see of persistent volumes.
public sealed partial class ContainerNodeTests
{
    private string Data => Path.Combine(_containerd.Folder, "agent");

    [Test]
    public async Task DriversVolume_IsWritten_AndThenRead_AsTheClaimSays()
    {
        await using TestDriver driver = await StartDriverAsync("files");
        await _cluster.BindAsync("ledger", "'csi':{'driver':'files','volumeHandle':'7','fsType':'ext4'}");
        const string Mount = ",'volumeMounts':[{'name':'v','mountPath':'/v','subPath':'books'}]";
        const string Volume = ",'volumes':[{'name':'v','persistentVolumeClaim':{'claimName':'ledger'";
        string written = await OutputOfAsync("tally", Container("echo tea >/v/1; stat -c %u:%g /v/1", Mount, "Never")
            + Volume + "}}],'securityContext':{'runAsUser':999,'fsGroup':77}");
        string read = await OutputOfAsync("auditor", Container(
            "cat /v/1; touch /v/2 2>&1 | grep -c Read-only", Mount, "Never") + Volume + ",'readOnly':true}}]");
        Assert.That((written, read), Is.EqualTo(("999:77\n", "tea\n1\n")));
        await TestClaims.UntilAsync(() => !CsiRecord.AllOf(Data).Any());
        // Pods that have finished hold no volume.
        await TestClaims.UntilAsync(() => driver.CallSequence.EndsWith("Unpublish Unstage"));
    }

    [TestCase("raw-local")]
    [TestCase("raw-driver")]
    public async Task VolumeInBlockMode_IsADevice(string name)
    {
        await using LoopDisk disk = await LoopDisk.MakeAsync(Path.Combine(_containerd.Folder, name));
        await using TestDriver? driver = name == "raw-local" ? null : await StartDriverAsync(name);
        await _cluster.BindAsync(name, "'volumeMode':'Block'," + (driver is null
            ? TestClaims.Local(disk.Device, Node) : $"'csi':{{'driver':'{name}','volumeHandle':'{disk.Device}'}}"));
        string output = await OutputOfAsync(name, Container(
            "test -b /dev/hold && echo tea >/dev/hold && sync /dev/hold; head -c 4 /dev/hold",
            ",'volumeDevices':[{'name':'v','devicePath':'/dev/hold'}]",
            "Never") + $",'volumes':[{{'name':'v','persistentVolumeClaim':{{'claimName':'{name}'}}}}]");
        Assert.That(output, Is.EqualTo("tea\n"));
        Assert.That(await File.ReadAllTextAsync(Path.Combine(_containerd.Folder, name)), Does.StartWith("tea\n"));
        await TestClaims.UntilAsync(() => !CsiRecord.AllOf(Data).Any());
    }

    [Test]
    public async Task Mount_OfAContainer_InTheKubeletsFolder_ReachesTheNode()
    {
        // Its token is mounted before the node's folder is shared, and must still go with the pod.
        await _cluster.RunAsync(Node, "mounter", Container(
            "mkdir /k/reef; mount -t tmpfs none /k/reef; echo tea >/k/reef/1; sleep 100",
            ",'securityContext':{'privileged':true},"
            + "'volumeMounts':[{'name':'k','mountPath':'/k','mountPropagation':'Bidirectional'}]")
            + ",'volumes':[{'name':'k','hostPath':{'path':'/var/lib/kubelet/plugins','type':'Directory'}}]");
        await TestClaims.UntilAsync(() => File.Exists(Path.Combine(Data, "plugins/reef/1")));
        Pod pod = await _cluster.UntilAsync("mounter", static pod => pod?.Status.Phase == "Running");
        await _cluster.Client.DeleteAsync(pod);
        await TestClaims.UntilAsync(() => !Directory.Exists(new PodFolder(Data, pod.Metadata.Uid).Root));
        Assert.That(
            MountEntry.ReadAll().Select(static entry => entry.MountPoint),
            Has.None.Contain($"{Data}/pods/{pod.Metadata.Uid}"));
    }

    [Test]
    public async Task Mounts_InsideAReadOnlyVolume_AreThere()
    {
        await CreateMapAsync("outer", "app.conf", "tea");
        const string Mounts = ",'volumeMounts':[{'name':'o','mountPath':'/app/'},{'name':'e','mountPath':'/app/a/b'},"
            + "{'name':'o','mountPath':'/app/copy','subPath':'app.conf'}]";
        // By the end of the sleep the agent has refreshed the volume.
        string output = await OutputOfAsync(
            "nest",
            Container("sleep 1; touch /app/a/b/1; ls /app/a/b; cat /app/app.conf /app/copy", Mounts, "Never")
            + ",'volumes':[{'name':'o','configMap':{'name':'outer'}},{'name':'e','emptyDir':{}}]");
        Assert.That(output, Is.EqualTo("1\nteatea"));
    }

    [Test]
    public async Task Volume_ThatOnlyADebuggerMounts_IsMadeForIt()
    {
        await _cluster.RunAsync(Node, "sealed", Container("exec sleep 999")
            + ",'volumes':[{'name':'late','configMap':{'name':'late'}}]");
        await _cluster.UntilAsync("sealed", static pod => pod?.Status.Phase == "Running");
        await CreateMapAsync("late", "note", "tea");
        var debugger = new EphemeralContainer { Name = "look", Image = TestContainerd.Image };
        (debugger.Command, debugger.VolumeMounts) = (["cat", "/v/note"], [new() { Name = "late", MountPath = "/v" }]);
        await _cluster.UpdateAsync("sealed", "ephemeralcontainers", pod => pod.Spec.EphemeralContainers = [debugger]);
        await _cluster.UntilAsync(
            "sealed", static pod => pod?.Status.EphemeralContainerStatuses?[0].State.Terminated is not null);
        Assert.That(await _cluster.ReadLogAsync("sealed", "container=look"), Is.EqualTo("tea"));
    }

    [Test]
    public async Task FinishedPod_LosesItsVolumes_AndKeepsItsLog()
    {
        await OutputOfAsync("spent", Container("echo tea", ",'volumeMounts':[{'name':'m','mountPath':'/m'}]", "Never")
            + ",'volumes':[{'name':'m','emptyDir':{'medium':'Memory'}}]");
        Pod pod = await _cluster.Client.GetAsync<Pod>("default", "spent");
        await TestClaims.UntilAsync(() => !Directory.Exists(new PodFolder(Data, pod.Metadata.Uid).VolumeOf("m")));
        Assert.That(await _cluster.ReadLogAsync("spent", ""), Is.EqualTo("tea\n"));
    }

    private async Task<TestDriver> StartDriverAsync(string name)
    {
        await _cluster.Client.CreateAsync(
            TestClaims.Read<CSIDriver>($"{{'metadata':{{'name':'{name}'}},'spec':{{'attachRequired':false}}}}"));
        return await new TestDriver(name, Data).StartAsync();
    }
}
