using Keelson.Controllers.Pods;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.NodeLifecycle;

/// <summary>Goal: the controller does not fight with a node that still knows about its pods.</summary>
[Category("Long")]
public sealed class NodeLifecycleControllerTests
{
    private const string Space = "ailing";

    [Test]
    public async Task Pod_ThatAKubeletCallsReadyAgain_StaysReady()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        var node = new Node { Metadata = { Name = "n" } };
        node.Status.Conditions =
            [new NodeCondition { Type = "Ready", Status = "False", LastTransitionTime = DateTimeOffset.UtcNow }];
        await CreateReadyAsync(cluster, "a");
        await cluster.Client.CreateAsync(node);
        await UntilMarkedAsync(cluster, "a");

        // The controller misses a response that follows its mark at once. A kubelet then answers again.
        Pod pod = await cluster.Client.GetAsync<Pod>(Space, "a");
        for (int responses = 0; responses < 5 && !PodStates.IsReady(pod); responses++)
        {
            await ReportReadyAsync(cluster, pod);
            // The plan that marks a later pod has seen the first one, too. It has ended when the next one begins.
            foreach (string name in (string[])[$"b{responses}", $"c{responses}"])
            {
                await CreateReadyAsync(cluster, name);
                await UntilMarkedAsync(cluster, name);
            }

            pod = await cluster.Client.GetAsync<Pod>(Space, "a");
        }

        Assert.That(PodStates.IsReady(pod));
    }

    /// <summary>It is ready before it has a node, so that the node has not called it so.</summary>
    private static async Task CreateReadyAsync(TestCluster cluster, string name)
    {
        Pod pod = await cluster.CreateAsync(
            new Pod { Metadata = { Name = name }, Spec = Samples.Template().Spec }, Space);
        await ReportReadyAsync(cluster, pod);
        await cluster.Client.Connection.SendAsync(
            new ApiRequest(ApiVerb.Create, Pod.Definition)
            {
                Namespace = Space,
                Name = name,
                Subresource = "binding",
                Body = new Binding { Metadata = { Namespace = Space, Name = name }, Target = { Name = "n" } },
            },
            CancellationToken.None);
    }

    private static Task<Pod> ReportReadyAsync(TestCluster cluster, Pod pod) =>
        cluster.Client.UpdateStatusAsync(Samples.BecomeReady(pod, DateTimeOffset.UnixEpoch.AddYears(30)));

    private static Task UntilMarkedAsync(TestCluster cluster, string name) => TestCluster.UntilAsync(
        $"{name} is not ready", async () => !PodStates.IsReady(await cluster.Client.GetAsync<Pod>(Space, name)));
}
