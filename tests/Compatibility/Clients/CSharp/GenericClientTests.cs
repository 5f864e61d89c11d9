using k8s;
using k8s.Models;

namespace Keelson.Compatibility.Clients.CSharp;

/// <summary>Goal: the client that finds a kind by its names works like the typed one.</summary>
internal sealed class GenericClientTests : ClientFixture
{
    [Test]
    public async Task GenericClient_OfABuiltInKind_DoesWhatTheTypedOneDoes()
    {
        using var deployments = new GenericClient(Client, "apps", "v1", "deployments", disposeClient: false);
        await CreateDeploymentAsync("web");
        V1Deployment web = await deployments.ReadNamespacedAsync<V1Deployment>(Namespace, "web");
        web.Metadata.Name = "copy";
        web.Metadata.ResourceVersion = null;
        V1Deployment copy = await deployments.CreateNamespacedAsync(web, Namespace);
        copy.Spec.Replicas = 2;
        copy = await deployments.ReplaceNamespacedAsync(copy, Namespace, "copy");
        Assert.That(copy.Spec.Replicas, Is.EqualTo(2));
        copy = await deployments.PatchNamespacedAsync<V1Deployment>(
            new V1Patch("""{"spec":{"replicas":3}}""", V1Patch.PatchType.MergePatch), Namespace, "copy");
        Assert.That(copy.Spec.Replicas, Is.EqualTo(3));

        V1DeploymentList page = await deployments.ListNamespacedAsync<V1DeploymentList>(Namespace, limit: 1);
        V1DeploymentList rest = await deployments.ListNamespacedAsync<V1DeploymentList>(
            Namespace, limit: 1, continueToken: page.Continue());
        Assert.That(
            page.Items.Concat(rest.Items).Select(deployment => deployment.Name()), Is.EqualTo(new[] { "copy", "web" }));

        V1Status deleted = await deployments.DeleteNamespacedAsync<V1Status>(Namespace, "copy");
        Assert.That(deleted.Status, Is.EqualTo("Success"));
        (WatchEventType type, V1Deployment left) =
            await deployments.WatchNamespacedAsync<V1Deployment>(Namespace).FirstAsync();
        Assert.That((type, left.Name()), Is.EqualTo((WatchEventType.Added, "web")));
    }
}
