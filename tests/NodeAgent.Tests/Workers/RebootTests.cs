using Keelson.NodeAgent.Tests.Volumes;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: pods keep their past over an orderly stop, and interrupted work is no success.</summary>
[Parallelizable(ParallelScope.Children)]
[Category("System")]
public sealed class RebootTests
{
    [TestCase("Always", true, "Completed")]
    [TestCase("OnFailure", true, "NodeShutdown")]
    [TestCase("Always", false, "ContainerStatusUnknown")]
    public async Task Container_CountsEachStop(string policy, bool isShutdown, string reason)
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        await node.RunWithAsync("app", "'emptyDir':{}", $",'restartPolicy':'{policy}'");
        ContainerStatus status = (await node.RunningAsync("app")).Status.ContainerStatuses![0];
        for (int count = 1; count <= 2; count++)
        {
            await RestartAsync(node, isShutdown);
            Pod pod = await node.Cluster.UntilAsync("app", pod =>
                pod?.Status.ContainerStatuses is [{ Ready: true } now] && now.ContainerID != status.ContainerID);
            status = pod.Status.ContainerStatuses![0];
            Assert.That((status.RestartCount, status.LastState.Terminated?.Reason), Is.EqualTo((count, reason)));
        }
    }

    [Test]
    public async Task Pod_ThatRunsOnce_Fails_ThoughItExitsWithZero([Values] bool isInitializing)
    {
        const string Sidecar = ",'initContainers':[{'name':'first','image':'x','restartPolicy':'Always',"
            + "'startupProbe':{'tcpSocket':{'port':1},'initialDelaySeconds':3600}}]";
        await using VolumeNode node = await VolumeNode.StartAsync();
        await node.RunWithAsync("job", "'emptyDir':{}", ",'restartPolicy':'Never'" + (isInitializing ? Sidecar : ""));
        await node.Cluster.UntilAsync("job", static pod =>
            (pod?.Status.InitContainerStatuses ?? pod?.Status.ContainerStatuses) is [{ State.Running: not null }]);

        await RestartAsync(node, isShutdown: true);

        Pod ended = await node.Cluster.UntilAsync("job", static pod => pod?.Status.Phase is "Failed" or "Succeeded");
        Assert.That(ended.Status.Phase, Is.EqualTo("Failed"));
    }

    [Test]
    public async Task Pod_ThatRunsOnce_Fails_IfANewDataDirectoryStopsIt()
    {
        await using VolumeNode node = await VolumeNode.StartAsync();
        await node.RunWithAsync("job", "'emptyDir':{}", ",'restartPolicy':'Never'");
        await node.RunningAsync("job");

        await node.StopAgentAsync();
        node.DataName = "another";
        await node.StartAgentAsync();

        Pod ended = await node.Cluster.UntilAsync("job", static pod => pod?.Status.Phase is "Failed" or "Succeeded");
        Assert.That(ended.Status.ContainerStatuses![0].State.Terminated!.Reason, Is.EqualTo("DataDirectoryChanged"));
        Assert.That(ended.Status.Phase, Is.EqualTo("Failed"));
    }

    private static async Task RestartAsync(VolumeNode node, bool isShutdown)
    {
        await (isShutdown ? node.ShutDownAsync() : node.EndPodsAsync());
        await node.StopAgentAsync();
        await node.StartAgentAsync();
    }
}
