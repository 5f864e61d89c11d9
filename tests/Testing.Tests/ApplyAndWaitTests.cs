using Keelson.Objects.AppsV1;

namespace Keelson.Testing.Tests;

/// <summary>Goal: manifests apply in any order, and a failed test says what went wrong.</summary>
[Category("Long")]
public sealed class ApplyAndWaitTests : ClusterFixture
{
    protected override TimeSpan WaitTimeout => TimeSpan.Zero;

    [Test]
    public async Task Directory_WithDefinitionsLast_IsApplied()
    {
        string folder = Directory.CreateDirectory($"{Cluster.KubeconfigPath}.manifests").FullName;
        File.WriteAllText($"{folder}/notes.txt", "no manifest");
        File.WriteAllText($"{folder}/z.json", """{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"sea"}}""");
        File.WriteAllText($"{folder}/a.yaml", """
            # Only a comment.
            ---
            apiVersion: v1
            kind: List
            items:
            - {apiVersion: example.com/v1, kind: Ship, metadata: {name: beagle}}
            - apiVersion: v1
              kind: Pod
              metadata:
                name: one
                namespace: sea
                annotations:
                  text: |
                    ---
              spec: {containers: [{name: main, image: any}]}
            --- # The definition.
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: ships.example.com}
            spec:
              group: example.com
              scope: Cluster
              names: {kind: Ship, plural: ships}
              versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
            ---
            """.ReplaceLineEndings("\r\n"));

        await Cluster.ApplyFilesAsync(folder);
        await Cluster.ApplyFilesAsync($"{folder}/a.yaml");

        await Cluster.WaitForAsync<Pod>("sea", "one", static pod => pod.Metadata.Annotations!["text"] == "---\n");
    }

    [Test]
    public async Task Manifest_WithAMistake_IsRefusedWithItsPlace()
    {
        (string Text, string Message)[] cases =
        [
            ("", "found none"),
            ("deploy/web.yaml", "ApplyFilesAsync takes paths"),
            ("\n---\na: [", "the document at manifests:2: yaml"),
            ("{apiVersion: v1, kind: Pod}", "manifests:1: expected an object with metadata.name"),
            ("{apiVersion: a.b/v1, kind: Pod, metadata: {name: x}}", "Pod x: a.b/v1 has no such kind"),
            ("{apiVersion: v1, kind: Pod, metadata: {name: x}}", "manifests:1: Pod x: Pod \"x\" is invalid"),
            ("{apiVersion: v1, kind: Secret, metadata: {name: x}, dada: {}}", "dada"),
        ];
        foreach ((string text, string message) in cases)
        {
            Assert.That(await MessageOfAsync<Exception>(() => Cluster.ApplyAsync(text)), Does.Contain(message));
        }
    }

    [Test]
    public async Task Wait_InVain_ShowsConditionStateAndEvents()
    {
        await Cluster.ApplyAsync(Web.Replace("nginx", "simulated.keelson/missing", StringComparison.Ordinal));
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(5));

        Assert.That(
            await MessageOfAsync<TimeoutException>(
                () => Cluster.WaitForAsync<Deployment>("default", "web", web => web.Status.ReadyReplicas == 1)),
            Does.Contain("Deployment default/web to satisfy `web => web.Status.ReadyReplicas == 1`")
                .And.Contain("unavailableReplicas: 1").And.Contain("failed to pull").And.Not.Contain("managedFields"));
        Assert.That(
            await MessageOfAsync<TimeoutException>(() => Cluster.WaitForConditionAsync<Pod>("default", "x", "Ready")),
            Does.Contain("Ready=True. It does not exist."));
        Assert.That(
            await MessageOfAsync<TimeoutException>(() => Cluster.WaitUntilAsync(
                cancel => Client.ListAsync<Pod>(cancellation: cancel), pods => pods.Items.Count == 2)),
            Does.Contain("phase: Pending"));
        Assert.That(
            await MessageOfAsync<TimeoutException>(() => Cluster.WaitUntilAsync(
                cancel => Cluster.CreateClient("ann").ListAsync<Pod>(cancellation: cancel), _ => true)),
            Does.Contain("The last read failed: pods is forbidden"));
        await MessageOfAsync<TimeoutException>(() => Cluster.WaitForDeletionAsync<Deployment>("default", "web"));
        await MessageOfAsync<ArgumentException>(() => Cluster.WaitForDeletionAsync<Deployment>("", "web"));
        string pending = (await Client.ListAsync<Pod>()).Items[0].Metadata.Name;
        await MessageOfAsync<InvalidOperationException>(() => Cluster.FailPodAsync("default", pending));
    }
}
