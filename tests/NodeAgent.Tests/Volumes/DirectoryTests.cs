using System.Text;
using Keelson.Client;
using Keelson.NodeAgent.Files;
using Keelson.Objects.Selection;

namespace Keelson.NodeAgent.Tests.Volumes;

/// <summary>Goal: a provisioned directory is open to containers, and goes on request when no pod has it.</summary>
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

    [TestCase("local")]
    [TestCase("hostPath")]
    public async Task Directory_ThatHasVanished_IsNotMadeAgain_AndItsPodWaits(string type)
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        string path = $"{node.Data}/volumes/db";
        await node.Cluster.BindAsync("db", TestClaims.Local(path, VolumeNode.Name).Replace("'local'", $"'{type}'"));
        await AnnotateAsync(
            node.Cluster.Client,
            new PersistentVolume { Metadata = { Name = "db" } },
            $"'{VolumeMatching.ProvisionedByAnnotation}':'{NodeDirectories.Provisioner}'");
        await node.RunAsync("db");
        Pod first = await node.RunningAsync("db");
        await File.WriteAllTextAsync($"{path}/table", "rows");
        string forBackups = $"{node.FolderOf(first).Root}/volumes/kubernetes.io~local-volume/db/table";
        Assert.That(File.Exists(forBackups), Is.EqualTo(type == "local"));
        await node.DeleteAsync(first);

        Directory.Move(path, $"{node.Folder}/away");
        await node.RunAsync("second", "db");
        Assert.That((await node.Cluster.EventAsync("second", "FailedMount")).Message, Does.Contain("has vanished"));
        Directory.Move($"{node.Folder}/away", path);
        await node.RunningAsync("second");
        Assert.That($"{path}/table", Does.Exist);
    }

    private static Task<KubernetesObject> AnnotateAsync(ApiClient client, KubernetesObject value, string annotations) =>
        client.PatchAsync(
            value,
            Encoding.UTF8.GetBytes($"{{'metadata':{{'annotations':{{{annotations}}} }} }}".Replace('\'', '"')),
            PatchType.Merge);
}
