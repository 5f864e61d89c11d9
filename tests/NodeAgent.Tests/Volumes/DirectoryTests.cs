using System.Text;
using Keelson.Client;
using Keelson.NodeAgent.Files;
using Keelson.Objects.Selection;

namespace Keelson.NodeAgent.Tests.Volumes;

/// <summary>Goal: a provisioned directory is open to containers, and goes on request when no pod has it.</summary>
[Category("System")]
public sealed class DirectoryTests
{
    [Test]
    public async Task Directory_IsMade_Kept_AndRemovedWhenAskedAndUnused()
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        ApiClient client = node.Cluster.Client;
        string outside = Directory.CreateDirectory(Path.Combine(node.Folder, "outside", "kept")).Parent!.FullName;
        foreach (string name in new[] { "busy", "idle" })
        {
            await node.Cluster.BindAsync(name, $"'hostPath':{{'path':'{node.Folder}/before-the-move/{name}'}}");
            await AnnotateAsync(
                client,
                await client.GetAsync<PersistentVolume>("", name),
                $"'{VolumeMatching.ProvisionedByAnnotation}':'{NodeDirectories.Provisioner}'");
            await node.RunAsync(name);
            await node.RunningAsync(name);
        }

        Node own = await client.GetAsync<Node>("", VolumeNode.Name);
        string root = own.Metadata.Annotations![NodeDirectories.RootAnnotation];
        Assert.That(File.GetUnixFileMode($"{root}/idle"), Is.EqualTo(FileModes.WritableFolder));
        Assert.That(File.GetUnixFileMode(root), Is.EqualTo(FileModes.ClosedFolder));
        Directory.CreateSymbolicLink($"{root}/idle/link", outside);
        await node.DeleteAsync(await node.RunningAsync("idle"));
        Assert.That(Directory.Exists($"{root}/idle"));

