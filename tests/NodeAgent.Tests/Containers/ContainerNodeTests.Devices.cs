using Keelson.NodeAgent.Tests.Devices;

namespace Keelson.NodeAgent.Tests.Containers;

/// <summary>Devices, as a process in a container sees them.</summary>
public sealed partial class ContainerNodeTests
{
    private string AgentFolder => Path.Combine(_containerd.Folder, "agent");

    [Test]
    public async Task Container_ReadsTheDevice_OfAPlugin()
    {
        await using TestPlugin plugin = await new TestPlugin(AgentFolder).StartPluginAsync();
        await _cluster.OffersAsync(Node, 3, 3);
        await _cluster.RunAsync(Node, "miner", Container(
            "echo $GPUS /dev/gpu*; head -c 3 /dev/gpu-c | wc -c", TestDevices.Limit(1), "Never"));
        await _cluster.UntilAsync("miner", static pod => pod?.Status.Phase == "Succeeded");
        Assert.That(await _cluster.ReadLogAsync("miner", ""), Is.EqualTo("c /dev/gpu-c\n3\n"));
    }

    [Test]
    public async Task Container_ReadsTheDevice_OfAClaim_OrSaysThatTheRuntimeIsTooOld()
    {
        Directory.CreateDirectory($"{_containerd.Folder}/cdi");
        await File.WriteAllTextAsync($"{_containerd.Folder}/cdi/gpu.json", """
            {"cdiVersion":"0.5.0","kind":"d.io/gpu","devices":[
            {"name":"a","containerEdits":{"deviceNodes":[{"path":"/dev/gpu-a","hostPath":"/dev/zero"}]}},
            {"name":"b","containerEdits":{"deviceNodes":[{"path":"/dev/gpu-b","hostPath":"/dev/zero"}]}}]}
            """);
        await using TestPlugin driver = await new TestPlugin(AgentFolder).StartDriverAsync();
        string spec = Container("echo /dev/gpu*; head -c 3 /dev/gpu-a | wc -c", TestDevices.UsesClaim, "Never")
            + TestDevices.Claim("model");
        Pod pod = await _cluster.RunAsync(Node, "trainer", spec);
        await _cluster.AllocateAsync("model", pod);
        if (_containerd.Release.StartsWith("1.6"))
        {
            Assert.That(
                await _cluster.WaitingAsync("trainer", "CreateContainerConfigError"), Does.Contain("needs CDI"));
        }
        else
        {
            await _cluster.UntilAsync("trainer", static pod => pod?.Status.Phase == "Succeeded");
            Assert.That(await _cluster.ReadLogAsync("trainer", ""), Is.EqualTo("/dev/gpu-a\n3\n"));
        }

        await _cluster.Client.DeleteAsync(pod);
        await _cluster.UntilAsync("trainer", static pod => pod is null);
    }
}
