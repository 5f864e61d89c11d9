using Keelson.Objects.BatchV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Testing.Tests;

/// <summary>
/// Goal: scheduler, controllers and simulated nodes, each with its own rights, pass devices from pod to pod.
/// </summary>
public sealed class DeviceTests : ClusterFixture
{
    protected override int DevicesPerNode => 2;

    [Test]
    public async Task Job_WithMorePodsThanDevices_Completes_AndLeavesNoClaim()
    {
        await Cluster.ApplyAsync("""
            apiVersion: batch/v1
            kind: Job
            metadata: {name: train}
            spec:
              completions: 8
              parallelism: 8
              template:
                metadata: {annotations: {simulated.keelson/run-for: 1m}}
                spec:
                  restartPolicy: Never
                  resourceClaims: [{name: gpus, resourceClaimTemplateName: pair}]
                  containers: [{name: main, image: any, resources: {claims: [{name: gpus}]}}]
            """);
        await SettleAsync();
        Assert.That((await Client.ListAsync<Event>()).Items.Select(static each => each.Reason), Does.Contain(
            "FailedResourceClaimCreation"));

        await Cluster.ApplyAsync("""
            apiVersion: resource.k8s.io/v1
            kind: ResourceClaimTemplate
            metadata: {name: pair}
            spec:
              spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu.simulated.keelson, count: 2}}]}}
            """);
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(30));
        Assert.That(
            (await Client.ListAsync<Pod>()).Items.Count(static pod => pod.Status.Phase == "Running"), Is.EqualTo(3));

        await Cluster.AdvanceAsync(TimeSpan.FromMinutes(4));
        await Cluster.WaitForConditionAsync<Job>("default", "train", "Complete");
        Assert.That((await Client.ListAsync<ResourceClaim>()).Items, Is.Empty);
    }
}
