using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Volumes;

namespace Keelson.NodeAgent.Tests.Volumes;

/// <summary>Goal: a pod gets the volume behind its claim, whose files outlive whatever ends the pod.</summary>
[Category("System")]
public sealed class ClaimTests
{
    private const string Local = "kubernetes.io~local-volume";

    private VolumeNode _node = null!;

    private TestCluster Cluster => _node.Cluster;

    [OneTimeSetUp]
    public async Task StartAsync() => _node = await VolumeNode.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await (_node?.DisposeAsync() ?? default);

    [Test]
    public async Task Claim_IsAwaited_Mounted_AndGivenBack()
    {
        await Cluster.ClaimAsync("hold");
        Pod pod = await _node.RunAsync("hold", mount: ",'subPath':'part'");
        await Cluster.EventAsync("hold", "FailedMount", "Unable to attach or mount volumes: unmounted volumes=[v], "
            + "unattached volumes=[], failed to process volumes=[v]: error processing PVC default/hold: PVC is not");
        string disk = await BindAsync("hold");
        await _node.RunningAsync("hold");
        await File.WriteAllTextAsync(Path.Combine(_node.FolderOf(pod).SubPathOf("v", "main", 0), "cargo"), "tea");

        await _node.DeleteAsync(pod);
        Assert.That(VolumeNode.IsMounted(PlaceOf(pod)), Is.False, "before the API server forgets the pod");
        await TestClaims.UntilAsync(() => !Directory.Exists(_node.FolderOf(pod).Root));
        Assert.That(await File.ReadAllTextAsync(Path.Combine(disk, "part/cargo")), Is.EqualTo("tea"));
    }

    [TestCase("kept", false)]
    [TestCase("lost", true)]
    public async Task Mount_IsThereOnce_AfterARestart(string name, bool isOfMachine)
    {
        string disk = await BindAsync(name);
        Pod pod = await _node.RunAsync(name);
        await _node.RunningAsync(name);
        await _node.StopAgentAsync();
        File.Delete(_node.FolderOf(pod).MarkOf(name));
        if (isOfMachine)
        {
            MountPoints.UnmountVolumes(_node.Data);
        }

        await _node.StartAgentAsync();
        await TestClaims.UntilAsync(() =>
            File.Exists(_node.FolderOf(pod).MarkOf(name)) && NativeFiles.AreSame(disk, PlaceOf(pod)));
        await _node.StopAgentAsync();
        Assert.That(File.ReadLines("/proc/self/mountinfo").Count(line => line.Contains(PlaceOf(pod))), Is.EqualTo(1));
        await _node.StartAgentAsync();
    }

    [Test]
    public async Task Pod_ThatWasForgottenMeanwhile_LeavesItsFiles()
    {
        string disk = await BindAsync("ghost");
        await File.WriteAllTextAsync(Path.Combine(disk, "cargo"), "tea");
        Pod pod = await _node.RunAsync("ghost");
        await _node.RunningAsync("ghost");
        await _node.StopAgentAsync();
        await Cluster.Client.DeleteAsync(pod, new Objects.MetaV1.DeleteOptions { GracePeriodSeconds = 0 });
        await _node.StartAgentAsync();
        await TestClaims.UntilAsync(() => !Directory.Exists(_node.FolderOf(pod).Root));
        Assert.That(Path.Combine(disk, "cargo"), Does.Exist);
    }

    [Test]
    public void Removal_NeverGoesDownIntoAMount_OrThroughALink()
    {
        string disk = Directory.CreateDirectory(Path.Combine(_node.Folder, "foreign")).FullName;
        File.WriteAllText(Path.Combine(disk, "cargo"), "tea");
        var folder = new PodFolder(Path.Combine(_node.Folder, "other"), "uid");
        string deep = Directory.CreateDirectory(Path.Combine(folder.VolumeOf("unknown"), "a b/c")).FullName;
        NativeFiles.MountBind(disk, deep);
        NativeFiles.MountBind(disk, deep);
        File.CreateSymbolicLink(folder.VolumeOf("link"), disk);
        folder.Remove();
        Assert.That(folder.Root, Does.Not.Exist);
        Assert.That(Path.Combine(disk, "cargo"), Does.Exist);
    }

    [Test]
    public void Release_OfANode_LeavesTheAdministratorsMounts()
    {
        string data = Path.Combine(_node.Folder, "third");
        string[] places = [$"{data}/volumes", $"{data}/pods/uid/volumes/v"];
        foreach (string place in places)
        {
            NativeFiles.MountMemory("tmpfs", Directory.CreateDirectory(place).FullName, "");
        }

        MountPoints.Share(data);
        Assert.That(MountEntry.Containing(data, MountEntry.ReadAll())!.IsShared);
        MountPoints.UnmountVolumes(data);
        Assert.That(places.Append(data).Where(MountPoints.IsListed), Is.EqualTo([places[0]]));
    }

