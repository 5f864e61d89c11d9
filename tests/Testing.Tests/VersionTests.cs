using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;

namespace Keelson.Testing.Tests;

/// <summary>Goal: controllers and nodes come to rest in every version, with the fields that it has.</summary>
[Category("Long")]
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

    [TestCase(35, true)]
    [TestCase(36, false)]
    public async Task SuspendedJob_LosesItsStartTime_From36(int minor, bool hasStartTime)
    {
        const string Manifest = """
            apiVersion: batch/v1
            kind: Job
            metadata: {name: j}
            spec: {suspend: false, template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}
            """;
        await using TestCluster cluster = await TestCluster.StartAsync(new() { Version = new(minor), NodeCount = 0 });
        await cluster.ApplyAsync(Manifest);
        await cluster.WaitForAsync<Job>("default", "j", job => job.Status.StartTime is not null);

        await cluster.ApplyAsync(Manifest.Replace("suspend: false", "suspend: true"));
        Job suspended = await cluster.WaitForConditionAsync<Job>("default", "j", "Suspended");
        Assert.That(suspended.Status.StartTime.HasValue, Is.EqualTo(hasStartTime));
    }

    private static async Task<int?> CountAsync(TestCluster cluster) =>
        (await cluster.Client.GetAsync<Deployment>("default", "web")).Status.TerminatingReplicas;
}
