using System.Text;
using Keelson.Controllers.Attachments;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Tests.Attachments;

/// <summary>Goal: with its own role at a real API server, the controller moves a volume between nodes.</summary>
[Category("Long")]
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
        await CreateStorageAsync(client);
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

    [Test]
    public async Task Volume_DeletedByForce_StaysAttachedUntilItsPodOrNodeIsGone([Values] bool isNodeReplaced)
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        ApiClient client = cluster.Client;
        Node node = AttachmentSamples.Node("a");
        // With this taint, a volume that no pod needs is detached at once.
        node.Spec.Taints = [new Taint { Key = "node.kubernetes.io/out-of-service", Effect = "NoSchedule" }];
        Node created = await client.CreateAsync(node);
        Pod pod = await cluster.CreateAsync(AttachmentSamples.PodOn("a", "one"), "default");
        await CreateStorageAsync(client);
        await AttachAsync(client, "a");
        await SetInUseAsync(client, "a", $"[\"{AttachmentSamples.Name}\"]");
        await AwaitNodePlanAsync(client, "a");

        await DeleteByForceAsync(client, await client.GetAsync<PersistentVolume>("", "disk"));
        await DeleteByForceAsync(client, await client.GetAsync<PersistentVolumeClaim>("default", "data"));
        await AwaitNodePlanAsync(client, "a");
        Assert.That(await FindAsync(client, "a"), Is.Not.Null);

        if (isNodeReplaced)
        {
            await client.DeleteAsync(created);
            await client.CreateAsync(AttachmentSamples.Node("a"));
        }
        else
        {
            await client.DeleteAsync(pod, new DeleteOptions { GracePeriodSeconds = 0 });
        }

        await TestCluster.UntilAsync("the detachment", async () => await FindAsync(client, "a") is null);
    }

    private static async Task CreateStorageAsync(ApiClient client)
    {
        PersistentVolume volume = AttachmentSamples.Volume();
        volume.Spec.ClaimRef = null;
        await client.CreateAsync(volume);
        await client.CreateAsync(new PersistentVolumeClaim
        {
            Metadata = { Name = "data", Namespace = "default" },
            Spec = { AccessModes = ["ReadWriteOnce"], Resources = { Requests = volume.Spec.Capacity } },
        });
    }

    private static async Task DeleteByForceAsync<T>(ApiClient client, T value)
        where T : KubernetesObject, IDescribedKind
    {
        await client.DeleteAsync(value);
        await client.Connection.SendAsync(
            new ApiRequest(ApiVerb.Patch, T.Definition)
            {
                Namespace = value.Metadata.Namespace,
                Name = value.Metadata.Name,
                Patch = """{"metadata":{"finalizers":null}}"""u8.ToArray(),
                PatchType = PatchType.Merge,
            },
            default);
    }

    /// <summary>Empties the node's list, which the next plan restores if the volume stays.</summary>
    private static async Task AwaitNodePlanAsync(ApiClient client, string node)
    {
        await SetStatusAsync(client, node, "\"volumesAttached\":null");
        await ListedAsync(client, node);
    }

    private static Task<VolumeAttachment?> FindAsync(ApiClient client, string node) =>
        client.FindAsync<VolumeAttachment>("", VolumeUse.AttachmentOf(AttachmentSamples.Name, node));

    private static Task ToldAsync(ApiClient client, string text) => TestCluster.UntilAsync(text, async () =>
        (await client.ListAsync<Event>("default")).Items.Any(item => item.Message.Contains(text)));

    private static async Task AttachAsync(ApiClient client, string node)
    {
        await TestCluster.UntilAsync("an attachment", async () => await FindAsync(client, node) is not null);
        VolumeAttachment attachment = (await FindAsync(client, node))!;
        attachment.Status.Attached = true;
        await client.UpdateStatusAsync(attachment);
        await ListedAsync(client, node);
    }

    private static Task ListedAsync(ApiClient client, string node) => TestCluster.UntilAsync(
        "the node's list",
        async () =>
            (await client.GetAsync<Node>("", node)).Status.VolumesAttached is [{ Name: AttachmentSamples.Name }]);

    private static Task SetInUseAsync(ApiClient client, string node, string names) =>
        SetStatusAsync(client, node, $"\"volumesInUse\":{names}");

    private static async Task SetStatusAsync(ApiClient client, string node, string fields) =>
        await client.Connection.SendAsync(
            new ApiRequest(ApiVerb.Patch, Node.Definition)
            {
                Name = node,
                Subresource = "status",
                Patch = Encoding.UTF8.GetBytes($"{{\"status\":{{{fields}}}}}"),
                PatchType = PatchType.Merge,
            },
            default);
}
