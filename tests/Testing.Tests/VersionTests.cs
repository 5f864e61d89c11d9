using Keelson.Objects.AppsV1;

namespace Keelson.Testing.Tests;

/// <summary>Goal: controllers and nodes come to rest in every version, with the fields that it has.</summary>
public sealed class VersionTests
{
    [TestCase(34, null)]
    [TestCase(36, 1)]
    public async Task Deployment_CountsTerminatingPods_From35(int minor, int? terminating)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(new() { Version = new(minor), NodeCount = 1 });
        await cluster.ApplyAsync(ClusterFixture.Web.Replace(
            "{labels: {app: web}}", "{labels: {app: web}, annotations: {simulated.keelson/stop-after: 20s}}"));
        await cluster.WaitForConditionAsync<Deployment>("default", "web", "Available");

        await cluster.Client.DeleteAsync((await cluster.Client.ListAsync<Pod>()).Items.Single());
        await cluster.AdvanceAsync(TimeSpan.Zero);
        Assert.That(await CountAsync(cluster), Is.EqualTo(terminating));

        await cluster.AdvanceAsync(TimeSpan.FromSeconds(30));
        Assert.That(await CountAsync(cluster), Is.EqualTo(terminating * 0));
    }

    private static async Task<int?> CountAsync(TestCluster cluster) =>
        (await cluster.Client.GetAsync<Deployment>("default", "web")).Status.TerminatingReplicas;
}
