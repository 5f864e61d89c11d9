using System.Net;
using System.Net.Sockets;
using Keelson.Hosting.Local;
using Keelson.Machines.Status;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Tests.Status;

/// <summary>Goal: a setup and an upgrade see that a node is ready wherever that node itself finds a master.</summary>
[Category("Long")]
internal sealed class MachineHealthTests : HostFixture
{
    [TestCase("container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady", true)]
    [TestCase("container runtime not ready: RuntimeReady=false, container runtime network: NetworkReady=false", false)]
    [TestCase("container runtime is down: it does not respond", false)]
    public async Task Node_ThatWaitsForAnotherPlugin_NeedsEverythingButItsNetwork(string message, bool isEnough)
    {
        await using ControlPlaneHost plane = await StartAsync(Options);
        await plane.Admin.CreateAsync(new Node
        {
            Metadata = { Name = "n1" },
            Status = { Conditions = [new() { Type = "Ready", Status = "False", Message = message }] },
        });
        async Task<bool> IsReadyAsync(bool awaits) =>
            await new MachineHealth(Root, Clock) { AwaitsPodNetwork = awaits }.FindNodeErrorAsync("n1") is null;

        Assert.That((await IsReadyAsync(true), await IsReadyAsync(false)), Is.EqualTo((false, isEnough)));
    }

    [Test]
    public async Task Node_WhoseFirstMasterHasLeft_IsSeenThroughAnother()
    {
        await using ControlPlaneHost plane = await StartAsync(Options with { DataDirectory = $"{Root}/master" });
        await plane.Admin.CreateAsync(new Node
        {
            Metadata = { Name = "n1" },
            Status = { Conditions = [new() { Type = "Ready", Status = "True" }] },
        });

        // A socket that is bound but does not listen refuses connections, and keeps others from its port.
        using var departed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        departed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        string kubeconfig = await File.ReadAllTextAsync($"{Root}/master/admin.kubeconfig");
        string running = kubeconfig.Split("https://")[1].Split('\n', '"')[0];
        string directory = Directory.CreateDirectory($"{Root}/n1/node").Parent!.FullName;
        await File.WriteAllTextAsync(
            $"{directory}/node.kubeconfig",
            kubeconfig.Replace(running, $"{departed.LocalEndPoint}", StringComparison.Ordinal));
        new MachineFile
        {
            IsMaster = false,
            HasJoined = true,
            Name = "n1",
            Address = "127.0.0.1",
            Servers = [$"{departed.LocalEndPoint}"],
            Introducers = [],
            Flags = [],
        }.Write(directory);
        var health = new MachineHealth(directory, Clock);
        Assert.That(await health.FindNodeErrorAsync("n1"), Is.Not.Null);

        HintFile.Masters.Write(directory, [running]);

        Assert.That(await health.FindNodeErrorAsync("n1"), Is.Null);
    }
}
