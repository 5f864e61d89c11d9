using Keelson.Controllers.Plans;
using Keelson.Controllers.PodGarbage;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.PodGarbage;

/// <summary>Goal: no pod stays for ever because nobody is responsible for it.</summary>
public sealed class PodGarbagePlanTests
{
    private static readonly Dictionary<string, Node> Nodes =
        new() { ["node-1"] = new Node { Metadata = Samples.Meta("node-1") } };

    [Test]
    public void PodWithoutANode_IsDeletedAtOnce()
    {
        Pod pod = Samples.Pod("a", state: "ending");
        Assert.That(PlanText.Of(PlanFor([pod])), Is.Empty, "its node will confirm the end");
        pod.Spec.NodeName = "";
        Plan plan = PlanFor([pod]);
        Assert.That(((Write.Patch)plan.Writes[0]).Json, Does.Contain("\"phase\":\"Failed\""));
        Assert.That(((Write.Delete)plan.Writes[1]).GracePeriodSeconds, Is.Zero);
    }

    [Test]
    public void PodsOfAMissingNode_GoAfterAWhile()
    {
        Pod pod = Samples.Pod("a");
        pod.Spec.NodeName = "gone";
        Assert.That(PlanFor([pod], missingSeconds: 39).Writes, Is.Empty);
        Plan plan = PlanFor([pod], missingSeconds: 40);
        Assert.That(plan.Writes.Select(static write => write.GetType().Name), Is.EqualTo(new[]
        {
            nameof(Write.ConfirmAbsence), nameof(Write.Patch), nameof(Write.Delete),
        }));
        Assert.That(((Write.Patch)plan.Writes[1]).Json, Does.Contain("DeletionByPodGC"));
    }

    [Test]
    public void OldestEndedPods_GoWhenThereAreTooMany()
    {
        Pod[] pods =
        [
            .. Enumerable.Range(0, PodGarbagePlan.EndedMax).Select(index => Samples.Pod($"p{index}", state: "Failed")),
        ];
        Assert.That(PlanFor(pods).Writes, Is.Empty);
        Pod old = Samples.Pod("old", state: "Succeeded");
        old.Metadata.CreationTimestamp = Samples.Now.AddDays(-1);
        Assert.That(PlanText.Of(PlanFor([.. pods, old])), Is.EqualTo("delete pod old"));
        pods[7].Status.Reason = "Evicted";
        Assert.That(PlanText.Of(PlanFor([.. pods, old])), Is.EqualTo("delete pod p7"));
    }

    [TestCase("Delete a", "Get gone, Patch a, Delete a, Get gone, Patch b, Delete b")]
    [TestCase("Get", "Get gone, Get gone", Description = "the node may exist")]
    public async Task RefusalForOnePod_HoldsUpNoOther(string refused, string expected)
    {
        Pod[] pods = [Samples.Pod("a"), Samples.Pod("b")];
        Array.ForEach(pods, static pod => pod.Spec.NodeName = "gone");
        IReadOnlyList<string> requests =
            await RefusingServer.RequestsOfAsync(PlanFor(pods, missingSeconds: 40), refused);
        Assert.That(string.Join(", ", requests), Is.EqualTo(expected));
    }

    [Test]
    public async Task PodWithAFinalizer_IsDeletedOnce([Values] bool wasDeleted)
    {
        await using TestServer server = await TestServer.StartAsync();
        ApiClient client = server.Connect();
        await client.CreateAsync(new Namespace { Metadata = { Name = "held" } });
        var pod = new Pod
        {
            Metadata = { Namespace = "held", Name = "a", Finalizers = ["example.com/mine"] },
            Spec = Samples.Template().Spec,
        };
        pod.Spec.NodeName = "gone";
        await client.CreateAsync(pod);
        if (wasDeleted)
        {
            await client.DeleteAsync<Pod>("held", "a");
        }

        await RefusingServer.RunAsync(client, PlanFor([await client.GetAsync<Pod>("held", "a")], missingSeconds: 40));
        pod = await client.GetAsync<Pod>("held", "a");
        Assert.That(PlanFor([pod], missingSeconds: 41).Writes, Is.Empty);
        pod.Metadata.Finalizers = null;
        Assert.That(PlanFor([pod], missingSeconds: 41).Writes, Is.Not.Empty, "a deletion that broke off half way");
    }

    private static Plan PlanFor(Pod[] pods, int missingSeconds = 0) => PodGarbagePlan.Of(
        pods, Nodes,
        new Dictionary<string, TimeSpan> { ["gone"] = TimeSpan.Zero },
        new Moment(Samples.Now, TimeSpan.FromSeconds(missingSeconds)));
}
