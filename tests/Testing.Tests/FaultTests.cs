using Keelson.Objects.MetaV1;

namespace Keelson.Testing.Tests;

/// <summary>Goal: a fault has the consequences that it has in a real cluster.</summary>
[Category("Long")]
public sealed class FaultTests : ClusterFixture
{
    [TestCase("Never", "Failed", 0)]
    [TestCase("Always", "Running", 1)]
    public async Task Pod_Failed_FollowsItsRestartPolicy(string policy, string phase, int restarts)
    {
        await Client.CreateAsync(new Pod
        {
            Metadata = { Namespace = "default", Name = "one" },
            Spec = { RestartPolicy = policy, Containers = [new() { Name = "main", Image = "any" }] },
        });
        await Cluster.WaitForConditionAsync<Pod>("default", "one", "Ready");

        await Cluster.FailPodAsync("default", "one", exitCode: 3);
        await Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        PodStatus status = (await Client.GetAsync<Pod>("default", "one")).Status;
        ContainerStatus main = status.ContainerStatuses![0];
        Assert.That(
            (status.Phase, main.RestartCount, (main.State.Terminated ?? main.LastState.Terminated)!.ExitCode),
            Is.EqualTo((phase, restarts, 3)));
    }

    [Test]
    public async Task Node_Failed_LosesItsPodsAfterTheirToleration()
    {
        Pod first = await RunWebAsync();

        await Cluster.FailNodeAsync(first.Spec.NodeName);
        await Cluster.AdvanceAsync(TimeSpan.FromMinutes(6));

        Pod second = (await Client.ListAsync<Pod>()).Items.Single(static pod => pod.Metadata.DeletionTimestamp is null);
        Assert.That(second.Spec.NodeName, Is.Not.EqualTo(first.Spec.NodeName));
        Assert.That(second.Status.Phase, Is.EqualTo("Running"));
        await Cluster.RecoverNodeAsync(first.Spec.NodeName);
        await Cluster.WaitForDeletionAsync<Pod>("default", first.Metadata.Name);
    }

    [Test]
    public async Task Node_RecoveredInTime_KeepsItsPods()
    {
        Pod pod = await RunWebAsync();
        await Cluster.FailNodeAsync(pod.Spec.NodeName);
        await Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        await Cluster.WaitForConditionAsync<Pod>("default", pod.Metadata.Name, "Ready", "False");

        await Cluster.RecoverNodeAsync(pod.Spec.NodeName);
        await Cluster.AdvanceAsync(TimeSpan.FromMinutes(10));

        pod = await Cluster.WaitForConditionAsync<Pod>("default", pod.Metadata.Name, "Ready");
        Assert.That(pod.Status.ContainerStatuses![0].RestartCount, Is.Zero);
        Assert.That(await MessageOfAsync<ArgumentException>(() => Cluster.FailNodeAsync("a")), Does.Contain("3 nodes"));
    }

    [Test]
    public async Task Watches_Expired_EndAndResumeOnlyFromANewList([Values] bool isRemote)
    {
        ApiClient client = isRemote ? ApiClient.FromKubeconfig(Cluster.KubeconfigPath) : Client;
        using var limit = new CancellationTokenSource(WaitTimeout);
        var old = new ListOptions { ResourceVersion = (await client.ListAsync<Pod>()).Metadata.ResourceVersion };
        await using var open = client.WatchAsync<ServiceAccount>("default").GetAsyncEnumerator(limit.Token);
        await open.MoveNextAsync();

        await Cluster.ExpireWatchesAsync();

        Assert.That(await MessageOfAsync<ApiException>(() => open.MoveNextAsync().AsTask()), Does.Contain("too old"));
        await MessageOfAsync<ApiException>(() => client.WatchAsync<Pod>("", old).FirstAsync(limit.Token).AsTask());
        var now = new ListOptions { ResourceVersion = (await client.ListAsync<Pod>("", old)).Metadata.ResourceVersion };
        await RunWebAsync();
        WatchEvent<Pod> next = await client.WatchAsync<Pod>("", now).FirstAsync(limit.Token);
        Assert.That(next.Type, Is.EqualTo(WatchEventType.Added));
    }
}
