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
        Assert.That(driver.CallSequence, Does.EndWith("Unpublish Unstage"), "pods that have finished hold no volume");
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
            MountEntry.ReadAll().Select(static one => one.MountPoint),
            Has.None.Contain($"{Data}/pods/{pod.Metadata.Uid}"));
    }

    private async Task<TestDriver> StartDriverAsync(string name)
    {
        await _cluster.Client.CreateAsync(
            TestClaims.Read<CSIDriver>($"{{'metadata':{{'name':'{name}'}},'spec':{{'attachRequired':false}}}}"));
        return await new TestDriver(name, Data).StartAsync();
    }
}
