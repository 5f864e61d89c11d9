using k8s;
using k8s.Models;

namespace Keelson.Compatibility.Clients.CSharp;

/// <summary>Goal: each verb works with the C# client's types.</summary>
[Category("System")]
internal sealed class TypedCallTests : ClientFixture
{
    private const string Containers =
        """{"spec":{"template":{"spec":{"containers":[{"name":"log","image":"log:1"}]}}}}""";

    private const string AppendedContainer =
        """[{"op":"add","path":"/spec/template/spec/containers/-","value":{"name":"log","image":"log:1"}}]""";

    [Test]
    public async Task Create_OfValuesWithTypesOfTheirOwn_ReturnsThem()
    {
        V1Secret secret = await Client.CoreV1.CreateNamespacedSecretAsync(
            new V1Secret
            {
                Metadata = new V1ObjectMeta { Name = "key" },
                Data = new Dictionary<string, byte[]> { ["key"] = [0, 255] },
            },
            Namespace);
        Assert.That(secret.Data["key"], Is.EqualTo(new byte[] { 0, 255 }));

        V1Service service = await Client.CoreV1.CreateNamespacedServiceAsync(
            new V1Service
            {
                Metadata = new V1ObjectMeta { Name = "web" },
                Spec = new V1ServiceSpec
                {
                    Ports =
                    [
                        new V1ServicePort { Name = "a", Port = 80, TargetPort = "http" },
                        new V1ServicePort { Name = "b", Port = 81, TargetPort = 8081 },
                    ],
                },
            },
            Namespace);
        Assert.That(
            service.Spec.Ports.Select(port => port.TargetPort.Value), Is.EqualTo(new[] { "http", "8081" }));

        V1ResourceQuota quota = await Client.CoreV1.CreateNamespacedResourceQuotaAsync(
            new V1ResourceQuota
            {
                Metadata = new V1ObjectMeta { Name = "quota" },
                Spec = new V1ResourceQuotaSpec
                {
                    Hard = new Dictionary<string, ResourceQuantity> { ["cpu"] = new("1500m") },
                },
            },
            Namespace);
        Assert.That(quota.Spec.Hard["cpu"].ToDecimal(), Is.EqualTo(1.5m));
    }

    [Test]
    public async Task List_InPagesAndBySelectors_HasEachObjectOnce()
    {
        foreach (int number in Enumerable.Range(0, 5))
        {
            await CreateMapAsync($"c{number}", number % 2 == 0 ? "front" : "back");
        }

        var pages = new List<string>();
        string? next = null;
        do
        {
            V1ConfigMapList page = await Client.CoreV1.ListNamespacedConfigMapAsync(
                Namespace, limit: 2, continueParameter: next);
            pages.Add($"{NamesIn(page)}, {page.Metadata.RemainingItemCount ?? 0} left");
            next = page.Continue();
        }
        while (!string.IsNullOrEmpty(next));

        Assert.That(pages, Is.EqualTo(new[] { "c0 c1, 3 left", "c2 c3, 1 left", "c4, 0 left" }));
        Assert.That(
            NamesIn(await Client.CoreV1.ListNamespacedConfigMapAsync(Namespace, labelSelector: "tier in (back)")),
            Is.EqualTo("c1 c3"));
        Assert.That(
            NamesIn(await Client.CoreV1.ListNamespacedConfigMapAsync(Namespace, fieldSelector: "metadata.name=c4")),
            Is.EqualTo("c4"));
    }

    [Test]
    public async Task Replace_WithAnOldVersion_IsAConflict()
    {
        V1ConfigMap map = await CreateMapAsync("map");
        map.Data["value"] = "2";
        V1ConfigMap replaced = await Client.CoreV1.ReplaceNamespacedConfigMapAsync(map, "map", Namespace);
        Assert.That(replaced.Data["value"], Is.EqualTo("2"));

        V1Status late = await RefusalOfAsync(
            () => Client.CoreV1.ReplaceNamespacedConfigMapAsync(map, "map", Namespace));
        Assert.That(late.Reason, Is.EqualTo("Conflict"));
        Assert.That(late.Details.Name, Is.EqualTo("map"));
        Assert.That(late.Message, Does.StartWith("Operation cannot be fulfilled on configmaps \"map\": "));
    }

    [Test]
    public async Task Create_OfAnInvalidObject_NamesEachField()
    {
        V1Status invalid = await RefusalOfAsync(() => Client.CoreV1.CreateNamespacedServiceAsync(
            new V1Service
            {
                Metadata = new V1ObjectMeta { Name = "web" },
                Spec = new V1ServiceSpec { Ports = [new V1ServicePort { Port = 0, Protocol = "HTTP" }] },
            },
            Namespace));
        Assert.That(invalid.Reason, Is.EqualTo("Invalid"));
        Assert.That(
            invalid.Details.Causes.Select(cause => $"{cause.Reason} {cause.Field}"),
            Is.EqualTo(new[]
            {
                "FieldValueInvalid spec.ports[0].port",
                "FieldValueNotSupported spec.ports[0].protocol",
                "FieldValueInvalid spec.ports[0].targetPort",
            }));
    }

