using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Simulated;
using Keelson.NodeAgent.Tests.Volumes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: an agent copes with pods whose files or containers are not as its predecessor left them.</summary>
[Parallelizable(ParallelScope.Children)]
[Category("System")]
public sealed class AdoptionTests
{
    [Test]
    public async Task Pod_ThatCannotBeDecoded_KeepsItsFiles()
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        Pod created = await node.RunWithAsync("app", "'emptyDir':{}");
        await node.RunningAsync("app");
        string file = Path.Combine(node.FolderOf(created).VolumeOf("v"), "data");
        await File.WriteAllTextAsync(file, "");
        await node.StopAgentAsync();
        node.Client = new(new InterceptedConnection(node.Cluster.Client.Connection, static _ => Task.CompletedTask)
        {
            ChangeList = list => list with { Items = [], Undecodable = [new(created.Metadata, "bad field")] },
        });
        await node.StartAgentAsync();

        Pod other = await node.RunWithAsync("other", "'emptyDir':{}");
        await node.RunningAsync("other");
        await node.DeleteAsync(other);
        Assert.That(file, Does.Exist);
    }

    [Test]
    public async Task Pod_ThatTheServerCannotDecode_KeepsItsFiles_UntilItIsDeleted(
        [Values("watch", "relist", "restart")] string occasion)
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        await node.RunWithAsync("app", "'emptyDir':{}");
        Pod pod = await node.RunningAsync("app");
        string file = Path.Combine(node.FolderOf(pod).VolumeOf("v"), "data");
        await File.WriteAllTextAsync(file, "");
        await node.Cluster.Store.PutAsync(new("/registry/pods/default/app"u8.ToArray(), "?"u8.ToArray()), default);
        // Once this one runs, the node has all earlier events.
        Pod other = await node.RunWithAsync("other", "'emptyDir':{}");
        await node.RunningAsync("other");

        if (occasion == "restart")
        {
            await node.StopAgentAsync();
        }

        if (occasion != "watch")
        {
            node.Cluster.Pods.Deleted(pod);
        }

        if (occasion == "restart")
        {
            await node.StartAgentAsync();
        }

        await node.DeleteAsync(other);
        Assert.That(file, Does.Exist);

        await node.Cluster.Client.DeleteAsync(new Pod { Metadata = { Namespace = "default", Name = "app" } });
        await TestClaims.UntilAsync(() => !File.Exists(file));
    }

    [Test]
    public async Task Start_AndShutdown_RemoveOnlyWhatTheNodeHasMade()
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        await node.RunWithAsync("app", "'emptyDir':{}");
        Pod own = await node.RunningAsync("app");
        await node.StopAgentAsync();
        await node.Cluster.Client.DeleteAsync(own, new() { GracePeriodSeconds = 0 });
        string sandbox = await node.Runtime.RunPodSandboxAsync(
            new() { Pod = new PodIdentity("default", "stranger", $"{Guid.NewGuid()}") }, default);
        string folder = Directory.CreateDirectory($"{node.Data}/pods/lost+found").FullName;
        string file = $"{node.Data}/device-plugins/checkpoint";
        await File.WriteAllTextAsync(file, "");

        node.KeepsForeignPods = true;
        await node.StartAgentAsync();
        await TestClaims.UntilAsync(() => !Directory.Exists(node.FolderOf(own).Root));
        await node.RunWithAsync("other", "'emptyDir':{}");
        await node.RunningAsync("other");
        await node.EndPodsAsync();

        IReadOnlyList<RuntimeSandbox> left = await node.Runtime.ListPodSandboxAsync("", default);
        Assert.That(left.Select(static each => (each.Id, each.IsReady)), Is.EqualTo([(sandbox, true)]));
        Assert.That(Directory.Exists(folder) && File.Exists(file));
    }

    [Test]
    public async Task Pod_FromAnotherDataDirectory_IsRestartedWithTheNewFiles()
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        Pod created = await node.RunWithAsync("app", "'configMap':{'name':'c','optional':true}");
        await node.RunningAsync("app");
        await node.StopAgentAsync();
        node.DataName = "restored";
        await node.StartAgentAsync();
        await node.Cluster.UntilAsync(
            "app", static pod => pod?.Status.ContainerStatuses is [{ RestartCount: 1, Ready: true }]);
        Assert.That(node.FolderOf(created).Hosts, Does.Exist);
    }

    [Test]
    public async Task Pod_ThatRunsOnce_FailsWhenItsContainersAreGone()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        await cluster.RunAsync("simulated-0", "job", "'restartPolicy':'Never','containers':[{'name':'a','image':'x'}]");
        foreach (string phase in new[] { "Running", "Failed" })
        {
            await using NodeAgentHost node = await SimulatedNode.StartAsync(
                0, cluster.Client, cluster.Pods, TimeProvider.System, NullLogger.Instance);
            await TestClaims.UntilAsync(() =>
                cluster.Informers.For<Pod>().Lister.Find("default", "job")?.Status.Phase == phase);
        }
    }
}
