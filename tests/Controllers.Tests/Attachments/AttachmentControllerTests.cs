using System.Text;
using Keelson.Controllers.Attachments;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Tests.Attachments;

/// <summary>Goal: with its own role at a real API server, the controller moves a volume between nodes.</summary>
public sealed class AttachmentControllerTests
{
    [Test]
    public async Task Volume_FollowsItsPods_WhenTheOldNodeHasLetGo()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        ApiClient client = cluster.Client;
        await client.CreateAsync(AttachmentSamples.Node("a"));
        await client.CreateAsync(AttachmentSamples.Node("b"));
        Pod first = await cluster.CreateAsync(AttachmentSamples.PodOn("a", "one"), "default");
        PersistentVolume volume = AttachmentSamples.Volume();
        volume.Spec.ClaimRef = null;
        await client.CreateAsync(volume);
        await client.CreateAsync(new PersistentVolumeClaim
        {
            Metadata = { Name = "data", Namespace = "default" },
            Spec = { AccessModes = ["ReadWriteOnce"], Resources = { Requests = volume.Spec.Capacity } },
        });
        VolumeAttachment foreign = AttachmentSamples.Attachment("b", "asked");
        (foreign.Metadata, foreign.Spec.Source.PersistentVolumeName) = (new() { Name = "foreign" }, "disk");
        await client.CreateAsync(foreign);
        await AttachAsync(client, "a");

        await SetInUseAsync(client, "a", $"[\"{AttachmentSamples.Name}\"]");
        await cluster.CreateAsync(AttachmentSamples.PodOn("b", "two"), "default");
        await ToldAsync(client, "Volume is already used by pod(s) one");
        await client.DeleteAsync(first, new DeleteOptions { GracePeriodSeconds = 0 });
        await ToldAsync(client, "Volume is already exclusively attached");
        Assert.That(await FindAsync(client, "a"), Is.Not.Null);

        await SetInUseAsync(client, "a", "null");
        await AttachAsync(client, "b");
        Assert.That(await FindAsync(client, "a"), Is.Null);
        Assert.That((await client.GetAsync<Node>("", "a")).Status.VolumesAttached, Is.Null.Or.Empty);
        Assert.That(await client.FindAsync<VolumeAttachment>("", "foreign"), Is.Not.Null);
    }

    private static Task<VolumeAttachment?> FindAsync(ApiClient client, string node) =>
        client.FindAsync<VolumeAttachment>("", VolumeUse.AttachmentOf(AttachmentSamples.Name, node));

    private static Task ToldAsync(ApiClient client, string text) => TestCluster.UntilAsync(text, async () =>
        (await client.ListAsync<Event>("default")).Items.Any(one => one.Message.Contains(text)));

    private static async Task AttachAsync(ApiClient client, string node)
    {
        await TestCluster.UntilAsync("an attachment", async () => await FindAsync(client, node) is not null);
        VolumeAttachment attachment = (await FindAsync(client, node))!;
        attachment.Status.Attached = true;
        await client.UpdateStatusAsync(attachment);
        await TestCluster.UntilAsync("the node's list", async () =>
            (await client.GetAsync<Node>("", node)).Status.VolumesAttached is [{ Name: AttachmentSamples.Name }]);
    }

    private static async Task SetInUseAsync(ApiClient client, string node, string names) =>
        await client.Connection.SendAsync(
            new ApiRequest(ApiVerb.Patch, Node.Definition)
            {
                Name = node,
                Subresource = "status",
                Patch = Encoding.UTF8.GetBytes($"{{\"status\":{{\"volumesInUse\":{names}}}}}"),
                PatchType = PatchType.Merge,
            },
            default);
}
