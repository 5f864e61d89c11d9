using Keelson.Client;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Tests.Machines;

/// <summary>Goal: a node takes a claim's data with it only when told to, and the status then names the claim.</summary>
[Parallelizable(ParallelScope.All)]
[Category("Native")]
internal sealed class LeaveVolumeTests
{
    [Test]
    public async Task Node_WithTheDataOfAClaim_LeavesOnlyWithTheFlag([Values] bool isDeleted)
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes", "0");
        ApiClient client = machines.ClientOf(1);
        var node = new Node { Metadata = { Name = "annex" }, Status = { NodeInfo = { BootID = "boot" } } };
        node.Metadata.Labels = new() { [WellKnown.HostnameLabel] = "annex" };
        node.Metadata.Annotations = new() { ["volumes.keelson/root"] = "/v", ["node.keelson/autonomous"] = "true" };
        (node.Spec.PodCIDR, node.Spec.PodCIDRs) = ("10.244.7.0/24", ["10.244.7.0/24"]);
        await client.CreateAsync(node);
        var claim = new PersistentVolumeClaim { Metadata = { Namespace = "default", Name = "db" } };
        claim.Metadata.Annotations = new() { ["volume.kubernetes.io/selected-node"] = "annex" };
        (claim.Spec.AccessModes, claim.Spec.StorageClassName) = (["ReadWriteOnce"], "standard");
        claim.Spec.Resources.Requests = new() { ["storage"] = Quantity.Parse("1Gi") };
        string line = $"default/db in /v/pvc-{(await client.CreateAsync(claim)).Metadata.Uid}";
        await machines.UntilAsync(
            "the binding",
            async () => (await client.GetAsync<PersistentVolumeClaim>("default", "db")).Status.Phase == "Bound");
        if (isDeleted)
        {
            await client.DeleteAsync<Node>("", "annex");
            Assert.That((await machines.RunAsync(1, "status")).Text, Does.Contain("until `keelson leave`: annex"));
        }

        (int code, string text) = await machines.RunAsync(1, "leave", "annex");
        Assert.That(code, Is.EqualTo(1), text);
        Assert.That(text, Does.Contain(line).And.Contain("--abandon-volumes"));
        Assert.That((await client.FindAsync<Node>("", "annex"))?.Spec.Unschedulable, Is.Not.True);

        (code, text) = await machines.RunAsync(1, "leave", "annex", "--abandon-volumes");
        Assert.That(code, Is.Zero, text);
        Assert.That(text, Does.Contain("stays on annex").And.Contain(line).And.Contain("annex has left"));
        Assert.That(text, Does.Contain("annex is autonomous. If it is offline, it keeps running its pods"));
        Assert.That(
            (await machines.RunAsync(1, "status")).Text,
            Does.Contain("pods that use default/db stay Pending: the data is on annex"));
    }
}
