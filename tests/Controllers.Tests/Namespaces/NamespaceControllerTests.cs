using Keelson.Controllers.Tests.World;
using Keelson.Objects.ApidiscoveryV2;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Tests.Namespaces;

/// <summary>Goal: a namespace is emptied as far as the server allows, and says what is in the way.</summary>
[Category("Long")]
public sealed class NamespaceControllerTests
{
    private const string Space = "old";

    [TestCase("configmaps", "secrets")]
    [TestCase("secrets", "configmaps")]
    public async Task RefusedKind_IsReported_AndHoldsUpNoOther(string refused, string other)
    {
        int refusals = 0;
        long start = TimeProvider.System.GetTimestamp();
        await using TestCluster cluster = await StartDeletingAsync(request =>
            request.Verb == ApiVerb.DeleteCollection && request.Kind.Plural == refused
                ? new Status { Reason = "Forbidden", Message = $"denied, no. {Interlocked.Increment(ref refusals)}" }
                : null);
        await TestCluster.UntilAsync("the reason, and only that kind is left", async () =>
            (await cluster.Client.GetAsync<Namespace>("", Space)).Status.Conditions is { } conditions
            && conditions
                .Exists(static condition => condition is { Type: "NamespaceDeletionContentFailure", Status: "True" }
                && condition.Message.Contains("denied"))
            && conditions.Exists(
                condition => condition.Message.Contains(refused) && !condition.Message.Contains(other)));

        // The pauses double from 5 ms, and other changes bring a few attempts more.
        await Task.Delay(TimeSpan.FromSeconds(2));
        Assert.That(refusals, Is.LessThan(20 + TimeProvider.System.GetElapsedTime(start).TotalSeconds));
    }

    [TestCase("MethodNotAllowed")]
    [TestCase("NotFound")]
    public async Task KindWithoutDeleteCollection_IsDeletedOneByOne(string reason)
    {
        await using TestCluster cluster = await StartDeletingAsync(request =>
            request is { Verb: ApiVerb.DeleteCollection, Kind.Plural: "secrets" }
                ? new Status { Reason = reason }
                : null);
        await TestCluster.UntilAsync("the namespace is gone", async () =>
            await cluster.Client.FindAsync<Namespace>("", Space) is null);
        Assert.That((await cluster.Client.ListAsync<Secret>(Space)).Items, Is.Empty);
    }

    [Test]
    public async Task KindWithoutWatch_IsEmptiedToo()
    {
        static void DropWatch(ListRequest request, IReadOnlyList<KubernetesObject> items) => items
            .OfType<APIGroupDiscovery>().SelectMany(static group => group.Versions![0].Resources!)
            .FirstOrDefault(static resource => resource.Resource == "podtemplates")?.Verbs!.Remove("watch");

        await using TestCluster cluster = await TestCluster.StartAsync(interference: new() { Listed = DropWatch });
        var template = new PodTemplate { Metadata = { Name = "a" } };
        template.Template.Spec.Containers = [new() { Name = "a", Image = "a" }];
        await cluster.CreateAsync(template, Space);
        await cluster.Client.DeleteAsync<Namespace>("", Space);
        await TestCluster.UntilAsync("the namespace is gone", async () =>
            await cluster.Client.FindAsync<Namespace>("", Space) is null);
        Assert.That((await cluster.Client.ListAsync<PodTemplate>(Space)).Items, Is.Empty);
    }

    private static async Task<TestCluster> StartDeletingAsync(Func<ApiRequest, Status?> refuse)
    {
        TestCluster cluster = await TestCluster.StartAsync(interference: new Interference { Refuse = refuse });
        await cluster.CreateAsync(new ConfigMap { Metadata = { Name = "a" } }, Space);
        await cluster.CreateAsync(new Secret { Metadata = { Name = "b" } }, Space);
        await cluster.CreateAsync(new Secret { Metadata = { Name = "c" } }, Space);
        await cluster.Client.DeleteAsync<Namespace>("", Space);
        return cluster;
    }
}