    [TestCase("always", "Always", 77u)]
    [TestCase("lazy", "OnRootMismatch", 0u)]
    public async Task Group_IsGiven_UnlessTheRootHasIt(string name, string policy, uint expected)
    {
        string disk = await BindAsync(name);
        string file = Path.Combine(disk, "cargo");
        string outside = Path.Combine(_node.Folder, $"{name}-outside");
        await File.WriteAllTextAsync(file, "tea");
        await File.WriteAllTextAsync(outside, "");
        File.CreateSymbolicLink(Path.Combine(disk, "link"), outside);
        string spec = $",'securityContext':{{'fsGroup':77,'fsGroupChangePolicy':'{policy}'}}";
        await _node.RunAsync(name, spec: spec);
        await _node.DeleteAsync(await _node.RunningAsync(name));
        Assert.That((NativeFiles.GroupOf(file), NativeFiles.GroupOf(outside)), Is.EqualTo((77, 0)));
        Assert.That(File.GetUnixFileMode(file).HasFlag(UnixFileMode.GroupWrite));

        NativeFiles.SetOwner(file, user: null, group: 0);
        await _node.RunAsync(name, spec: spec);
        await _node.RunningAsync(name);
        Assert.That(NativeFiles.GroupOf(file), Is.EqualTo(expected));
    }

    [Test]
    public async Task MountOptions_AreApplied()
    {
        await BindAsync("sealed", ",'mountOptions':['ro']");
        Pod pod = await _node.RunAsync("sealed");
        await _node.RunningAsync("sealed");
        Assert.That(() => File.WriteAllText(Path.Combine(PlaceOf(pod), "cargo"), ""), Throws.InstanceOf<IOException>());
    }

    [Test]
    public async Task Disk_IsFormattedOnce()
    {
        await using LoopDisk disk = await LoopDisk.MakeAsync(Path.Combine(_node.Folder, "image"));
        await Cluster.BindAsync("disk", TestClaims.Local(disk.Device, VolumeNode.Name));
        await _node.RunAsync("disk");
        Pod pod = await _node.RunningAsync("disk");
        await File.WriteAllTextAsync(Path.Combine(PlaceOf(pod), "cargo"), "tea");
        await _node.DeleteAsync(pod);

        await _node.RunAsync("disk");
        pod = await _node.RunningAsync("disk");
        Assert.That(await File.ReadAllTextAsync(Path.Combine(PlaceOf(pod), "cargo")), Is.EqualTo("tea"));
        await _node.DeleteAsync(pod);
    }

    [Test]
    public async Task VolumeForOnePod_WaitsUntilTheOtherHasEnded()
    {
        await BindAsync("single", access: "ReadWriteOncePod");
        Pod first = await _node.RunAsync("single");
        await _node.RunningAsync("single");
        await _node.RunAsync("second", "single");
        await Cluster.EventAsync(
            "second", "FailedMount", "MountVolume.SetUp failed for volume \"single\" : volume uses the ReadWriteOnceP");
        await _node.DeleteAsync(first);
        await _node.RunningAsync("second");
    }

    [TestCase("far", "/", "other", "NodeAffinity check failed for volume \"far\" : no matching NodeSelectorTerms")]
    [TestCase("gone", "/none", VolumeNode.Name, "SetUp failed for volume \"gone\" : path \"/none\" does not exist")]
    public async Task Volume_ThatIsNotHere_IsTheReasonToWait(string name, string path, string node, string message)
    {
        await Cluster.BindAsync(name, TestClaims.Local(_node.Folder + path, node));
        await _node.RunAsync(name);
        await Cluster.EventAsync(name, "FailedMount", $"MountVolume.{message}".Replace("/none", _node.Folder + path));
    }

    [Test]
    public async Task Share_ThatCannotBeMounted_IsTheReasonToWait()
    {
        // No version of NFS has that number, so that no server is asked.
        await Cluster.BindAsync("share", "'nfs':{'server':'::1','path':'/x'},'mountOptions':['vers=9','retry=0']");
        Pod pod = await _node.RunAsync("share");
        await Cluster.EventAsync("share", "FailedMount", "MountVolume.SetUp failed for volume \"share\" : mount ");
        await _node.DeleteAsync(pod);
        Assert.That(NfsVolume.ShareOf(new NFSVolumeSource { Server = "::1", Path = "/x" }), Is.EqualTo("[::1]:/x"));
    }

    [Test]
    public async Task EphemeralClaim_MustBelongToThePod()
    {
        const string Source = "'ephemeral':{'volumeClaimTemplate':{'spec':{'accessModes':['ReadWriteOnce'],"
            + "'resources':{'requests':{'storage':'1Gi'}}}}}";
        await BindAsync("thief-v");
        await _node.RunWithAsync("thief", Source);
        await Cluster.EventAsync("thief", "FailedMount", "Unable to attach or mount volumes: unmounted volumes=[v], "
            + "unattached volumes=[], failed to process volumes=[v]: PVC default/thief-v was not created for pod");

        Pod pod = await _node.RunWithAsync("owner", Source);
        await Cluster.ClaimAsync("owner-v", ",'ownerReferences':[{'apiVersion':'v1','kind':'Pod','name':'owner',"
            + $"'uid':'{pod.Metadata.Uid}','controller':true}}]");
        string made = Path.Combine(_node.Folder, "made");
        await Cluster.BindAsync("owner-v", $"'hostPath':{{'path':'{made}','type':'DirectoryOrCreate'}}");
        await _node.RunningAsync("owner");
        Assert.That(made, Does.Exist);
    }

    private string PlaceOf(Pod pod) => Path.Combine(_node.FolderOf(pod).VolumeOf(Local), pod.Metadata.Name);

    private async Task<string> BindAsync(string name, string more = "", string access = "ReadWriteOnce")
    {
        string disk = Directory.CreateDirectory(Path.Combine(_node.Folder, name)).FullName;
        await Cluster.BindAsync(name, TestClaims.Local(disk, VolumeNode.Name) + more, access);
        return disk;
    }
}
