using Keelson.Controllers.Namespaces;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.Namespaces;

/// <summary>Goal: a deleted namespace is emptied first, and people can see what it waits for.</summary>
public sealed class NamespacePlanTests
{
    private static readonly KindDescription[] Kinds = [Pod.Definition, ConfigMap.Definition];

    [Test]
    public void LivingNamespace_IsLeftAlone()
    {
        Namespace space = Deleted();
        space.Metadata.DeletionTimestamp = null;
        Assert.That(NamespacePlan.Of(space, [Samples.Pod("a")], Kinds, Samples.Now).Writes, Is.Empty);
    }

    [Test]
    public void Pods_GoFirst_AndAreAFailureWhenTheyOutlastTheirGrace()
    {
        Pod pod = Samples.Pod("a");
        pod.Spec.TerminationGracePeriodSeconds = 30;
        KubernetesObject[] content = [new ConfigMap { Metadata = Samples.Meta("m") }, pod];
        Plan plan = NamespacePlan.Of(Deleted(), content, Kinds, Samples.Now);
        Assert.That(plan.Writes.OfType<Write.DeleteCollection>().Single().Target, Is.SameAs(pod));
        pod.Metadata.DeletionTimestamp = Samples.Now;
        var space = (Namespace)plan.Writes[^1].Target;
        Assert.That(NamespacePlan.Of(space, content, Kinds, Samples.Now.AddSeconds(29)).Writes, Is.Empty);
        space = (Namespace)NamespacePlan.Of(space, content, Kinds, Samples.Now.AddSeconds(30)).Writes.Single().Target;
        Assert.That(
            space.Status.Conditions!.Single(static next => next.Status == "True").Reason,
            Is.EqualTo("ContentDeletionFailed"));
    }

    [Test]
    public void OtherContent_IsDeletedByKind_AndNamed()
    {
        var held = new Secret { Metadata = Samples.Meta("c") };
        held.Metadata.Finalizers = ["example.com/archive"];
        KubernetesObject[] content =
            [new Secret { Metadata = Samples.Meta("a") }, held, new ConfigMap { Metadata = Samples.Meta("m") }];
        Plan plan = NamespacePlan.Of(Deleted(), content, Kinds, Samples.Now);
        Assert.That(
            plan.Writes.SkipLast(1).Select(static write => $"{write.GetType().Name} {write.Target.Kind.Name}"),
            Is.EqualTo(new[] { "ConfirmNone Pod", "DeleteCollection Secret", "DeleteCollection ConfigMap" }));
        var space = (Namespace)plan.Writes[^1].Target;
        Assert.That(
            space.Status.Conditions!.FindAll(static next => next.Status == "True")
                .ConvertAll(static next => next.Message),
            Is.EqualTo(new[]
            {
                "Some resources are remaining: "
                    + "configmaps. has 1 resource instances, secrets. has 2 resource instances",
                "Some content in the namespace has finalizers remaining: example.com/archive in 1 resource instances",
            }));

        Array.ForEach(content, static value => value.Metadata.DeletionTimestamp = Samples.Now);
        Assert.That(NamespacePlan.Of(space, content, Kinds, Samples.Now).Writes, Is.Empty, "now it waits");
    }

    [Test]
    public void EmptyNamespace_GoesWhenTheServerAgrees()
    {
        // Another finalizer keeps it, so its conditions say first that nothing is left.
        var emptied = (Namespace)NamespacePlan.Of(Deleted(), [], Kinds, Samples.Now).Writes.Single().Target;
        Plan plan = NamespacePlan.Of(emptied, [], Kinds, Samples.Now);
        Assert.That(
            plan.Writes.Select(static write => $"{write.GetType().Name} {write.Target.Kind.Name}"),
            Is.EqualTo(new[]
            {
                "ConfirmKinds Namespace", "ConfirmNone Pod", "ConfirmNone ConfigMap", "DeleteCollection Event",
                "UpdateFinalizers Namespace",
            }));
        var kinds = (Write.ConfirmKinds)plan.Writes[0];
        Assert.That(
            new[] { Pod.Definition, Secret.Definition, Node.Definition }.Select(kinds.IsKnown),
            Is.EqualTo(new[] { true, false, true }), "only kinds in namespaces matter");
        Assert.That(((Namespace)plan.Writes[^1].Target).Spec.Finalizers, Is.EqualTo(new[] { "example.com/mine" }));
    }

    [Test]
    public async Task EmptyNamespace_AmongHundredsOfKinds_Goes()
    {
        Namespace space = Deleted();
        space.Spec.Finalizers = ["kubernetes"];
        Plan plan = NamespacePlan.Of(space, [], [.. Enumerable.Repeat(Pod.Definition, 600)], Samples.Now);
        Assert.That(await RefusingServer.RequestsOfAsync(plan), Does.Contain("Update old"));
    }

    private static Namespace Deleted() => new()
    {
        Metadata = new() { Name = "old", DeletionTimestamp = Samples.Now },
        Spec = new NamespaceSpec { Finalizers = ["kubernetes", "example.com/mine"] },
    };
}
