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

    private static Task<KubernetesObject> AnnotateAsync(ApiClient client, KubernetesObject value, string annotations) =>
        client.PatchAsync(
            value,
            Encoding.UTF8.GetBytes($"{{'metadata':{{'annotations':{{{annotations}}} }} }}".Replace('\'', '"')),
            PatchType.Merge);
}
