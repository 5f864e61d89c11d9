using Keelson.Objects.BatchV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Testing.Tests;

/// <summary>
/// Goal: scheduler, controllers and simulated nodes, each with its own rights, pass devices from pod to pod.
/// </summary>
[Category("Long")]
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

    [Test]
    public async Task TaintedDevice_EvictsItsPod_WhenTheTolerationEnds()
    {
        const string Slice = """
            apiVersion: resource.k8s.io/v1
            kind: ResourceSlice
            metadata: {name: card}
            spec: {driver: d.io, nodeName: simulated-1, pool: {name: p, resourceSliceCount: 1}, devices: [{name: a}]}
            """;
        await Cluster.ApplyAsync(Slice);
        await Cluster.ApplyAsync("""
            {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: card},
             spec: {selectors: [{cel: {expression: "device.driver == 'd.io'"}}]}}
            ---
            {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: card}, spec: {devices: {requests: [
              {name: r, exactly: {deviceClassName: card, tolerations: [{operator: Exists, tolerationSeconds: 60}]}}]}}}
            ---
            {apiVersion: v1, kind: Pod, metadata: {name: user},
             spec: {resourceClaims: [{name: c, resourceClaimName: card}], containers: [{name: main, image: any}]}}
            """);
        await Cluster.WaitForConditionAsync<Pod>("default", "user", "Ready");

        await Cluster.ApplyAsync(Slice.Replace("{name: a}", "{name: a, taints: [{key: hot, effect: NoExecute}]}"));
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(30));
        Assert.That((await Client.ListAsync<Pod>()).Items, Has.Count.EqualTo(1));
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(35));
        Assert.That((await Client.ListAsync<Pod>()).Items, Is.Empty);
    }

    [Test]
    public async Task ExtendedResource_OfADeviceClass_GetsAClaim()
    {
        await Cluster.ApplyAsync("""
            {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: any},
             spec: {extendedResourceName: example.com/gpu}}
            ---
            {apiVersion: v1, kind: Pod, metadata: {name: user},
             spec: {containers: [{name: main, image: any, resources: {limits: {example.com/gpu: 2}}}]}}
            """);
        await Cluster.WaitForConditionAsync<Pod>("default", "user", "Ready");

        ResourceClaim claim = (await Client.ListAsync<ResourceClaim>()).Items.Single();
        Assert.That(claim.Status.Allocation?.Devices.Results, Has.Count.EqualTo(2));
    }

    [Test]
    public async Task Quota_OnAnExtendedResource_CountsPodsAndClaims_EachDeviceOnce()
    {
        const string Named = "requests.example.com/tpu";
        const string OfClass = "requests.deviceclass.resource.kubernetes.io/tpu";
        static string ClaimOf(string metadata) => $$"""
            {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {{metadata}},
             spec: {devices: {requests: [{name: r, exactly: {deviceClassName: tpu} }]} } }
            """;
        static string PodOf(string name, string limit) => $$"""
            {apiVersion: v1, kind: Pod, metadata: {name: {{name}} },
             spec: {containers: [{name: main, image: any, resources: {limits: { {{limit}} } } }]} }
            """;
        async Task<string> UsedAsync()
        {
            await Cluster.AdvanceAsync(TimeSpan.FromSeconds(5));
            ResourceQuotaStatus status = (await Client.GetAsync<ResourceQuota>("default", "tpus")).Status;
            return $"{status.Used![Named]} {status.Used[OfClass]}";
        }

        await Cluster.ApplyAsync($$"""
            {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: tpu},
             spec: {extendedResourceName: example.com/tpu} }
            ---
            {apiVersion: v1, kind: ResourceQuota, metadata: {name: tpus},
             spec: {hard: { {{Named}}: 3, {{OfClass}}: 3} } }
            """);
        Assert.That(await UsedAsync(), Is.EqualTo("0 0"));
        await Cluster.ApplyAsync(ClaimOf("{name: own}"));
        await Cluster.ApplyAsync(PodOf("user", "example.com/tpu: 2"));
        Pod pod = await Cluster.WaitForConditionAsync<Pod>("default", "user", "Ready");
        Assert.That(await UsedAsync(), Is.EqualTo("3 3"));

        string forged = $$"""
            {name: forged, annotations: {resource.kubernetes.io/extended-resource-claim: "true"},
              ownerReferences: [{apiVersion: v1, kind: Pod, name: user, uid: {{pod.Metadata.Uid}}, controller: true}]}
            """;
        foreach (string more in (string[])[ClaimOf(forged), PodOf(
            "other", "deviceclass.resource.kubernetes.io/tpu: 1")])
        {
            await Assert.ThatAsync(() => Cluster.ApplyAsync(more), Throws.Exception.Message.Contains("exceeded quota"));
        }

        await Client.DeleteAsync(pod);
        Assert.That(await UsedAsync(), Is.EqualTo("1 1"));
    }
}