        await node.StopAgentAsync();
        const string Prefix = NodeDirectories.RemovalPrefix;
        await AnnotateAsync(client, own, $"'{Prefix}busy':'requested','{Prefix}idle':'requested'");
        await node.StartAgentAsync();
        await TestClaims.UntilAsync(async () =>
            (own = await client.GetAsync<Node>("", VolumeNode.Name)).Metadata.Annotations![$"{Prefix}idle"] == "done");
        Assert.Multiple(() =>
        {
            Assert.That(Directory.GetFileSystemEntries(root), Is.EqualTo(new[] { $"{root}/busy" }));
            Assert.That(own.Metadata.Annotations[$"{Prefix}busy"], Is.EqualTo("requested"));
            Assert.That(Directory.Exists($"{outside}/kept"));
        });
    }

    [TestCase("volumes", "pvc-8d5f0c1e-3b1a-4c57-9f0e-2a6b7c8d9e0f", false)]
    [TestCase("copies", "pvc-8d5f0c1e-3b1a-4c57-9f0e-2a6b7c8d9e0f", true)]
    [TestCase("volumes", "photos", true)]
    public async Task Directory_AtAFormerPath_IsRemoved_OnlyIfItWasProvisioned(string folder, string name, bool stays)
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        string path = Directory.CreateDirectory($"{node.Folder}/former/{folder}/{name}").FullName;
        await node.StopAgentAsync();
        await AnnotateAsync(
            node.Cluster.Client,
            new Node { Metadata = { Name = VolumeNode.Name } },
            $"'{NodeDirectories.RemovalPrefix}{name}':'requested','path.volumes.keelson/{name}':'{path}'");
        await node.StartAgentAsync();
        await UntilAnnotatedAsync(node, NodeDirectories.RemovalPrefix + name, NodeDirectories.Done);
        Assert.That(Directory.Exists(path), Is.EqualTo(stays));
    }

    [Test]
    public async Task Directory_ThatShallWait_ComesBackWhenAsked_OrGoesAtItsTime()
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        var own = new Node { Metadata = { Name = VolumeNode.Name } };
        string volumes = $"{node.Data}/volumes";
        Directory.CreateDirectory($"{volumes}/.released/crashed/deleting/rest");
        await node.StopAgentAsync();
        foreach ((string name, int seconds) in new[] { ("db", 3600), ("old", 0) })
        {
            Directory.CreateDirectory($"{volumes}/{name}/table");
            await AnnotateAsync(
                node.Cluster.Client,
                own,
                $"'removal.volumes.keelson/{name}':'requested','keep.volumes.keelson/{name}':'{seconds} shop/{name}'");
        }

        await node.StartAgentAsync();
        await UntilAnnotatedAsync(node, "removal.volumes.keelson/old", "done");
        await UntilAnnotatedAsync(node, "volumes.keelson/released", "db shop/db");
        Assert.That(
            Directory.GetDirectories(volumes, "*", SearchOption.AllDirectories).Select(Path.GetFileName),
            Is.EqualTo([".released", "db", "data", "table"]));

        await node.StopAgentAsync();
        await AnnotateAsync(
            node.Cluster.Client, own, "'removal.volumes.keelson/db':null,'return.volumes.keelson/db':'requested'");
        await node.StartAgentAsync();
        await UntilAnnotatedAsync(node, "volumes.keelson/released", null);
        Assert.That(Directory.GetDirectories(volumes), Is.EqualTo([$"{volumes}/db"]));
        Assert.That($"{volumes}/db/table", Does.Exist);
    }

    [Test]
    public async Task Directory_OnAnotherDisk_GoesAtOnce_ButAnErrorThatMayPass_DeletesNothing()
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        await node.StopAgentAsync();
        string volumes = Directory.CreateDirectory($"{node.Data}/volumes").FullName;
        string former = Directory.CreateDirectory($"{node.Folder}/former").FullName;
        string other = $"pvc-{Guid.NewGuid()}";
        Directory.CreateDirectory($"{volumes}/db/table");
        NativeFiles.MountMemory("tmpfs", former, "size=1m");
        try
        {
            string path = Directory.CreateDirectory($"{former}/volumes/{other}").FullName;
            await File.WriteAllTextAsync($"{volumes}/.released", "in the way");
            await AnnotateAsync(
                node.Cluster.Client,
                new Node { Metadata = { Name = VolumeNode.Name } },
                "'removal.volumes.keelson/db':'requested','keep.volumes.keelson/db':'3600 shop/db',"
                    + $"'removal.volumes.keelson/{other}':'requested','keep.volumes.keelson/{other}':'3600 shop/other',"
                    + $"'path.volumes.keelson/{other}':'{path}','removal.volumes.keelson/unkept':'requested'");
            await node.StartAgentAsync();
            await UntilAnnotatedAsync(node, "removal.volumes.keelson/unkept", "done");
            await node.StopAgentAsync();
            Assert.That($"{volumes}/db/table", Does.Exist);

            File.Delete($"{volumes}/.released");
            await node.StartAgentAsync();
            await UntilAnnotatedAsync(node, $"removal.volumes.keelson/{other}", "done");
            Assert.That($"{volumes}/.released/db/data/table", Does.Exist);
            Assert.That(path, Does.Not.Exist);
        }
        finally
        {
            NativeFiles.Unmount(former);
        }
    }

    [Test]
    public async Task Directories_ThatWait_GoOldestFirst_UntilTheDiskHasRoom()
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        await node.StopAgentAsync();
        string volumes = Directory.CreateDirectory($"{node.Data}/volumes").FullName;
        NativeFiles.MountMemory("tmpfs", volumes, "size=10m");
        try
        {
            foreach ((string name, int year) in new[] { ("new", 2102), ("old", 2100), ("middle", 2101) })
            {
                string data = Directory.CreateDirectory($"{volumes}/.released/{name}/data").FullName;
                await File.WriteAllBytesAsync($"{data}/table", new byte[3 << 20]);
                await File.WriteAllTextAsync($"{data}/../note", $"shop/{name}\n{year}-01-01 00:00:00Z\n");
            }

            await node.StartAgentAsync();
            await UntilAnnotatedAsync(node, "volumes.keelson/released", "new shop/new\nmiddle shop/middle");
            Assert.That($"{volumes}/.released/old", Does.Not.Exist);
        }
        finally
        {
            NativeFiles.Unmount(volumes);
        }
    }

    [TestCase("local")]
    [TestCase("hostPath")]
    public async Task Directory_ThatHasVanished_IsNotMadeAgain_AndItsPodWaits(string type)
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        string path = await ProvisionAsync(node, "db", type);
        await node.RunAsync("db");
        Pod first = await node.RunningAsync("db");
        await File.WriteAllTextAsync($"{path}/table", "rows");
        string forBackups = $"{node.FolderOf(first).Root}/volumes/kubernetes.io~local-volume/db/table";
        Assert.That(File.Exists(forBackups), Is.EqualTo(type == "local"));
        await node.DeleteAsync(first);

        Directory.Move(path, $"{node.Folder}/away");
        await node.RunAsync("second", "db");
        Assert.That((await node.Cluster.EventAsync("second", "FailedMount")).Message, Does.Contain("has vanished"));
        await UntilAnnotatedAsync(node, "volumes.keelson/missing", $"default/db {path}");
        Directory.Move($"{node.Folder}/away", path);
        await node.RunningAsync("second");
        Assert.That($"{path}/table", Does.Exist);
        await UntilAnnotatedAsync(node, "volumes.keelson/missing", null);
    }

    [Test]
    public async Task Directory_OfAnEarlierRelease_IsRecordedAtTheStart()
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        string name = $"pvc-{Guid.NewGuid()}";
        await node.StopAgentAsync();
        DirectoryInfo directory = Directory.CreateDirectory(await ProvisionAsync(node, name, "hostPath"));
        Directory.CreateDirectory($"{directory.FullName} (copy)");
        await node.StartAgentAsync();
        await UntilAnnotatedAsync(node, NodeDirectories.CreationPrefix + name, NodeDirectories.Done);

        directory.Delete();
        await node.RunAsync("db", name);
        Assert.That((await node.Cluster.EventAsync("db", "FailedMount")).Message, Does.Contain("has vanished"));
    }

    [Test]
    public async Task Directory_OfAnEarlierRelease_IsKnownByAnotherPodThatHasRun()
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        string path = await ProvisionAsync(node, "db", "hostPath");
        await node.RunAsync("db");
        await node.RunningAsync("db");
        var own = new Node { Metadata = { Name = VolumeNode.Name } };
        await AnnotateAsync(node.Cluster.Client, own, $"'{NodeDirectories.CreationPrefix}db':null");

        Directory.Delete(path);
        await node.RunAsync("second", "db");
        Assert.That((await node.Cluster.EventAsync("second", "FailedMount")).Message, Does.Contain("has vanished"));
    }

    private static async Task<string> ProvisionAsync(VolumeNode node, string name, string type)
    {
        string path = $"{node.Data}/volumes/{name}";
        await node.Cluster.BindAsync(name, TestClaims.Local(path, VolumeNode.Name).Replace("'local'", $"'{type}'"));
        await AnnotateAsync(
            node.Cluster.Client,
            new PersistentVolume { Metadata = { Name = name } },
            $"'{VolumeMatching.ProvisionedByAnnotation}':'{NodeDirectories.Provisioner}'");
        return path;
    }

    private static Task UntilAnnotatedAsync(VolumeNode node, string key, string? value) =>
        TestClaims.UntilAsync(async () => value == (await node.Cluster.Client.GetAsync<Node>("", VolumeNode.Name))
            .Metadata.Annotations!.GetValueOrDefault(key));

    private static Task<KubernetesObject> AnnotateAsync(ApiClient client, KubernetesObject value, string annotations) =>
        client.PatchAsync(
            value,
            Encoding.UTF8.GetBytes($"{{'metadata':{{'annotations':{{{annotations}}} }} }}".Replace('\'', '"')),
            PatchType.Merge);
}