    [TestCase(V1Patch.PatchType.JsonPatch, AppendedContainer, "web log")]
    [TestCase(V1Patch.PatchType.MergePatch, Containers, "log")]
    [TestCase(V1Patch.PatchType.StrategicMergePatch, Containers, "log web")]
    public async Task Patch_OfEachType_ChangesAListInItsWay(V1Patch.PatchType type, string patch, string expected)
    {
        await CreateDeploymentAsync("web");
        V1Deployment patched = await Client.AppsV1.PatchNamespacedDeploymentAsync(
            new V1Patch(patch, type), "web", Namespace);
        Assert.That(
            string.Join(' ', patched.Spec.Template.Spec.Containers.Select(container => container.Name)),
            Is.EqualTo(expected));
    }

    [Test]
    public async Task Scale_ReadReplacedAndPatched_ChangesReplicas()
    {
        await CreateDeploymentAsync("web");
        V1Scale scale = await Client.AppsV1.ReadNamespacedDeploymentScaleAsync("web", Namespace);
        Assert.That(scale.Status.Selector, Is.EqualTo("app=web"));
        scale.Spec.Replicas = 3;
        scale = await Client.AppsV1.ReplaceNamespacedDeploymentScaleAsync(scale, "web", Namespace);
        Assert.That(scale.Spec.Replicas, Is.EqualTo(3));
        await Client.AppsV1.PatchNamespacedDeploymentScaleAsync(
            new V1Patch("""{"spec":{"replicas":4}}""", V1Patch.PatchType.MergePatch), "web", Namespace);
        V1Deployment deployment = await Client.AppsV1.ReadNamespacedDeploymentAsync("web", Namespace);
        Assert.That(deployment.Spec.Replicas, Is.EqualTo(4));
    }

    [Test]
    public async Task Status_Replaced_LeavesTheSpecAlone()
    {
        V1Deployment deployment = await CreateDeploymentAsync("web");
        deployment.Spec.Replicas = 9;
        deployment.Status = new V1DeploymentStatus
        {
            Replicas = 1,
            Conditions =
            [
                new V1DeploymentCondition
                {
                    Type = "Available", Status = "True", LastTransitionTime = DateTime.UtcNow,
                },
            ],
        };
        deployment = await Client.AppsV1.ReplaceNamespacedDeploymentStatusAsync(deployment, "web", Namespace);
        Assert.That(deployment.Spec.Replicas, Is.EqualTo(1));
        Assert.That(deployment.Status.Replicas, Is.EqualTo(1));
        Assert.That(deployment.Status.Conditions.Single().Type, Is.EqualTo("Available"));
    }

    [Test]
    public async Task Delete_WithPreconditions_DeletesOnlyThatObject()
    {
        V1ConfigMap map = await CreateMapAsync("map");
        V1Status other = await RefusalOfAsync(() => Client.CoreV1.DeleteNamespacedConfigMapAsync(
            "map", Namespace, new V1DeleteOptions { Preconditions = new V1Preconditions { Uid = "another" } }));
        Assert.That(other.Reason, Is.EqualTo("Conflict"));

        V1Status tried = await Client.CoreV1.DeleteNamespacedConfigMapAsync("map", Namespace, dryRun: "All");
        Assert.That(tried.Status, Is.EqualTo("Success"));
        V1Status deleted = await Client.CoreV1.DeleteNamespacedConfigMapAsync(
            "map", Namespace, new V1DeleteOptions { Preconditions = new V1Preconditions { Uid = map.Uid() } });
        Assert.That(deleted.Status, Is.EqualTo("Success"));
        Assert.That(deleted.Details.Uid, Is.EqualTo(map.Uid()));
        V1Status gone = await RefusalOfAsync(() => Client.CoreV1.ReadNamespacedConfigMapAsync("map", Namespace));
        Assert.That(gone.Reason, Is.EqualTo("NotFound"));
    }

    [Test]
    public async Task Delete_InTheForeground_ReturnsTheObjectThatIsStillThere()
    {
        await CreateDeploymentAsync("web");
        V1Status response = await Client.AppsV1.DeleteNamespacedDeploymentAsync(
            "web", Namespace, propagationPolicy: "Foreground");
        Assert.That(response.HasObject, Is.True);
        V1Deployment deleted = response.ObjectView<V1Deployment>();
        Assert.That(deleted.Metadata.DeletionTimestamp, Is.Not.Null);
        Assert.That(deleted.Finalizers(), Is.EqualTo(new[] { "foregroundDeletion" }));
    }

    [Test]
    public async Task DeleteCollection_BySelector_LeavesTheOthers()
    {
        await CreateMapAsync("a");
        await CreateMapAsync("b", "back");
        V1Status response = await Client.CoreV1.DeleteCollectionNamespacedConfigMapAsync(
            Namespace, labelSelector: "tier=front");
        // The server responds with what it deleted, and the client shows that as a Status.
        Assert.That(response.Kind, Is.EqualTo("ConfigMapList"));
        Assert.That(NamesIn(await Client.CoreV1.ListNamespacedConfigMapAsync(Namespace)), Is.EqualTo("b"));
    }

    private static string NamesIn(V1ConfigMapList list) => string.Join(' ', list.Items.Select(map => map.Name()));
}
