using Keelson.Controllers.Tests.World;
using Keelson.Objects.AutoscalingV2;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.Autoscalers;

/// <summary>Goal: autoscalers work against a real API server, with their own role.</summary>
public sealed class AutoscalerControllerTests
{
    [Test]
    public async Task ChangedBounds_ScaleTheTargetAtOnce_AndAMissingMetricIsTold()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        await cluster.CreateAsync(Samples.Deployment(1), "dock");
        HorizontalPodAutoscaler autoscaler = await cluster.CreateAsync(
            new HorizontalPodAutoscaler
            {
                Metadata = { Name = "auto" },
                Spec =
                {
                    ScaleTargetRef = { ApiVersion = "apps/v1", Kind = "Deployment", Name = "web" }, MaxReplicas = 5,
                },
            },
            "dock");
        await TestCluster.UntilAsync("the fault in a condition", async () =>
            (await cluster.Client.GetAsync<HorizontalPodAutoscaler>("dock", "auto")).Status.Conditions is
            [
                _, var active,
            ]
            && active.Message.EndsWith("no metrics returned from resource metrics API", StringComparison.Ordinal));

        await cluster.Client.PatchAsync(autoscaler, """{"spec":{"minReplicas":3}}"""u8.ToArray(), PatchType.Merge);

        await TestCluster.UntilAsync(
            "three pods", async () => (await cluster.Client.ListAsync<Pod>("dock")).Items.Count == 3);
    }
}
