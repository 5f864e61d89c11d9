using Keelson.Controllers.Tests.World;
using Keelson.Objects.AppsV1;
using Keelson.Objects.AutoscalingV2;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.Autoscalers;

/// <summary>Goal: autoscalers work against a real API server, with their own role.</summary>
[Category("Long")]
public sealed class AutoscalerControllerTests
{
    [Test]
    public async Task MissingMetric_IsToldAfterAnInterval_AndChangedBoundsScaleTheTarget()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        await cluster.CreateAsync(Samples.Deployment(1), "dock");
        await AddStoppedTwinAsync(cluster);
        long created = TimeProvider.System.GetTimestamp();
        HorizontalPodAutoscaler autoscaler = await cluster.CreateAsync(Autoscaler("auto", "web"), "dock");
        await TestCluster.UntilAsync("the fault in a condition", async () =>
            (await cluster.Client.GetAsync<HorizontalPodAutoscaler>("dock", "auto")).Status.Conditions is
            [
                _, var active,
            ]
            && active.Message.EndsWith("no metrics returned from resource metrics API", StringComparison.Ordinal));
        Assert.That(TimeProvider.System.GetElapsedTime(created), Is.AtLeast(TestCluster.AutoscalerInterval));

        await cluster.Client.PatchAsync(autoscaler, """{"spec":{"minReplicas":3}}"""u8.ToArray(), PatchType.Merge);

        await TestCluster.UntilAsync(
            "three pods", async () => (await cluster.Client.ListAsync<Pod>("dock")).Items.Count == 3);
    }

    private static HorizontalPodAutoscaler Autoscaler(string name, string target) => new()
    {
        Metadata = { Name = name },
        Spec = { ScaleTargetRef = { ApiVersion = "apps/v1", Kind = "Deployment", Name = target }, MaxReplicas = 5 },
    };

    /// <summary>Its autoscaler selects the same pods, but is no rival: its target has no replicas.</summary>
    private static async Task AddStoppedTwinAsync(TestCluster cluster)
    {
        Deployment twin = Samples.Deployment(0);
        twin.Metadata.Name = "twin";
        await cluster.CreateAsync(twin, "dock");
        await cluster.CreateAsync(Autoscaler("stopped", "twin"), "dock");
        await TestCluster.UntilAsync("a pod, and a disabled autoscaler", async () =>
            (await cluster.Client.ListAsync<Pod>("dock")).Items.Count == 1
            && (await cluster.Client.GetAsync<HorizontalPodAutoscaler>("dock", "stopped")).Status.Conditions
                is [_, { Reason: "ScalingDisabled" }]);
    }
}
